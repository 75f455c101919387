package sns

import "holdfast.internal/internal/pure/target"

// The leader checks for capacity before it proposes a payload, so that waiting writes none to the
// log. These checks only read. Apply repeats them, and decides.

// LacksCapacity reports whether a command would fail because a destination is full.
func (s *State) LacksCapacity(at Moment, c DeliverToTargets) bool {
	t := s.internal[c.Topic]
	if t == nil { // the first delivery creates it
		t = newTopic(header{key: c.Topic})
	}
	for _, e := range c.Entries {
		state := targetState{Target: e.Target, destination: target.ParseDestination(e.Target.ARN)}
		if !e.Invalid && s.scratchFor(&state).checkDestination(&at, t, &state, e.Body, false) != nil {
			return true
		}
	}
	return false
}

// RedriveWaits reports whether a RedriveStep would postpone a dead letter of a target, given its
// note and record. If so, a step without records has the same effect.
func (s *State) RedriveWaits(at Moment, key SubscriptionKey, note string, record []byte) bool {
	o := s.Outbox(key)
	if at.Version < emptyStepVersion || o == nil || !o.topic.isInternal() {
		return false
	}
	sub, left := o.subscription(), 0
	if sub.protocol != SQS && s.jobRoom(o) <= 0 {
		return true
	}
	b, ok := redrivenBody(&at, o.topic, sub, parseNote(note), record, &left)
	return ok && !s.scratchFor(sub.target()).canRedeliver(&at, o.topic, sub.target(), b.text)
}

// scratchFor returns a shallow copy of the state on which a reader may check a destination. A check
// changes only the step counters, and fields of the buses that it passes through.
func (s *State) scratchFor(state *targetState) *State {
	scratch := *s
	scratch.checkSteps, scratch.internal = 0, map[TopicKey]*topic{}
	var copyBus func(*targetState)
	copyBus = func(state *targetState) {
		if state.destination.Kind != target.Bus {
			return
		}
		key := state.topicKey()
		bus := s.internal[key]
		if bus == nil || scratch.internal[key] != nil {
			return
		}
		scratch.internal[key] = new(*bus)
		for _, id := range bus.fullQueues {
			if sub := bus.ids[id]; sub != nil {
				copyBus(sub.target())
			}
		}
	}
	copyBus(state)
	return &scratch
}
