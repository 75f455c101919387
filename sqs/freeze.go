package sqs

import (
	"cmp"
	"slices"

	"holdfast.internal/pure/dedup"
)

// Frozen is a point-in-time view of a State. One goroutine at a time may use it while the State keeps changing.
type Frozen struct {
	now             Time
	lastIncarnation uint64
	queues          []frozenQueue // sorted by key
	reserved        []reservation
	recent          frozenSends

	deletedWithQueues uint64
}

// frozenQueue is a point-in-time view of one queue. It shares copy-on-write pages and chunks with the live queue.
type frozenQueue struct {
	header
	tickAt  Time // time of the queue's next scheduled tick
	tasks   moveTasks
	records *frozenRecords
	groups  []nameEntry[string]
	origins []nameEntry[origin]
	encode  func(*queueWalk) // writes the messages in the format of the queue's type

	// groupOrder is computed by the first Encode and cached. A snapshot is encoded twice, and sorting many groups takes
	// longer than writing their messages.
	groupOrder numbering[string]

	// Standard queues only.
	lists   []list
	tenants []frozenTenant // one per group, indexed by group ID minus one
	spent   uint64         // the queue's processing time, decayed to the time of the freeze

	// FIFO queues only.
	dedup    dedup.Frozen
	attempts []*attempt     // oldest first
	parked   []frozenParked // in the order of parking.groups
}

// Freeze returns a view of the current state. It copies little, and instead marks list chunks and record pages as
// copy-on-write. Because that modifies the State, the caller needs exclusive access.
func (s *State) Freeze() *Frozen {
	f := &Frozen{
		now:             s.now,
		lastIncarnation: s.lastIncarnation,
		queues:          make([]frozenQueue, len(s.directory)),
		reserved:        slices.Clone(s.reserved),
		recent:          s.recent.freeze(),

		deletedWithQueues: s.deletedWithQueues,
	}
	for i, q := range s.directory {
		z := &f.queues[i]
		*z = q.freeze(s.now)
		z.header, z.tickAt, z.tasks = q.header, q.DueAt(), q.freezeTasks()
		z.activity = q.activity.clone()
	}
	return f
}

// frozenRecords holds the records of a frozenQueue. A nil pointer means that there are none.
type frozenRecords struct {
	pages     [][]record
	uncounted []frozenUncountedPage
	ordered   []numbered // sorted by sequence number; computed on first use
}

// numbered is a record with a copy of its sort key. Sorting millions of records would take ten times as long if each
// comparison had to follow the pointer.
type numbered struct {
	sequence uint64
	*record
}

// sorted returns the records by sequence number. It ignores the queue's indexes, which may be wrong in a damaged queue.
func (z *frozenRecords) sorted() []numbered {
	if z == nil {
		return nil
	}
	if z.ordered != nil {
		return z.ordered
	}
	n := 0
	for _, p := range z.pages {
		n += len(p)
	}
	records := make([]numbered, 0, n)
	for _, p := range z.pages {
		for i := range p {
			if p[i].sequence != 0 {
				records = append(records, numbered{p[i].sequence, &p[i]})
			}
		}
	}
	slices.SortFunc(records, func(a, b numbered) int { return cmp.Compare(a.sequence, b.sequence) })
	z.ordered = records
	return records
}
