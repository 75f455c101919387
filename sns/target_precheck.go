package sns

import "holdfast.internal/internal/pure/target"

// The leader checks capacity before it proposes a payload, so that no payloads are written to the log while a
// destination is full. These checks are read-only and advisory: apply repeats them and makes the decision.

// LacksCapacity reports whether a command would fail because a destination is full.
func (s *State) LacksCapacity(at Moment, c DeliverToTargets) bool {
	t := s.internal[c.Topic]
	if t == nil { // the first delivery will create the topic
		t = newTopic(header{key: c.Topic})
	}
	for _, e := range c.Entries {
		state := targetState{Target: e.Target, destination: target.ParseDestination(e.Target.ARN)}
		if b, valid := e.body(); valid && s.scratchFor(&state).checkDestination(&at, t, &state, &b, false) != nil {
			return true
		}
	}
	return false
}

// RedriveWaits reports whether a RedriveStep would postpone the target's dead letter with the given note and record. If
// so, the leader can propose a step without records, which has the same effect.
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
	return ok && !s.scratchFor(sub.target()).canRedeliver(&at, o.topic, sub.target(), &b)
}

// scratchFor returns a shallow copy of the state on which a reader can safely check a destination. A check modifies
// only the step counters and the buses that it passes through, so only those are copied.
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
