package sns

import "time"

// ArchiveCounters count the activity of a topic's archive and replays.
type ArchiveCounters struct {
	Archived, ArchivedBytes uint64
	ReplayDelivered         uint64 // replayed copies that reached the subscribed queue
	ReplayFailed            uint64 // replayed copies that the queue rejected
	Unreadable              uint64 // messages that a replay skipped because their records are damaged
	Withheld                uint64 // publishes not delivered because they came after a subscription's EndingPoint
}

// all returns pointers to the counters, in encoding order.
func (c *ArchiveCounters) all() [6]*uint64 {
	return [...]*uint64{&c.Archived, &c.ArchivedBytes, &c.ReplayDelivered, &c.ReplayFailed, &c.Unreadable, &c.Withheld}
}

// ArchiveCensus holds the statistics of a topic's archive.
type ArchiveCensus struct {
	Retention       time.Duration // 0 if the policy was removed
	Oldest          Time          // publish time of the oldest message; 0 if the archive is empty
	Messages, Bytes uint64        // totals of the messages kept for the policy or for replays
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
	Done, Left   uint64 // messages that the replay has processed, and has yet to process
	End          Time   // the replay's EndingPoint; 0 if it has none
}

// archiveCensus returns the archive's statistics, or nil if the topic never had an ArchivePolicy.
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

// Archived returns the number of messages in all archives. It is read-only.
func (s *State) Archived() (messages uint64) {
	for t := range s.archiving.All {
		messages += t.archive.index.count
	}
	return messages
}
