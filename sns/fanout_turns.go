package sns

import (
	"cmp"
	"slices"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/pure/usage"
)

// postpone queues an unfinished fan-out for ticks to continue. It stores the record, so that later copies can refer to
// it.
func (s *State) postpone(at *Moment, t *topic, f *fanOut) {
	f.store(at)
	if len(t.fanOuts) == 0 {
		s.unfinished = append(s.unfinished, t)
	}
	t.fanOuts = append(t.fanOuts, f)
	s.countFanOut(t, f, 1)
	s.blockedTurns = 0
}

// continueFanOuts gives the topics with unfinished fan-outs their turns, round robin.
func (s *State) continueFanOuts(at *Moment, left *int) {
	for *left > 0 && len(s.unfinished) > 0 {
		t := s.unfinished[0]
		s.working = t.key
		before := *left
		skipped := s.takeTurn(at, t, left)
		s.unfinished[0] = nil
		s.unfinished = s.unfinished[1:]
		if len(t.fanOuts) == 0 {
			continue
		}
		s.unfinished = append(s.unfinished, t)
		if *left < before {
			s.blockedTurns = 0
		} else {
			*left--
			s.blockedTurns, s.blockedAt = s.blockedTurns+1, s.now
		}
		// Skipped events are charged after the turn. Otherwise a long run of waiting events could use up the budget
		// before the turn reaches the events behind them.
		spend(left, skipped/skippedPerStep)
	}
}

// skippedPerStep is the number of waiting events that can be skipped for the cost of one step.
const skippedPerStep = 8

// takeTurn continues a topic's fan-outs, oldest first, and returns how many it skipped. Later events overtake an event
// that waits for a full destination, except at targets that need events in order.
func (s *State) takeTurn(at *Moment, t *topic, left *int) (skipped int) {
	if at.Version < boundsVersion {
		for *left > 0 && len(t.fanOuts) > 0 && s.finishOldest(at, t, left) {
		}
		return 0
	}
	if at.Backpressure {
		return 0
	}
	onlyUrgent := !t.isInternal() && (s.waitsForJobs(at, t) || isOverdrawn(at, t.key.Account))
	var previous *fanOut // the last fan-out that was skipped
	// Forwarded events are ordered separately, to avoid deadlock: this bus's own events may be waiting for the source
	// bus.
	ownOrder, forwardedOrder := uint64(0), uint64(0)
	for *left > 0 && skipped < len(t.fanOuts) {
		f, order := t.fanOuts[skipped], &ownOrder
		if f.forwarded {
			order = &forwardedOrder
		}
		f.olderAt = *order
		if onlyUrgent && !f.urgent || f.waitsWith(previous) || !s.finish(at, t, skipped, left) {
			skipped, previous = skipped+1, f
			*order = min(cmp.Or(*order, f.cursor+1), f.cursor+1)
		}
	}
	return skipped
}

// followsOlderEvent reports whether an event must wait because an older event has yet to reach the target sub. Order
// matters only if the target is a FIFO queue, or a bus, which may itself deliver to a FIFO queue.
func (f *fanOut) followsOlderEvent(sub *subscription) bool {
	return f.olderAt != 0 && sub.number >= f.olderAt && (sub.target().GroupID != "" || sub.target().destination.Kind == target.Bus)
}

// waitsWith reports whether an event waits for the same target as another one, which may be nil.
func (f *fanOut) waitsWith(other *fanOut) bool {
	return other != nil && f.waitsFor != 0 && f.waitsFor == other.waitsFor && f.forwarded == other.forwarded && f.urgent == other.urgent
}

// finishOldest runs one round of a turn in state versions before boundsVersion, where only the oldest forwarded event
// can overtake a waiting event. It reports whether a fan-out finished.
func (s *State) finishOldest(at *Moment, t *topic, left *int) bool {
	if s.finish(at, t, 0, left) {
		return true
	}
	i := slices.IndexFunc(t.fanOuts, func(f *fanOut) bool { return f.forwarded })
	return *left > 0 && i > 0 && s.finish(at, t, i, left)
}

// finish continues one fan-out of a topic, and removes it if it is done.
func (s *State) finish(at *Moment, t *topic, i int, left *int) (done bool) {
	f := t.fanOuts[i]
	if !s.fan(at, t, f, left) {
		return false
	}
	s.countFanOut(t, f, -1)
	copy(t.fanOuts[1:], t.fanOuts[:i])
	t.fanOuts[0] = nil
	t.fanOuts = t.fanOuts[1:]
	s.blockedTurns = 0
	return true
}

// blockedRetry is how often ticks retry while all unfinished fan-outs are waiting for capacity.
const blockedRetry = time.Second

// nextFanOut returns when a tick should next continue the unfinished fan-outs.
func (s *State) nextFanOut() Time {
	switch {
	case len(s.unfinished) == 0:
		return never
	case s.blockedTurns >= len(s.unfinished):
		return s.blockedAt.Add(blockedRetry)
	}
	return s.now
}

// dropFanOuts discards a topic's unfinished fan-outs.
func (s *State) dropFanOuts(t *topic) {
	if len(t.fanOuts) == 0 {
		return
	}
	s.setUsage(t, ofFanOuts, usage.Amount{})
	s.setUsage(t, ofForwarded, usage.Amount{})
	t.fanOuts = nil
	s.unfinished = slices.DeleteFunc(s.unfinished, func(u *topic) bool { return u == t })
}

// UnfinishedEvents returns the lowest and highest target.Event.Number among an internal topic's events whose fan-out is
// unfinished, or zeros if there are none. It is read-only.
func (s *State) UnfinishedEvents(key TopicKey) (first, last uint64) {
	if t := s.internal[key]; t != nil && len(t.fanOuts) > 0 {
		first = t.fanOuts[0].body
		for _, f := range t.fanOuts {
			first, last = min(first, f.body), max(last, f.body)
		}
	}
	return first, last
}
