package sns

import (
	"slices"

	"holdfast.internal/internal/target"
)

// An accepted event is never dropped for lack of capacity. New events are rejected while a
// destination that they would reach is at its limit, and accepted ones wait at twice that limit.

// checkEvents returns the error with which a bus rejects events, if it does. forwarded says that
// they come from another bus.
func (s *State) checkEvents(at *Moment, t *topic, events []EventEntry, forwarded bool) *Error {
	size := 0
	for i := range events {
		size += len(events[i].JSON)
	}
	if s.isBacklogged(at, t, len(events), size) || s.hasTooManyJobs(t) {
		return throttled()
	}
	if err := checkAccount(at, t); err != nil || len(t.fullQueues) == 0 {
		return err
	}
	t.fullQueues = slices.DeleteFunc(slices.Clone(t.fullQueues), func(id SubscriptionID) bool {
		return t.ids[id] == nil || !s.isFull(at, t, t.ids[id].target(), false)
	})
	if len(t.fullQueues) == maxFullQueues {
		return fullTargetError(t.ids[t.fullQueues[0]].target())
	}
	for i := range events {
		if err := s.checkFullTargets(at, t, events[i].JSON, forwarded); err != nil {
			return err
		}
	}
	return nil
}

// maxCheckSteps bounds what one command spends on finding out whether its events would reach a full
// destination. A check cannot continue in another entry, so past the limit it assumes that they would.
const maxCheckSteps = 10 * MaxSteps

func (s *State) spendOnCheck(steps int) {
	s.checkSteps += steps
	spend(&s.left, steps)
}

// checkFullTargets checks an event against the targets that the bus has recorded as full.
func (s *State) checkFullTargets(at *Moment, t *topic, text []byte, forwarded bool) *Error {
	event := &target.Event{JSON: text, IngestedAt: at.Now}
	for _, id := range t.fullQueues {
		if s.checkSteps > maxCheckSteps {
			return fullTargetError(t.ids[id].target())
		}
		match := at.Owner.Match(t.ref(t.ids[id]), event)
		s.spendOnCheck(1 + match.Steps + len(match.Body)/bytesPerStep)
		if !match.Matched || failureOf(&match) != 0 {
			continue
		}
		body := text
		if match.Transformed {
			body = match.Body
		}
		s.spendOnCheck(len(body) / bytesPerStep) // a topic or bus parses it again
		if err := s.checkDestination(at, t, t.ids[id].target(), body, forwarded); err != nil {
			return err
		}
	}
	return nil
}

// checkDestination returns an error if a target's destination has no capacity for a body. One that
// is missing or damaged passes, because that is a failed delivery.
func (s *State) checkDestination(at *Moment, t *topic, state *targetState, body []byte, forwarded bool) *Error {
	switch state.destination.Kind {
	case target.Topic:
		dest := s.topics[state.topicKey()]
		if dest == nil || dest.damaged {
			return nil
		}
		if s.isBacklogged(at, dest, 1, len(body)) || s.hasTooManyJobs(dest) {
			return throttled()
		}
		if full := dest.stillFull(at); len(full) > 0 {
			left := maxCheckSteps
			err := dest.checkQuotas(at, full, []PublishEntry{{Content: AppendMessage(nil, &Message{Text: body})}}, &left)
			s.spendOnCheck(maxCheckSteps - left)
			return err
		}
		return checkAccount(at, dest)
	case target.Bus:
		if dest := s.internal[state.topicKey()]; dest != nil && !forwarded {
			return s.checkEvents(at, dest, []EventEntry{{JSON: body}}, t.isBus())
		}
		return nil
	case target.Queue, target.Function:
	}
	if s.isFull(at, t, state, forwarded) {
		return fullTargetError(state)
	}
	return checkAccount(at, t)
}

// isFull reports whether a target's destination is at a storage limit for at least some bodies. It only reads.
func (s *State) isFull(at *Moment, t *topic, state *targetState, forwarded bool) bool {
	switch state.destination.Kind {
	case target.Queue:
		return at.Quotas != nil && at.Quotas.QueueFull(t.key, state.queue())
	case target.Function:
		o := t.outbox(SubscriptionID(state.ID))
		return s.jobs >= s.jobLimits.total || o != nil && o.jobs.Len() >= s.jobLimits.perSubscription
	case target.Topic:
		dest := s.topics[state.topicKey()]
		return dest != nil && !dest.damaged && (s.hasTooManyJobs(dest) || len(dest.stillFull(at)) > 0)
	case target.Bus:
		dest := s.internal[state.topicKey()]
		return dest != nil && !forwarded && slices.ContainsFunc(dest.fullQueues, func(id SubscriptionID) bool {
			return dest.ids[id] != nil && s.isFull(at, dest, dest.ids[id].target(), true)
		})
	}
	return false
}

func fullTargetError(state *targetState) *Error {
	if d := &state.destination; d.Kind == target.Queue {
		return Refuse(OverLimit, ReasonQueueFull, d.Account, d.Name)
	}
	return throttled()
}

func checkAccount(at *Moment, t *topic) *Error {
	if at.Quotas != nil {
		if quota, full := at.Quotas.AccountFull(t.key.Account); full {
			return Refuse(OverLimit, ReasonAccountFull, t.key.Account, quota)
		}
	}
	return nil
}

// mustWait reports whether a fan-out must pause before a target, to bound memory and disk space.
//
// Waiting cannot form a cycle. An SNS topic never waits. A bus is waited for only while it holds a
// forwarded event, which it serves even if its own events wait, and which waits for no bus.
func (s *State) mustWait(at *Moment, state *targetState, forwarded bool) bool {
	if at.Backpressure {
		return true
	}
	tooManyJobs := s.jobs >= 2*s.jobLimits.total
	switch state.destination.Kind {
	case target.Function:
		return tooManyJobs
	case target.Topic:
		dest := s.topics[state.topicKey()]
		return dest != nil && (tooManyJobs && dest.called > 0 && !dest.damaged || len(dest.fanOuts) > 0 && s.isCongested(dest))
	case target.Bus:
		dest := s.internal[state.topicKey()]
		return dest != nil && !forwarded && s.isCongested(dest) && dest.firstForwarded() >= 0
	case target.Queue:
	}
	return false
}

// isCongested has twice the limits of isBacklogged, so that publishers cannot starve a bus.
func (s *State) isCongested(t *topic) bool {
	return len(t.fanOuts) >= 2*maxUnfinished || s.waiting >= 2*maxUnfinishedBytes
}

// firstForwarded is the position in fanOuts of the oldest event from another bus, or -1.
func (t *topic) firstForwarded() int {
	return slices.IndexFunc(t.fanOuts, func(f *fanOut) bool { return f.forwarded })
}
