package lambdaadmin

import (
	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/httpapi/adminapi"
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

// invocationProblems reports the denied subscriptions, and the functions that nothing can invoke or whose failed events
// cannot be kept.
func (s *service) invocationProblems(d *invocation.Directory, facts *trouble.Facts) (problems []trouble.Problem) {
	for _, created := range d.Created {
		if f := d.Named(created.Account, created.Name); f.Throttled() || !f.HasURL() {
			problems = append(problems, unusable(&f))
		}
		problems = append(problems, s.destinationProblems(created, facts)...)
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
	p := trouble.Problem{Kind: "function-throttled", Severity: trouble.Warning, Subject: functionSubject(key)}
	p.Describe = func(site trouble.Site) (string, string) {
		return "The function's reserved concurrency is zero, so its deliveries wait. They fail at their maximum age, or after 23 days. " +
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
	add := func(from, to, cause string) { lines = append(lines, adminapi.DeniedDelivery(from, to, cause)) }
	for _, sub := range s.subscriptions(facts) {
		arn := scope.Topic(sub.key.Topic) + ":" + sub.key.ID.String()
		if now := d.Find(target.Invoker{}, sub.endpoint); now.HasURL() && !sub.function.HasURL() {
			add(arn, sub.endpoint, "no entry of the lambda setting serves "+sub.function.Account+"/"+sub.function.Name)
		} else if sub.denial.Denied() {
			add(arn, sub.endpoint, sub.denial.String())
		}
	}
	for _, m := range s.mappings() {
		switch effect, role := s.mappingDenial(&m, facts.Now); {
		case effect != target.Unenforced || !m.Active():
		case role.Denied():
			add(m.ARN(scope), m.FunctionARN(scope), role.String())
		default:
			add(m.ARN(scope), m.FunctionARN(scope), "the policy of "+scope.Queue(m.Queue())+" explicitly denies "+deniedCaller(m))
		}
	}
	for _, f := range d.Created {
		for _, to := range s.failureDestinations(f, facts.Now) {
			if to.Denial.Denied() {
				add(f.ARN(scope), to.ARN, to.Denial.String())
			}
		}
	}
	return lines
}
