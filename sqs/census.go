package sqs

import (
	"cmp"
	"slices"
)

// describedGroups is the maximum number of locked or noisy groups that a QueueDescription lists.
const describedGroups = 10

// QueueCensus holds the summary statistics of one queue.
type QueueCensus struct {
	Queue       QueueKey
	Incarnation uint64
	Damaged     bool
	// Visible, InFlight and Delayed exclude expired messages.
	Visible, InFlight, Delayed int
	// GroupsInFlight counts the groups of a FIFO queue that have a message in flight.
	GroupsInFlight int
	// OldestSentAt is when the oldest message entered the queue, by a send or a move, or 0 if there is none. In a
	// standard queue, messages received three or more times are excluded (SQS developer guide,
	// ApproximateAgeOfOldestMessage).
	OldestSentAt Time
	// NoisyGroups counts the groups of a standard queue that take more than their fair share. Quiet has the message
	// counts and the oldest arrival time without those groups.
	NoisyGroups int
	Quiet       QuietCensus
	Noisiest    NoisyGroup // noisy group with the most messages; zero if there is none
	// LockedGroups counts a FIFO queue's locked groups. In all group statistics, an expired message counts until a tick
	// drops it.
	LockedGroups int
	LongestLock  LockedGroup // group that has been locked longest; zero if there is none
	// ParkedMessages counts the messages in the ParkedGroups. They also count as Delayed unless they are in flight.
	ParkedGroups, ParkedMessages int
	LongestParked                ParkedGroup // group that has been parked longest; zero if there is none
	PausedUntil                  Time        // 0 if the queue is not paused now; may be PausedForever
	Poison                       PoisonCensus
	Activity                     Activity
	// DeadLetterTarget is the queue that the RedrivePolicy names, or zero if there is no such policy. Dangling means
	// that the named queue does not exist.
	DeadLetterTarget QueueKey
	Dangling         bool
	Counters
}

// EarliestSentAt is like OldestSentAt, but includes messages that were received three times.
func (c QueueCensus) EarliestSentAt() Time {
	return cmp.Or(min(c.OldestSentAt, c.Poison.OldestSentAt), c.OldestSentAt, c.Poison.OldestSentAt)
}

// QuietCensus holds the statistics of messages that belong to a quiet (not noisy) group or to no group.
type QuietCensus struct {
	Visible, InFlight, Delayed int
	OldestSentAt               Time
}

// Totals are the sums over all queues.
type Totals struct {
	Queues, Visible, InFlight, Delayed int
	Damaged                            int    // number of damaged queues
	Lost, Expired                      uint64 // messages lost or expired in queues that still exist
	DeletedWithQueues                  uint64 // messages that were in a queue when it was deleted
}

// Census returns the statistics of all queues, in key order. It is read-only.
func (s *State) Census(now Time) []QueueCensus {
	return s.ContinueCensus(make([]QueueCensus, 0, len(s.directory)), len(s.directory), now)
}

// ContinueCensus appends the statistics of up to limit more queues, starting after the last queue in census.
func (s *State) ContinueCensus(census []QueueCensus, limit int, now Time) []QueueCensus {
	var after QueueKey
	if len(census) > 0 {
		after = census[len(census)-1].Queue
	}
	for _, q := range s.queuesBehind(after, limit) {
		census = append(census, s.census(q, now))
	}
	return census
}

func (s *State) queuesBehind(after QueueKey, limit int) []*queue {
	rest := s.directory[s.place(after):]
	if len(rest) > 0 && rest[0].key == after {
		rest = rest[1:]
	}
	return rest[:min(limit, len(rest))]
}

func (s *State) census(q *queue, now Time) QueueCensus {
	n := q.counts(now)
	c := q.census(now, n)
	c.Queue, c.Incarnation, c.Damaged, c.Counters = q.key, q.incarnation, q.damaged, q.counters
	c.Visible, c.InFlight, c.Delayed = n.visible, n.inFlight, n.delayed
	c.DeadLetterTarget, c.Dangling = q.settings.redrive.Target, s.dangling(q)
	c.PausedUntil = q.settings.pauseEnd(now)
	c.Activity = q.activityAt(now)
	return c
}

