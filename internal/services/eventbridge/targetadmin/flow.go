package targetadmin

import (
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/internal/trouble/targetfacts"
	"holdfast.internal/trouble"
)

// Examined returns the targets in facts by their rule or schedule. It tells b about the accounts that have more.
func Examined(b *flow.Builder, facts *trouble.Facts, of trouble.SubjectType) map[trouble.Subject][]*targetfacts.Target {
	targets := map[trouble.Subject][]*targetfacts.Target{}
	for _, g := range facts.Targets {
		for i := range g.Targets {
			source := trouble.SubjectOfSource(g.Targets[i].SourceARN)
			if source.Type != of {
				break
			}
			targets[source] = append(targets[source], &g.Targets[i])
		}
		if g.Incomplete {
			b.Incomplete(g.Topic.Account)
		}
	}
	return targets
}

// AddSource adds the box of a rule or schedule, with the roles, the pending deliveries and the arrows of its targets.
func AddSource(b *flow.Builder, box flow.Box, targets []*targetfacts.Target) {
	pending := 0
	for _, t := range targets {
		pending += t.Pending
		box.AddRole(t.RoleARN)
		b.AddArrow(flow.Arrow{From: box.Subject, To: b.Destination(t.ARN), Off: t.Idle, Problem: deliveryProblem(t)})
		deadLetters := flow.Arrow{From: box.Subject, To: b.Destination(t.DeadLetterARN), DeadLetters: true, Off: t.Idle}
		if t.DeadLetterDenial == target.Denied && !t.Idle {
			deadLetters.Problem = flow.Denied
		}
		b.AddArrow(deadLetters)
	}
	if pending > 0 {
		box.Depths = []flow.Depth{{Name: "pending", Messages: pending}}
	}
	b.AddBox(box)
}

func deliveryProblem(t *targetfacts.Target) string {
	switch {
	case !t.InUse():
		return ""
	case t.Gone:
		return flow.Missing
	case t.Denied, t.AccessDenied, t.Denial == target.Denied:
		return flow.Denied
	case t.Paused:
		return flow.Paused
	case t.Pending > 0 && t.Failures > 0:
		return flow.Failing
	}
	return ""
}
