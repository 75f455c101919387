package lambdaadmin

import (
	"cmp"

	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

type timedStats struct {
	stats statsByUUID // nil if the leader did not respond, which the finding mapping-not-examined reports
	at    sqs.Time
}

// addFlow adds the functions, and the mappings as arrows.
func (s *service) addFlow(b *flow.Builder, facts *trouble.Facts) {
	mappings := s.mappings()
	if facts.AccessEnforced {
		s.addDenials(b, facts, mappings) // first, because parallel arrows keep the first problem
	}
	traffic, notes := s.addMappings(b, mappings), map[trouble.Subject]string{}
	for _, failed := range s.failedInvocations() {
		if facts.Now.Sub(failed.At) < loss.Window {
			notes[b.Destination(failed.Function)] = "failed recently"
		}
	}
	for _, f := range allFunctions(s.directory()) {
		box := flow.Box{Subject: b.FunctionOf(f.Account, f.Name)}
		if box.Traffic, box.Note = traffic[box.Subject], notes[box.Subject]; f.Created {
			s.addCreated(b, facts, box, &f)
		} else { // it is a part of the settings, so whoever may read the account sees it
			box.Owner = trouble.Subject{Type: trouble.AccountSubject, Account: box.Account, Name: box.Account}
			b.AddBox(box)
		}
	}
}

// addCreated adds the box of a created function, and the arrows of its failed events.
func (s *service) addCreated(b *flow.Builder, facts *trouble.Facts, box flow.Box, f *invocation.Function) {
	if box.AddRole(f.Definition.RoleARN); !f.HasURL() {
		box.Note = "no URL"
	} else if f.Throttled() {
		box.Note = string(lambdaworker.StallThrottled)
	}
	b.AddBox(box)
	for _, to := range s.failureDestinations(f.Definition, facts.Now) {
		arrow := flow.Arrow{From: box.Subject, To: b.Destination(to.ARN), DeadLetters: true}
		if facts.AccessEnforced && to.Denial.Denied() {
			arrow.Problem = flow.Denied
		}
		b.AddArrow(arrow)
	}
}

// addDenials marks the arrows of denied mappings and subscriptions.
func (s *service) addDenials(b *flow.Builder, facts *trouble.Facts, mappings []lambda.Mapping) {
	for _, m := range mappings { // the poller notices a denial only when messages arrive
		if effect, _ := s.mappingDenial(&m, facts.Now); effect == target.Denied && m.Active() {
			b.AddArrow(flow.Arrow{From: queueSubject(m), To: b.FunctionOf(m.Account, m.Function), Problem: flow.Denied})
		}
	}
	for _, sub := range s.subscriptions(facts) {
		if sub.denial.Denied() {
			b.AddArrow(flow.Arrow{From: trouble.SubjectOfTopic(sub.key.Topic), To: b.Destination(sub.endpoint), Problem: flow.Denied})
		}
	}
}

// addMappings adds the arrows, and returns the traffic that they bring to each function.
func (s *service) addMappings(b *flow.Builder, mappings []lambda.Mapping) map[trouble.Subject]flow.Traffic {
	latest := cmp.Or(s.latestStats.Load(), &timedStats{})
	traffic := map[trouble.Subject]flow.Traffic{}
	for _, m := range mappings {
		to, active := b.FunctionOf(m.Account, m.Function), m.Enabled && m.Status != lambda.Deleting
		arrow := flow.Arrow{From: queueSubject(m), To: to, Off: !active}
		if active {
			arrow.Problem = mappingProblem(&m, latest.stats[m.UUID])
		}
		b.AddArrow(arrow)
		if latest.stats != nil {
			traffic[to] = flow.Traffic{Name: "queue messages", Total: traffic[to].Total + latest.stats[m.UUID].Invoked, At: latest.at}
		}
	}
	return traffic
}

func mappingProblem(m *lambda.Mapping, stats lambdaworker.MappingStats) string {
	switch {
	case m.Paused:
		return flow.Paused
	case stats.Stall == lambdaworker.StallNoURL:
		return flow.Missing
	case stats.Stall == lambdaworker.StallNoQueue:
		return "no queue"
	case stats.Stall != "":
		return string(stats.Stall)
	case stats.Failing:
		return flow.Failing
	}
	return ""
}