func (q *standardQueue) census(now Time, n counts) QueueCensus {
	m, cutoff := &q.messages, q.cutoff(now)
	oldest := m.oldestArrival(cutoff)
	c := QueueCensus{OldestSentAt: oldest, NoisyGroups: m.noisyGroups(), Quiet: m.quietCensus(n, oldest, now, cutoff)}
	c.Poison = m.poison.census(&m.records, cutoff)
	if c.NoisyGroups > 0 {
		c.Noisiest = m.noisiest(1)[0]
	}
	return c
}

func (q *fifoQueue) census(now Time, _ counts) QueueCensus {
	f, cutoff := q.fifo, q.cutoff(now)
	c := QueueCensus{OldestSentAt: f.oldestArrival(cutoff), GroupsInFlight: f.groups.inFlight(now), LockedGroups: f.locks.count}
	c.Poison = f.poison.census(&f.records, cutoff)
	if head, ok := f.locks.first(); ok {
		c.LongestLock = f.lockedGroup(head, now)
	}
	if id, ok := f.nextParked(ParkedCursor{}); ok {
		c.ParkedGroups, c.ParkedMessages, c.LongestParked = f.parking.groups.count, f.parking.messages, f.parkedGroup(id)
	}
	return c
}

// QueueDescription holds the statistics, configuration and move tasks of one queue.
type QueueDescription struct {
	QueueCensus
	Attributes []Attribute // settable attributes that have a value, sorted by name
	Tags       []Tag       // sorted by key
	CreatedAt  Time
	ModifiedAt Time
	PurgedAt   Time       // 0 if never purged
	Sources    []QueueKey // queues whose RedrivePolicy names this queue, sorted

	Locked []LockedGroup // the ten groups that have been locked longest
	Noisy  []NoisyGroup  // the ten noisy groups with the most messages

	Tasks        []MoveTask // newest first
	LastSequence uint64     // sequence number of the most recently added message
}

// Describe returns the full description of a queue, or false if the queue does not exist. It is read-only.
func (s *State) Describe(key QueueKey, now Time) (QueueDescription, bool) {
	q := s.queues[key]
	if q == nil {
		return QueueDescription{}, false
	}
	d := QueueDescription{
		QueueCensus: s.census(q, now),
		Attributes:  q.settings.at(now).list(),
		Tags:        q.tags,
		CreatedAt:   q.createdAt,
		ModifiedAt:  q.modifiedAt,
		PurgedAt:    q.purgedAt,

		Tasks:        q.latestTasks(MaxListedTasks),
		LastSequence: q.lastSequence,
	}
	i, _ := slices.BinarySearchFunc(s.links, link{target: key}, link.compare)
	for ; i < len(s.links) && s.links[i].target == key; i++ {
		d.Sources = append(d.Sources, s.links[i].source)
	}
	q.describeGroups(&d, now)
	return d, true
}

func (q *standardQueue) describeGroups(d *QueueDescription, _ Time) {
	d.Noisy = q.messages.noisiest(describedGroups)
}

func (q *fifoQueue) describeGroups(d *QueueDescription, now Time) {
	d.Locked = q.fifo.longestLocks(now, describedGroups)
}

// Totals returns the sums over all queues. It is read-only.
func (s *State) Totals(now Time) Totals {
	t := Totals{Queues: len(s.directory), DeletedWithQueues: s.deletedWithQueues}
	for _, q := range s.directory {
		n := q.counts(now)
		t.Visible += n.visible
		t.InFlight += n.inFlight
		t.Delayed += n.delayed
		if q.damaged {
			t.Damaged++
		}
		t.Lost += q.counters.Lost
		t.Expired += q.counters.Expired
	}
	return t
}

// Messages counts the messages in all queues whose bodies must be kept, including expired messages that a tick has not
// dropped yet. It is read-only, and takes a few nanoseconds per queue regardless of the number of messages.
func (s *State) Messages() uint64 {
	n := 0
	for _, q := range s.directory {
		n += q.held()
	}
	return uint64(n)
}

func (q *standardQueue) held() int {
	return q.messages.ready + q.messages.delayed + int(q.messages.records.used)
}

func (q *fifoQueue) held() int { return int(q.fifo.records.used) }
