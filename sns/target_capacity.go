package sns

import (
	"slices"

	"holdfast.internal/internal/pure/target"
)

// An accepted event is never dropped for lack of capacity. New events are rejected while a
// destination that they would reach is at its limit, and accepted ones wait beyond that (see mustWait).

// admitEvents returns an error if a bus must reject the events of c. Of a service's events, it removes those that it
// finds no target to match, so that a full bus or disk does not block a change that no rule is interested in.
func (s *State) admitEvents(at *Moment, t *topic, c *PublishEvents) *Error {
	if c.Admission == target.FromClient {
		return s.checkEvents(at, t, c.Events, false)
	}
	urgent, limit, offered := c.Admission == target.Urgent, maxCheckSteps/2, len(c.Events)
	if urgent {
		limit = s.left // one entry has many such commands
	}
	c.Events = slices.DeleteFunc(slices.Clone(c.Events), func(e EventEntry) bool { return s.matchesNoTarget(at, t, e.JSON, limit) })
	if len(c.Events) > 0 && s.isBacklogged(at, t, len(c.Events), sizeOfEvents(c.Events)) && (!urgent || s.isCongested(t)) {
		return throttled()
	}
	if !urgent {
		if err := s.checkTargets(at, t, c.Events, false); err != nil {
			return err
		}
	}
	discarded := uint64(offered - len(c.Events))
	t.counters.Published, t.unmatched = t.counters.Published+discarded, t.unmatched+discarded
	return nil
}

// matchesNoTarget reports whether no target of a bus matches an event. It gives up once the command has spent limit
// steps on checks.
func (s *State) matchesNoTarget(at *Moment, t *topic, text []byte, limit int) bool {
	event := &target.Event{JSON: text, IngestedAt: at.Now}
	for sub := range t.receivers.All {
		if s.checkSteps >= limit {
			return false
		}
		if sub.target().transient {
			continue
		}
		match := at.Owner.Match(t.ref(sub), event)
		if s.spendOnCheck(1 + match.Steps); match.Matched || match.Invalid {
			return false
		}
	}
	s.spendOnCheck(len(text) / parsedBytesPerStep)
	return true
}

func sizeOfEvents(events []EventEntry) (size int) {
	for i := range events {
		size += len(events[i].JSON)
	}
	return size
}

// checkEvents returns an error if a bus must reject events for lack of capacity. forwarded means that the events come
// from another bus.
func (s *State) checkEvents(at *Moment, t *topic, events []EventEntry, forwarded bool) *Error {
	if s.isBacklogged(at, t, len(events), sizeOfEvents(events)) || s.hasTooManyJobs(at, t) {
		return throttled()
	}
	if err := checkAccount(at, t); err != nil {
		return err
	}
	return s.checkTargets(at, t, events, forwarded)
}

// checkTargets returns an error if an event would reach a full destination.
func (s *State) checkTargets(at *Moment, t *topic, events []EventEntry, forwarded bool) *Error {
	if len(t.fullQueues) == 0 {
		return nil
	}
	t.fullQueues = slices.DeleteFunc(slices.Clone(t.fullQueues), func(id SubscriptionID) bool {
		return t.ids[id] == nil || !s.isFull(at, t, t.ids[id].target(), false)
	})
	if len(t.fullQueues) == maxFullQueues && at.Version < boundsVersion {
		return fullTargetError(t.ids[t.fullQueues[0]].target())
	}
	for i := range events {
		if err := s.checkFullTargets(at, t, events[i].JSON, forwarded); err != nil {
			return err
		}
	}
	return nil
}

// maxCheckSteps bounds the steps that one command spends checking whether its events would reach a full destination.
// The check cannot continue in another log entry, so past the limit it assumes that they would.
const maxCheckSteps = 10 * MaxSteps

func (s *State) spendOnCheck(steps int) {
	s.checkSteps += steps
	spend(&s.left, steps)
}

// checkFullTargets returns an error if an event would reach a full destination among those that the bus has recorded.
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
		s.spendOnCheck(len(body) / bytesPerStep) // a destination topic or bus parses the body again
		if err := s.checkDestination(at, t, t.ids[id].target(), &targetBody{text: body}, forwarded); err != nil {
			return err
		}
	}
	return nil
}

// checkDestination returns an error if a target's destination has no capacity for a body. A missing or damaged
// destination passes the check, because that is handled as a failed delivery.
func (s *State) checkDestination(at *Moment, t *topic, state *targetState, b *targetBody, forwarded bool) *Error {
	switch state.destination.Kind {
	case target.Topic:
		if dest := s.topics[state.topicKey()]; dest != nil && !dest.damaged {
			return s.checkTopic(at, dest, b)
		}
		return nil
	case target.Bus:
		if dest := s.internal[state.topicKey()]; dest != nil && !forwarded {
			return s.checkEvents(at, dest, []EventEntry{{JSON: b.text}}, t.isBus())
		}
		return nil
	case target.Queue, target.Function:
	}
	if s.isFull(at, t, state, forwarded) {
		return fullTargetError(state)
	}
	return checkAccount(at, t)
}

// checkTopic implements checkDestination for a topic. Unlike a client's publish, a target's publish is also rejected if
// it would reach a subscription that is at its limit of pending deliveries.
func (s *State) checkTopic(at *Moment, dest *topic, b *targetBody) *Error {
	if s.isBacklogged(at, dest, 1, b.size()) || s.hasTooManyJobs(at, dest) {
		return throttled()
	}
	queues, outboxes := dest.stillFull(at), dest.outboxesWith(s.jobLimits.perSubscription)
	if len(queues)+len(outboxes) == 0 {
		return checkAccount(at, dest)
	}
	left, entries := maxCheckSteps, []PublishEntry{{Content: AppendMessage(nil, &Message{Text: b.text, Texts: b.texts, Attributes: b.attributes})}}
	err := dest.checkQuotas(at, queues, entries, &left)
	if err == nil && len(outboxes) > 0 && dest.fullReceiver(at, outboxes, &entries[0], &left) != nil {
		err = throttled()
	}
	s.spendOnCheck(maxCheckSteps - left)
	return err
}

// noteFullTarget records a target whose destination is full, evicting the oldest entry if the list is at its limit.
// Eviction is safe because accepted events wait for a full destination, and record it again.
func (t *topic) noteFullTarget(at *Moment, id SubscriptionID) {
	if at.Version >= boundsVersion && len(t.fullQueues) == maxFullQueues && !slices.Contains(t.fullQueues, id) {
		t.fullQueues = t.fullQueues[1:]
	}
	t.noteFull(id)
}

// isFull reports whether a target's destination is at a storage limit for at least some bodies. It is read-only.
func (s *State) isFull(at *Moment, t *topic, state *targetState, forwarded bool) bool {
	switch state.destination.Kind {
	case target.Queue:
		return at.Quotas != nil && at.Quotas.QueueFull(t.key, state.queue())
	case target.Function:
		o := t.outbox(SubscriptionID(state.ID))
		return s.atJobLimit(at, t.key.Account, forNewWork) || o != nil && o.jobs.Len() >= s.jobLimits.perSubscription
	case target.Topic:
		dest := s.topics[state.topicKey()]
		return dest != nil && !dest.damaged && (s.hasTooManyJobs(at, dest) || len(dest.stillFull(at))+len(dest.outboxesWith(s.jobLimits.perSubscription)) > 0)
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
