package events

import (
	"iter"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
)

var _ timer.Owner = (*State)(nil)

// Fire is the command that atomically delivers occurrences of scheduled rules and advances their timers.
type Fire timer.Batch

// TimerRunning reports whether the rule is waiting for an occurrence. The timer runs only if the rule has a target,
// because a rate() schedule fires as soon as it starts, and clients add targets only after creating the rule.
func (r Rule) TimerRunning() bool {
	return r.Schedule != "" && r.Enabled() && len(r.Targets) > 0 && r.Due != clustertime.Never
}

// startTimer restarts the timer, so that it next fires on the first occurrence at or after from.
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
			delivery := func(_ arns.Scope, version uint32, now clustertime.Time, event []byte) sns.DeliverToTargets {
				command, _ := r.deliveryOf(event, now, version)
				return command
			}
			if r.wake > now || !yield(timer.Timer{ID: r.ResourceID(), Revision: r.revision, Due: r.Due, Define: define, Delivery: delivery}) {
				return
			}
		}
	}
}

// FireCommand implements timer.Owner.
func (*State) FireCommand(b timer.Batch) any { return Fire(b) }

// ruleToFire returns the rule that a firing refers to, or nil if the firing is stale or not yet due.
func (s *State) ruleToFire(f timer.Firing, now clustertime.Time) *Rule {
	r := s.findRule(ruleKeyOf(f.ID))
	if r == nil || !r.TimerRunning() || r.revision != f.Revision || r.Due != f.Due || r.wake > now {
		return nil
	}
	return r
}

func (s *State) fire(e fsm.Entry, c Fire, bodies [][]byte) {
	steps := 0 // cost of input transformations and policy checks, the only work not bounded by the batch size
	for f, event := range timer.Batch(c).All(bodies) {
		current := s.ruleToFire(f, e.Now())
		if current == nil {
			continue
		}
		r, advance := *current, f.Action == timer.Reschedule
		if f.Action == timer.Deliver {
			before := e.DenialSteps()
			accepted, taken := r.deliver(e, event)
			advance, steps = accepted, steps+taken+e.DenialSteps()-before
		}
		if advance {
			r.Due, r.wake = f.Next, f.Next
			s.countMissed(e, r.Bus, f.Missed)
		} else {
			r.wake = timer.RetryTime(r.Due, e.Now())
		}
		if s.storeRule(&r); steps >= sns.MaxSteps {
			return // the timer worker will propose the remaining firings again
		}
	}
}

// missedVersion is the state version from which a bus counts the missed occurrences of its rules.
const missedVersion = 6

func (s *State) countMissed(e fsm.Entry, key BusKey, missed uint64) {
	if missed > 0 && e.Version() >= missedVersion {
		b, _ := s.bus(key)
		b.Missed, b.LastMiss = b.Missed+missed, e.Now()
		s.storeBus(b)
	}
}

// deliver sends an event to all of the rule's targets, or to none if any target lacks capacity.
func (r *Rule) deliver(e fsm.Entry, event []byte) (accepted bool, steps int) {
	command, steps := r.deliveryOf(event, e.Now(), e.Version())
	bodies := make([][]byte, len(command.Entries))
	for i, entry := range command.Entries {
		bodies[i] = entry.Body
	}
	_, err := e.Apply(command, bodies...)
	// Any other error comes from a panic. Treat the event as accepted, because some targets may already have it.
	return !timer.LacksCapacity(err), steps
}

// deliveryOf returns the command that sends a scheduled event to the rule's targets, and the cost of their inputs.
func (r *Rule) deliveryOf(event []byte, now clustertime.Time, version uint32) (command sns.DeliverToTargets, steps int) {
	parsed := eventrule.NewEvent(string(event))
	parsed.StateVersion = version
	command.Topic = r.Bus.Topic()
	for i := range r.Targets {
		m := r.transform(&r.Targets[i], parsed, now)
		entry := sns.TargetEntry{Target: r.delivery(r.Targets[i]), Invalid: m.Invalid, Body: event}
		if m.Transformed {
			entry.Body = m.Body
		}
		command.Entries = append(command.Entries, entry)
		steps += m.Steps
	}
	return command, steps
}
