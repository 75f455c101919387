package sns

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
)

// MaxReplayStep limits both the messages in a ReplayStep and the steps that it may spend. It leaves half of the log
// entry's step budget for publishes.
const MaxReplayStep = MaxSteps / 2

// ReplayStep advances a replay over messages whose records the leader has read (see ReplayPlan). It does nothing if the
// replay has changed since it was planned, so it is idempotent.
type ReplayStep struct {
	ReplayKey
	Generation, Revision uint32
	From                 uint64 // sequence number of the first message
	Messages             []ReplayMessage
}

// ReplayKey identifies the replay of a subscription.
type ReplayKey struct {
	Topic        TopicKey
	Subscription SubscriptionID
}

// ReplayMessage holds the parts of a stored record that a replay needs in order to deliver it.
type ReplayMessage struct {
	Unreadable bool // the record is damaged, and the message is skipped
	Filter     FilterOutcome
	// The remaining fields are set only if the message matched the filter policy.
	ID                       MessageID
	CanBeRaw                 bool
	GroupID, DeduplicationID string
}

func replayMessageOf(m *Message, filter FilterOutcome) ReplayMessage {
	if filter != Matched {
		return ReplayMessage{Filter: filter}
	}
	return ReplayMessage{ID: m.ID, CanBeRaw: canBeRaw(m), GroupID: m.GroupID, DeduplicationID: m.DeduplicationID}
}

// Target implements Command.
func (c ReplayStep) Target() TopicKey { return c.Topic }

func (c ReplayStep) apply(s *State, at Moment) (Result, *Error) {
	t, r := s.runningReplay(c.ReplayKey)
	if r == nil || r.generation != c.Generation || r.revision != c.Revision || r.next != c.From {
		return Done{}, nil
	}
	if r.phase == ReplayPending {
		r.phase = ReplayInProgress
	}
	sub := t.ids[c.Subscription]
	end, firstRecent := r.next+t.backlog(r), t.passed(sub)+1-uint64(len(r.recent))
	kept := max(0, s.left-MaxReplayStep)
	for entry := range t.archive.index.from(r.next) {
		var m *ReplayMessage
		switch {
		case r.next == end || s.left <= kept:
		case r.next >= firstRecent:
			m = &r.recent[r.next-firstRecent]
		case r.next-c.From < uint64(len(c.Messages)):
			m = &c.Messages[r.next-c.From]
		}
		if m == nil {
			break
		}
		s.left = max(0, s.left-s.replayOne(&at, t, sub, r, entry, m))
		r.next++
		r.done++
	}
	s.settleReplay(t, r)
	return Done{}, nil
}

// runningReplay returns a replay and its topic, or nils if the replay is not running.
func (s *State) runningReplay(key ReplayKey) (*topic, *replay) {
	if t := s.topics[key.Topic]; t != nil {
		if r := t.replayOf(key.Subscription); r != nil && r.running {
			return t, r
		}
	}
	return nil, nil
}

// replayOne delivers one archived message as the fan-out would.
func (s *State) replayOne(at *Moment, t *topic, sub *subscription, r *replay, entry archived, m *ReplayMessage) (steps int) {
	counters := &t.archive.counters
	switch {
	case m.Unreadable:
		counters.Unreadable++
		s.addEvent(Event{Kind: ReplaySkipped, Topic: t.key, Subscription: sub.id})
		return 1
	case m.Filter != Matched:
		t.counters.countFiltered(m.Filter)
		return 1
	}
	f := fanOut{
		body: entry.body, size: entry.size, parsed: true, stored: Stored{At: entry.at, Message: Message{ID: m.ID, GroupID: m.GroupID}},
		canBeRaw: m.CanBeRaw, dedupID: ReplayDeduplicationID(m.DeduplicationID, r.generation, entry.body),
		generation: r.generation, replayed: entry.sequence < r.owed,
	}
	if s.deliverToQueue(at, t, sub, &f) {
		counters.ReplayDelivered++
	} else {
		counters.ReplayFailed++
	}
	return 1 + f.extra
}

// ReplayDeduplicationID derives a unique deduplication ID for a replayed copy. With the original ID, a FIFO queue would
// drop the copy as a duplicate. It would also drop the second of two messages that used the same ID hours apart and now
// arrive together.
func ReplayDeduplicationID(original string, generation uint32, body uint64) string {
	id := fmt.Sprintf("%s:replay:%d:%d", original, generation, body)
	if len(id) <= MaxIDLength {
		return id
	}
	sum := sha256.Sum256([]byte(id))
	return hex.EncodeToString(sum[:])
}
