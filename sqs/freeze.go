package sqs

import (
	"cmp"
	"slices"

	"holdfast.internal/pure/dedup"
)

// Frozen is a State as it was at one moment. It may be used beside the State,
// by one goroutine at a time.
type Frozen struct {
	now             Time
	lastIncarnation uint64
	queues          []frozenQueue // by key
	reserved        []reservation
	recent          frozenSends

	deletedWithQueues uint64
}

// frozenQueue shares with its queue what does not change any more.
type frozenQueue struct {
	header
	tickAt  Time // as noted in the schedule
	tasks   moveTasks
	records *frozenRecords
	groups  []nameEntry[string]
	origins []nameEntry[origin]
	encode  func(*queueWalk) // writes the messages, as the type of the queue has them

	// groupOrder is made by the first Encode and kept: a snapshot is encoded twice, and to
	// sort many groups takes longer than to write their messages.
	groupOrder numbering[string]

	// Of a standard queue:
	lists   []list
	tenants []frozenTenant // of each group
	spent   uint64         // processing time, as it counts now

	// Of a FIFO queue:
	dedup    dedup.Frozen
	attempts []*attempt     // oldest first
	parked   []frozenParked // in the order of parking.groups
}

// Freeze returns the state as it is now. It copies little, and marks chunks of
// lists and pages of records so that they are copied before they change; so it is
// no reading method, and must have the State for itself.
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

// frozenRecords are the records of a frozenQueue; nil stands for none.
type frozenRecords struct {
	pages     [][]record
	uncounted []frozenUncountedPage
	ordered   []numbered // by sequence number; nil until they are needed
}

// numbered is a record, and beside it what it is sorted by: to look into millions
// of records for each comparison would take ten times as long.
type numbered struct {
	sequence uint64
	*record
}

// sorted returns the records by sequence number. It does not rely on any order
// that the queue keeps: those of a damaged queue may be wrong.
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
