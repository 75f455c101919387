package admin

import (
	"math"
	"time"

	"holdfast.internal/sqs"
)

// QueueFigures holds the health statistics of a Queue. docs/queues.md explains each of them.
type QueueFigures struct {
	Poison         int   `json:"poison"`           // messages that were received three times or more
	PoisonOldestMS int64 `json:"poison_oldest_ms"` // age of the oldest poison message
	LockedGroups   int   `json:"locked_groups"`
	LongestLockMS  int64 `json:"longest_lock_ms"`
	NoisyGroups    int   `json:"noisy_groups"`

	// ActivitySinceMS is when the queue began recording the statistics below, in Unix milliseconds, or 0 if it has not
	// begun.
	ActivitySinceMS   int64   `json:"activity_since_ms"`
	LastReceiveMS     int64   `json:"last_receive_ms"` // Unix time; 0 if there was no receive
	SentPerSecond     float64 `json:"sent_per_second"`
	ReceivedPerSecond float64 `json:"received_per_second"`
	DeletedPerSecond  float64 `json:"deleted_per_second"`
	GrowthPerSecond   float64 `json:"growth_per_second"`
	DrainMS           *int64  `json:"drain_ms"` // estimated time until empty; null if the backlog is not shrinking
	ProcessingSamples uint64  `json:"processing_samples"`
	ProcessingP50MS   int64   `json:"processing_p50_ms"`
	ProcessingP99MS   int64   `json:"processing_p99_ms"`
	LapsedLeases      uint64  `json:"lapsed_leases"`
	OutdatedDeletes   uint64  `json:"outdated_deletes"`
	OutdatedChanges   uint64  `json:"outdated_visibility_changes"`
}

// LockedGroup is a FIFO message group whose first message has been received but not deleted.
type LockedGroup struct {
	Name     string `json:"name"`
	SinceMS  int64  `json:"since_ms"` // Unix time at which the group became locked
	LockedMS int64  `json:"locked_ms"`
	Receives int    `json:"receives"` // receive count of the first message
	InFlight int    `json:"in_flight"`
	Waiting  int    `json:"waiting"`
}

// NoisyGroup is a message group of a standard queue that uses more than its fair share.
type NoisyGroup struct {
	Name     string `json:"name"`
	Messages int    `json:"messages"`
}

func newQueueFigures(q *queueReading) QueueFigures {
	a := &q.Activity
	f := QueueFigures{
		Poison:            q.Poison.Count,
		PoisonOldestMS:    q.poisonAge.Milliseconds(),
		LockedGroups:      q.LockedGroups,
		LongestLockMS:     q.lockAge.Milliseconds(),
		NoisyGroups:       q.NoisyGroups,
		ActivitySinceMS:   int64(a.Since),
		LastReceiveMS:     int64(a.LastReceiveAt),
		SentPerSecond:     perSecond(a.Rates.Sent, a.Rates.Over),
		ReceivedPerSecond: perSecond(a.Rates.Received, a.Rates.Over),
		DeletedPerSecond:  perSecond(a.Rates.Deleted, a.Rates.Over),
		GrowthPerSecond:   perSecond(a.Rates.Growth, a.Rates.Over),
		ProcessingSamples: a.Processing.Samples,
		ProcessingP50MS:   a.Processing.P50.Milliseconds(),
		ProcessingP99MS:   a.Processing.P99.Milliseconds(),
		LapsedLeases:      a.LapsedLeases,
		OutdatedDeletes:   a.OutdatedDeletes,
		OutdatedChanges:   a.OutdatedChanges,
	}
	if d, ok := q.TimeToDrain(); ok {
		f.DrainMS = new(d.Milliseconds())
	}
	return f
}

// perSecond returns a rate rounded to two decimals, which is precise enough to show one message per minute.
func perSecond(messages int64, over time.Duration) float64 {
	if over == 0 {
		return 0
	}
	return math.Round(float64(messages)/over.Seconds()*100) / 100
}

func newLockedGroups(groups []sqs.LockedGroup, now sqs.Time) []LockedGroup {
	return each(groups, func(g sqs.LockedGroup) LockedGroup {
		return LockedGroup{
			Name: g.Name, SinceMS: int64(g.Since), LockedMS: ageAt(now, g.Since).Milliseconds(),
			Receives: g.Receives, InFlight: g.InFlight, Waiting: g.Waiting,
		}
	})
}

func newNoisyGroup(g sqs.NoisyGroup) NoisyGroup { return NoisyGroup(g) }

// ageAt returns the time from since to now, or 0 if since is zero (unset).
func ageAt(now, since sqs.Time) time.Duration {
	if since == 0 {
		return 0
	}
	return max(0, now.Sub(since))
}
