package sns

import (
	"bytes"
	"slices"
)

// MaxReplays limits the concurrent replays in one account's topics. Even at the limit, each other account keeps a share
// of one twentieth (see share.Limit).
const MaxReplays = 100

// ReplayPhase is the value of ReplayStatus.
type ReplayPhase uint8

// The phases of a replay. Their numeric values are persisted.
const (
	ReplayPending ReplayPhase = iota
	ReplayInProgress
	ReplayCompleted
	ReplayFailed  // the topic's ArchivePolicy was removed during the replay
	ReplayStopped // the ReplayPolicy was removed; visible only to operators
)

// String returns the phase as AWS spells it.
func (p ReplayPhase) String() string {
	return [...]string{"Pending", "In progress", "Completed", "Failed", "Stopped"}[p]
}

// replay is one subscription's cursor into its topic's archive. While the replay runs, the fan-out skips the
// subscription, and the cursor delivers new publishes as well.
type replay struct {
	subscription SubscriptionID
	generation   uint32 // distinguishes this replay's copies from other copies of the same messages; never 0
	revision     uint32 // incremented when the filter policy changes
	phase        ReplayPhase
	running      bool   // stays true after a failure or stop, until the publishes that the fan-out skipped are delivered
	next         uint64 // sequence number of the next message
	owed         uint64 // sequence number of the first message that the fan-out skipped for this replay
	end          Time   // messages published later are not delivered; never: no end
	done         uint64 // number of messages that the cursor has processed

	// recent holds the latest publishes that the fan-out skipped for this replay, up to topic.passed. They let a step
	// continue beyond what the leader has read; otherwise it would never catch up on a busy topic. Elements are
	// immutable, so a Frozen shares them.
	recent []ReplayMessage
}

// phaseAt returns the phase to report at time now. A replay counts as in progress until its EndingPoint has passed.
func (r *replay) phaseAt(now Time) ReplayPhase {
	if r.phase == ReplayCompleted && r.end != never && now <= r.end {
		return ReplayInProgress
	}
	return r.phase
}

func (a *archive) findReplay(id SubscriptionID) (int, bool) {
	return slices.BinarySearchFunc(a.replays, id, func(r *replay, id SubscriptionID) int {
		return bytes.Compare(r.subscription[:], id[:])
	})
}

// replayOf returns the latest replay of a subscription, or nil.
func (t *topic) replayOf(id SubscriptionID) *replay {
	if t.archive == nil {
		return nil
	}
	if i, ok := t.archive.findReplay(id); ok {
		return t.archive.replays[i]
	}
	return nil
}

// running returns the number of running replays.
func (a *archive) running() (n int) {
	for _, r := range a.replays {
		if r.running {
			n++
		}
	}
	return n
}

// passed returns the sequence number up to which the fan-out has processed publishes for a subscription.
func (t *topic) passed(sub *subscription) uint64 {
	for i, f := range t.fanOuts {
		if f.cursor < sub.number && sub.number <= f.last {
			return t.lastSequence - uint64(len(t.fanOuts)-i)
		}
	}
	return t.lastSequence
}

// backlog returns the number of messages that a running replay has yet to process.
func (t *topic) backlog(r *replay) uint64 {
	end := t.passed(t.ids[r.subscription]) + 1
	if r.end != never {
		end = min(end, t.archive.index.seek(r.end+1))
	}
	return end - min(end, r.next)
}

// startReplay replaces the subscription's latest replay with a new one. The new replay inherits any publishes that the
// fan-out skipped and the old replay had not delivered.
func (s *State) startReplay(t *topic, sub *subscription, w replayWindow) {
	a := t.archive
	a.generation++
	r := &replay{subscription: sub.id, generation: a.generation, running: true, owed: t.passed(sub) + 1, end: w.end}
	if i, ok := a.findReplay(sub.id); ok {
		if old := a.replays[i]; old.running {
			r.owed = max(old.owed, old.next)
		}
		a.replays[i] = r
	} else {
		a.replays = slices.Insert(a.replays, i, r)
	}
	r.next = min(max(a.opened, a.index.seek(w.start)), r.owed)
	s.settleReplay(t, r)
}

// cutReplay ends a replay early. The replay skips the remaining old messages, but keeps running until it has delivered
// the messages that were published since it started.
func (s *State) cutReplay(t *topic, r *replay, phase ReplayPhase) {
	r.phase, r.end = phase, never
	if r.running {
		r.next = max(r.next, r.owed)
		s.settleReplay(t, r)
	}
}

// failReplays fails the running replays after the ArchivePolicy was removed. It also clears the EndingPoint of finished
// replays, because messages withheld from their subscriptions would no longer be archived.
func (s *State) failReplays(t *topic) {
	for _, r := range t.archive.replays {
		if r.running && r.phase != ReplayStopped {
			s.cutReplay(t, r, ReplayFailed)
		}
		r.end = never
	}
}

// settleReplay returns the subscription to the normal fan-out once the replay has no backlog.
func (s *State) settleReplay(t *topic, r *replay) {
	if t.backlog(r) > 0 {
		return
	}
	if unserved, passed := max(r.next, r.owed), t.passed(t.ids[r.subscription]); unserved <= passed {
		s.withhold(t, r, passed+1-unserved)
	}
	r.running, r.recent = false, nil
	if r.phase == ReplayPending || r.phase == ReplayInProgress {
		r.phase = ReplayCompleted
	}
	s.releaseArchived(t)
}

// withhold counts and reports publishes that are not delivered because they came after the replay's EndingPoint.
func (s *State) withhold(t *topic, r *replay, publishes uint64) {
	t.archive.counters.Withheld += publishes
	s.addEvent(Event{Kind: PublishWithheld, Topic: t.key, Subscription: r.subscription})
}

// divert reports whether the fan-out must skip a subscription because of its replay. If the replay is running, divert
// records the publish for it.
func (s *State) divert(at *Moment, t *topic, sub *subscription, f *fanOut, left *int) bool {
	r := t.replayOf(sub.id)
	switch {
	case r == nil:
		return false
	case r.running:
		if len(r.recent) == MaxReplayStep {
			r.recent = r.recent[1:]
		}
		r.recent = append(r.recent, replayMessageOf(&f.stored.Message, f.evaluate(at.Version, sub, left)))
		return true
	case f.stored.At > r.end:
		s.withhold(t, r, 1)
		return true
	}
	return false
}

// refilterReplay discards a replay's precomputed filter results after the subscription's filter policy has changed.
func (t *topic) refilterReplay(id SubscriptionID) {
	if r := t.replayOf(id); r != nil {
		r.revision++
		r.recent = nil
	}
}

// dropReplay removes the replay of a deleted subscription.
func (s *State) dropReplay(t *topic, id SubscriptionID) {
	if t.archive == nil {
		return
	}
	if i, ok := t.archive.findReplay(id); ok {
		t.archive.replays = slices.Delete(t.archive.replays, i, i+1)
		s.releaseArchived(t)
	}
}
