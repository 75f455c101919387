package sns

import "time"

// ArchiveCounters count what the archives and replays of a topic have done.
type ArchiveCounters struct {
	Archived, ArchivedBytes uint64
	ReplayDelivered         uint64 // copies in the queues of subscriptions
	ReplayFailed            uint64 // copies that their queue did not take
	Unreadable              uint64 // messages that a replay skipped, since their records are damaged
	Withheld                uint64 // publishes that a subscription did not get, since they came after its EndingPoint
}

// all are the counters in the order of their encoding.
func (c *ArchiveCounters) all() [6]*uint64 {
	return [...]*uint64{&c.Archived, &c.ArchivedBytes, &c.ReplayDelivered, &c.ReplayFailed, &c.Unreadable, &c.Withheld}
}

// ArchiveCensus describes the archive of a topic.
type ArchiveCensus struct {
	Retention       time.Duration // 0: the policy was removed
	Oldest          Time          // of the messages; 0: there is none
	Messages, Bytes uint64        // that are kept, for the policy or for replays
	Replays         []ReplayCensus
	ArchiveCounters
}

// Add adds the sizes, replays and counters of another archive.
func (c *ArchiveCensus) Add(other *ArchiveCensus) {
	c.Messages += other.Messages
	c.Bytes += other.Bytes
	c.Replays = append(c.Replays, other.Replays...)
	for i, n := range other.all() {
		*c.all()[i] += *n
	}
}

// ReplayCensus describes the latest replay of a subscription.
type ReplayCensus struct {
	Subscription SubscriptionID
	Endpoint     string
	Phase        ReplayPhase
	Done, Left   uint64 // messages behind and before the cursor
	End          Time   // 0: no EndingPoint
}

// archiveCensus is nil for a topic that never had an ArchivePolicy.
func (t *topic) archiveCensus() *ArchiveCensus {
	a := t.archive
	if a == nil {
		return nil
	}
	c := &ArchiveCensus{Retention: a.retention, Messages: a.index.count, Bytes: a.index.bytes, ArchiveCounters: a.counters}
	for m := range a.index.from(a.index.first) {
		c.Oldest = m.at
		break
	}
	for _, r := range a.replays {
		if r.phase == ReplayStopped && !r.running {
			continue
		}
		one := ReplayCensus{Subscription: r.subscription, Endpoint: t.ids[r.subscription].endpoint, Phase: r.phase, Done: r.done}
		if r.running {
			one.Left = t.backlog(r)
		}
		if w, ok := t.ids[r.subscription].replayWindow(); ok && r.end != never {
			one.End = w.end
		}
		c.Replays = append(c.Replays, one)
	}
	return c
}

// Archived counts the messages in all archives. It only reads.
func (s *State) Archived() (messages uint64) {
	for t := range s.archiving.All {
		messages += t.archive.index.count
	}
	return messages
}
