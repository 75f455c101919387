package sqs

import "time"

// Checkup holds the statistics and settings that are needed to diagnose problems with a queue.
type Checkup struct {
	QueueCensus
	ModifiedAt                   Time
	Delay, Retention, Visibility time.Duration
	MaxSize                      int
	MaxReceiveCount              int // 0 without a RedrivePolicy
	ParkAfterReceives            int // 0: not set
	MaxInFlight                  int // 0: no limit
	HasKMSKey                    bool
	Policy                       string
	LegacyPolicy                 bool                // see State.HasLegacyPolicy
	tags                         *[]Tag              // a pointer, so that Checkup stays comparable
	RedriveAllow                 *RedriveAllowPolicy // nil: none
	// NextExpiry is when the next message reaches the end of the retention period, or 0 if the queue is empty.
	NextExpiry Time
	// OldestUnparkedAt is OldestSentAt excluding parked groups. If more than 1,000 other groups start with a message
	// that was received or moved, it may be too recent, but never too old.
	OldestUnparkedAt Time
	// TaskFailure is why the latest move task failed, if it did.
	TaskFailure Code
	Moving      bool // an active move task has this queue as its source
}

// Tags returns the queue's tags. The caller must not modify them.
func (c *Checkup) Tags() []Tag {
	if c.tags == nil {
		return nil
	}
	return *c.tags
}

// TakesDeadLettersOf reports whether the RedrivePolicy of source may name this queue.
func (c *Checkup) TakesDeadLettersOf(source QueueKey) bool {
	return c.RedriveAllow == nil || c.RedriveAllow.admits(source)
}

// Checkups returns a Checkup for up to limit queues after the given key, in key order. It is read-only.
func (s *State) Checkups(after QueueKey, limit int, now Time, rules Rules) []*Checkup {
	queues := s.queuesBehind(after, limit)
	page := make([]*Checkup, len(queues))
	for i, q := range queues {
		page[i] = s.checkup(q, now, rules)
	}
	return page
}

func (s *State) checkup(q *queue, now Time, rules Rules) *Checkup {
	c := &Checkup{
		QueueCensus:       s.census(q, now),
		ModifiedAt:        q.modifiedAt,
		Delay:             time.Duration(q.settings.delay) * time.Second,
		Retention:         time.Duration(q.settings.retention) * time.Second,
		Visibility:        time.Duration(q.settings.visibility) * time.Second,
		MaxSize:           int(q.settings.maxSize),
		MaxReceiveCount:   q.settings.redrive.MaxReceiveCount,
		ParkAfterReceives: int(q.settings.parkAfter),
		MaxInFlight:       q.inFlightLimit(rules),
		HasKMSKey:         q.settings.kmsKey != "",
		Policy:            q.settings.policy,
		LegacyPolicy:      q.settings.legacyPolicy,
		RedriveAllow:      q.settings.allow,
	}
	if len(q.tags) > 0 {
		c.tags = new(q.tags)
	}
	if c.Visible+c.InFlight+c.Delayed > 0 {
		c.NextExpiry = max(now, q.oldest().Add(c.Retention)) // the oldest message may have expired without being dropped yet
	}
	if c.OldestUnparkedAt = c.OldestSentAt; c.ParkedGroups > 0 {
		p, _ := q.parkable()
		c.OldestUnparkedAt = p.fifo.oldestUnparked()
	}
	if t := q.task(); t != nil && t.status == TaskFailed {
		c.TaskFailure = t.failure
	} else if t != nil {
		c.Moving = t.status.active()
	}
	return c
}
