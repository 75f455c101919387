package lambdaadmin

import (
	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// subscription is a topic's subscription of a function, as enforced access would treat it.
type subscription struct {
	key      sns.SubscriptionKey
	endpoint string
	function invocation.Function
	denial   invocation.Denial
}

// subscriptions examines the subscriptions of functions, each in its own view so that apply is not held up.
func (s *service) subscriptions(facts *trouble.Facts) (all []subscription) {
	d := s.directory().Enforcing()
	for _, t := range facts.Topics {
		for _, route := range t.Routes {
			if route.Protocol != sns.Lambda {
				continue
			}
			sub := subscription{key: sns.SubscriptionKey{Topic: t.Topic, ID: route.Subscription}, endpoint: route.Endpoint}
			s.node.View(func(v raftfsm.View) {
				if from, ok := v.Topics().Invoker(d.Settings.ARNs(), sub.key); ok {
					sub.function = d.Find(from, sub.endpoint)
					sub.denial = s.authorizer.Invoke(v, facts.Now, from, &sub.function)
					all = append(all, sub)
				}
			})
		}
	}
	return all
}

func (s *service) mappingDenial(m *lambda.Mapping, now sqs.Time) (effect target.Denial, role invocation.Denial) {
	s.node.View(func(v raftfsm.View) { effect, role = lambdaworker.Denial(&s.authorizer, v, m, now) })
	return effect, role
}

func showFunction(account, name string, site trouble.Site) string {
	return trouble.CommandLine("holdfast", "function", "show", "--account", account, "--admin", site.Admin) + " " + trouble.Operand(name)
}

// invocationProblems reports the denied subscriptions, and the functions that nothing can invoke.
func (s *service) invocationProblems(facts *trouble.Facts) (problems []trouble.Problem) {
	d := s.directory()
	for _, created := range d.Created {
		if f := d.Named(created.Account, created.Name); f.Held() || !f.HasURL() {
			problems = append(problems, unusable(&f))
		}
	}
	if !facts.AccessEnforced {
		return problems
	}
	for _, sub := range s.subscriptions(facts) {
		if !sub.denial.Denied() {
			continue
		}
		problems = append(problems, trouble.Problem{
			Kind: "invocation-denied", Severity: trouble.Warning, Subject: trouble.SubjectOfTopic(sub.key.Topic),
			Describe: func(site trouble.Site) (string, string) {
				return "Deliveries to " + sub.endpoint + " wait, because " + sub.denial.String(), showFunction(sub.function.Account, sub.function.Name, site)
			},
		})
	}
	return problems
}

func unusable(f *invocation.Function) trouble.Problem {
	key := f.Key()
	p := trouble.Problem{Kind: "function-held", Severity: trouble.Warning, Subject: functionSubject(key)}
	p.Describe = func(site trouble.Site) (string, string) {
		return "The function's reserved concurrency is zero, so its deliveries wait. Those of rules and schedules fail at their maximum age. " +
			"Raise the concurrency, or remove it (aws lambda delete-function-concurrency).", showFunction(key.Account, key.Name, site)
	}
	if !f.HasURL() {
		p.Kind = "function-unbound"
		p.Describe = func(site trouble.Site) (string, string) {
			return "No entry of the lambda setting serves the function, so nothing can invoke it. An operator must bind it to a URL.",
				trouble.CommandLine("holdfast", "function", "bind", "--admin", site.Admin, key.Account+"/"+key.Name, "URL")
		}
	}
	return p
}

// wouldBeDenied implements adminapi.Part.Denied.
func (s *service) wouldBeDenied(facts *trouble.Facts) (lines []string) {
	d := s.directory()
	scope := d.Settings.ARNs()
	for _, sub := range s.subscriptions(facts) {
		arn := scope.Topic(sub.key.Topic) + ":" + sub.key.ID.String()
		if now := d.Find(target.Invoker{}, sub.endpoint); now.HasURL() && !sub.function.HasURL() {
			lines = append(lines, arn+": no entry of the lambda setting serves "+sub.function.Account+"/"+sub.function.Name)
		} else if sub.denial.Denied() {
			lines = append(lines, arn+": "+sub.denial.Cause)
		}
	}
	for _, m := range s.mappings() {
		if _, role := s.mappingDenial(&m, facts.Now); role.Denied() && m.Active() {
			lines = append(lines, m.ARN(scope)+": "+role.Cause)
		}
	}
	for _, g := range facts.Targets {
		for i := range g.Targets {
			if t := &g.Targets[i]; t.InvocationDenial != "" && !t.Idle {
				lines = append(lines, t.SourceARN+": "+t.InvocationDenial)
			}
		}
	}
	return lines
}
