package sns

import (
	"cmp"
	"slices"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/pure/usage"
)

// postpone leaves the rest of a publish to ticks. Its record is stored, so that the copies to come
// can refer to it.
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
		// Charged after the turn, or a long run of waiting events could keep it from reaching the others.
		spend(left, skipped/skippedPerStep)
	}
}

// skippedPerStep is how many waiting events are passed over in the time of a step.
const skippedPerStep = 8

// takeTurn continues a topic's fan-outs, oldest first, and returns how many it skipped. Later events
// overtake one that waits for a destination, except at the targets that keep their order.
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
	var previous *fanOut // that was skipped
	// Forwarded events wait for no event of this bus, which could be waiting for the bus they came from.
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

// followsOlderEvent reports whether an event must wait before a target, because an older one has yet to
// reach it. Only a FIFO queue needs its events in order, and a bus, which can have one behind it.
func (f *fanOut) followsOlderEvent(sub *subscription) bool {
	return f.olderAt != 0 && sub.number >= f.olderAt && (sub.target().GroupID != "" || sub.target().destination.Kind == target.Bus)
}

// waitsWith reports whether an event waits for the same target as another one, which may be nil.
func (f *fanOut) waitsWith(other *fanOut) bool {
	return other != nil && f.waitsFor != 0 && f.waitsFor == other.waitsFor && f.forwarded == other.forwarded
}

// finishOldest is one round of a turn before boundsVersion, when only the oldest forwarded event
// could overtake an event that waits.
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

// blockedRetry is how often ticks try again while all unfinished fan-outs wait for capacity.
const blockedRetry = time.Second

// nextFanOut is when unfinished fan-outs can continue.
func (s *State) nextFanOut() Time {
	switch {
	case len(s.unfinished) == 0:
		return never
	case s.blockedTurns >= len(s.unfinished):
		return s.blockedAt.Add(blockedRetry)
	}
	return s.now
}

// dropFanOuts gives up what waits in a topic.
func (s *State) dropFanOuts(t *topic) {
	if len(t.fanOuts) == 0 {
		return
	}
	s.setUsage(t, ofFanOuts, usage.Amount{})
	s.setUsage(t, ofForwarded, usage.Amount{})
	t.fanOuts = nil
	s.unfinished = slices.DeleteFunc(s.unfinished, func(u *topic) bool { return u == t })
}

// UnfinishedEvents returns the lowest and highest target.Event.Number among the events of an
// internal topic whose fan-out is unfinished, or zeros if there are none. It only reads.
func (s *State) UnfinishedEvents(key TopicKey) (first, last uint64) {
	if t := s.internal[key]; t != nil && len(t.fanOuts) > 0 {
		first = t.fanOuts[0].body
		for _, f := range t.fanOuts {
			first, last = min(first, f.body), max(last, f.body)
		}
	}
	return first, last
}
