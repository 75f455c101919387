package events

import (
	"iter"

	"holdfast.internal/internal/eventrule"
	"holdfast.internal/internal/fsm"
	"holdfast.internal/internal/timer"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
)

var _ timer.Owner = (*State)(nil)

// Fire delivers the occurrences of scheduled rules and advances their timers, in one step.
type Fire timer.Batch

// TimerRunning reports whether the rule waits for an occurrence. A timer needs a target: a rate fires
// as soon as it starts, and clients add the targets only after creating the rule.
func (r Rule) TimerRunning() bool {
	return r.Schedule != "" && r.Enabled() && len(r.Targets) > 0 && r.Due != clustertime.Never
}

// startTimer makes the first occurrence at or after a time the next one.
func (r *Rule) startTimer(e fsm.Entry, from clustertime.Time) {
	r.Due, r.wake, r.revision = from, from, e.Index()
}

// NextTimer implements timer.Owner.
func (s *State) NextTimer() clustertime.Time {
	if r, ok := s.timers.First(); ok {
		return r.wake
	}
	return clustertime.Never
}

// DueTimers implements timer.Owner.
func (s *State) DueTimers(now clustertime.Time) iter.Seq[timer.Timer] {
	return func(yield func(timer.Timer) bool) {
		for r := range s.timers.All {
			define := func([]byte) (timer.Definition, error) {
				return timer.Definition{Rule: true, ARN: r.arn, Expression: r.Schedule}, nil
			}
			if r.wake > now || !yield(timer.Timer{ID: r.ResourceID(), Revision: r.revision, Due: r.Due, Define: define}) {
				return
			}
		}
	}
}

// FireCommand implements timer.Owner.
func (*State) FireCommand(b timer.Batch) any { return Fire(b) }

// ruleToFire returns nil if the firing is stale or early.
func (s *State) ruleToFire(f timer.Firing, now clustertime.Time) *Rule {
	r := s.findRule(ruleKeyOf(f.ID))
	if r == nil || !r.TimerRunning() || r.revision != f.Revision || r.Due != f.Due || r.wake > now {
		return nil
	}
	return r
}

func (s *State) fire(e fsm.Entry, c Fire, bodies [][]byte) {
	steps := 0 // of input transformations, the only work that the size of a batch does not bound
	for f, event := range timer.Batch(c).All(bodies) {
		current := s.ruleToFire(f, e.Now())
		if current == nil {
			continue
		}
		r, advance := *current, f.Action == timer.Reschedule
		if f.Action == timer.Deliver {
			accepted, taken := r.deliver(e, event)
			advance, steps = accepted, steps+taken
		}
		if advance {
			r.Due, r.wake = f.Next, f.Next
		} else {
			r.wake = timer.RetryTime(r.Due, e.Now())
		}
		if s.storeRule(&r); steps >= sns.MaxSteps {
			return // the worker proposes the rest again
		}
	}
}

// deliver sends an event to all targets. It sends to none if one of them lacks capacity.
func (r *Rule) deliver(e fsm.Entry, event []byte) (accepted bool, steps int) {
	parsed := eventrule.NewEvent(string(event))
	command, bodies := sns.DeliverToTargets{Topic: r.Bus.Topic()}, make([][]byte, len(r.Targets))
	for i := range r.Targets {
		m := r.transform(&r.Targets[i], parsed, e.Now())
		if bodies[i] = event; m.Transformed {
			bodies[i] = m.Body
		}
		command.Entries = append(command.Entries, sns.TargetEntry{Target: r.delivery(r.Targets[i]), Invalid: m.Invalid})
		steps += m.Steps
	}
	_, err := e.Apply(command, bodies...)
	// After any other error, which is a panic, some targets may have the event already.
	return !timer.LacksCapacity(err), steps
}
