package sns

import (
	"bytes"
	"slices"
)

// MaxReplays is the most replays that run at a time in the topics of an account. Other accounts
// keep a twentieth of it each.
const MaxReplays = 100

// ReplayPhase is the value of ReplayStatus.
type ReplayPhase uint8

// The phases of a replay. Their numbers are stored.
const (
	ReplayPending ReplayPhase = iota
	ReplayInProgress
	ReplayCompleted
	ReplayFailed  // the ArchivePolicy was removed under it
	ReplayStopped // its ReplayPolicy was removed; only operators see this one
)

// String is the phase as AWS spells it.
func (p ReplayPhase) String() string {
	return [...]string{"Pending", "In progress", "Completed", "Failed", "Stopped"}[p]
}

// replay is a cursor of one subscription in the archive of its topic. While it runs, the
// fan-out passes the subscription over, and the cursor brings it those publishes too.
type replay struct {
	subscription SubscriptionID
	generation   uint32 // tells its copies from all others of the same messages; not 0
	revision     uint32 // rises when the filter policy changes
	phase        ReplayPhase
	running      bool   // also after it failed or was stopped, until nothing is owed
	next         uint64 // sequence number of the next message
	owed         uint64 // of the first message that the fan-out has left to the cursor
	end          Time   // later publishes are not delivered; never: all are
	done         uint64 // messages that the cursor has gone over

	// recent are the latest publishes that the fan-out has left to the cursor, up to
	// topic.passed. With them a step goes beyond what the leader has read, or it would never
	// reach the end of a busy topic. Elements never change, so a Frozen shares them.
	recent []ReplayMessage
}

// phaseAt keeps a replay in progress until its EndingPoint has passed.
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

// running counts the replays that run.
func (a *archive) running() (n int) {
	for _, r := range a.replays {
		if r.running {
			n++
		}
	}
	return n
}

// passed is the sequence number up to which the fan-out is done with a subscription.
func (t *topic) passed(sub *subscription) uint64 {
	for i, f := range t.fanOuts {
		if f.cursor < sub.number && sub.number <= f.last {
			return t.lastSequence - uint64(len(t.fanOuts)-i)
		}
	}
	return t.lastSequence
}

// backlog counts the messages that a running replay has yet to go over.
func (t *topic) backlog(r *replay) uint64 {
	end := t.passed(t.ids[r.subscription]) + 1
	if r.end != never {
		end = min(end, t.archive.index.seek(r.end+1))
	}
	return end - min(end, r.next)
}

// startReplay puts a new replay in the place of the subscription's latest, and takes over
// what that one owes.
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

// cutReplay ends a replay early. It skips the old messages, and runs on until the
// subscription has those that were published meanwhile.
func (s *State) cutReplay(t *topic, r *replay, phase ReplayPhase) {
	r.phase, r.end = phase, never
	if r.running {
		r.next = max(r.next, r.owed)
		s.settleReplay(t, r)
	}
}

// failReplays ends the replays that run in an archive whose policy was removed, and the silence
// of those that are over: nothing would keep what they withhold.
func (s *State) failReplays(t *topic) {
	for _, r := range t.archive.replays {
		if r.running && r.phase != ReplayStopped {
			s.cutReplay(t, r, ReplayFailed)
		}
		r.end = never
	}
}

// settleReplay gives the subscription back to the fan-out if the replay has nothing left.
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

// withhold accounts for publishes that came after the EndingPoint.
func (s *State) withhold(t *topic, r *replay, publishes uint64) {
	t.archive.counters.Withheld += publishes
	s.addEvent(Event{Kind: PublishWithheld, Topic: t.key, Subscription: r.subscription})
}

// divert reports whether a replay keeps the fan-out from delivering a publish.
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

// refilterReplay discards what was judged by a filter policy that the subscription has no more.
func (t *topic) refilterReplay(id SubscriptionID) {
	if r := t.replayOf(id); r != nil {
		r.revision++
		r.recent = nil
	}
}

// dropReplay forgets the replay of a subscription that is gone.
func (s *State) dropReplay(t *topic, id SubscriptionID) {
	if t.archive == nil {
		return
	}
	if i, ok := t.archive.findReplay(id); ok {
		t.archive.replays = slices.Delete(t.archive.replays, i, i+1)
		s.releaseArchived(t)
	}
}
