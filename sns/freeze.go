package sns

import (
	"iter"
	"slices"

	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/pure/dedup"
)

// Frozen is a State as it was at one moment. It may be used beside the State, by
// one goroutine at a time.
type Frozen struct {
	now        Time
	topics     []frozenTopic // by key
	unfinished []TopicKey    // in the order of State.unfinished
	sms        []smsAttributes

	lastDeletedJob uint64
}

// frozenTopic shares with its topic what does not change any more.
type frozenTopic struct {
	header
	tickAt        Time
	subscriptions sorted.List[*subscription]
	dedup         dedup.Frozen
	fanOuts       []fanOut
	jobs          *frozenJobs
	archive       *archive
}

// Freeze returns the state as it is now. It copies directories of pages, and marks
// the pages so that they are copied before they change; so it is no reading method,
// and must have the State for itself.
func (s *State) Freeze() *Frozen {
	f := &Frozen{now: s.now, topics: make([]frozenTopic, 0, s.all.Len()), sms: slices.Clone(s.sms), lastDeletedJob: s.lastDeletedJob}
	for t := range s.all.All {
		frozen := frozenTopic{
			header: t.header, tickAt: t.DueAt(), subscriptions: t.directory.Freeze(), dedup: t.dedup.Freeze(), jobs: t.jobs.freeze(),
			archive: t.freezeArchive(),
		}
		for _, o := range t.fanOuts {
			frozen.fanOuts = append(frozen.fanOuts, fanOut{
				record: o.record, body: o.body, size: o.size, cursor: o.cursor, last: o.last, forwarded: o.forwarded, matched: o.matched,
				fromTarget: o.fromTarget, urgent: o.urgent, waitsFor: o.waitsFor,
			})
		}
		f.topics = append(f.topics, frozen)
	}
	for _, t := range s.unfinished {
		f.unfinished = append(f.unfinished, t.key)
	}
	return f
}

// Bodies yields the ranges (first number, count) of the records of jobs, and of publishes
// that are not at all their subscriptions yet, ascending and apart
// from one another.
func (z *Frozen) Bodies() iter.Seq2[uint64, uint64] {
	var numbers []uint64
	for i := range z.topics {
		numbers = z.topics[i].jobs.appendBodies(numbers)
		for j := range z.topics[i].fanOuts {
			numbers = append(numbers, z.topics[i].fanOuts[j].body)
		}
	}
	slices.Sort(numbers)
	numbers = slices.Compact(numbers)
	return func(yield func(first, count uint64) bool) {
		for len(numbers) > 0 {
			n := 1
			for n < len(numbers) && numbers[n] == numbers[0]+uint64(n) {
				n++
			}
			if !yield(numbers[0], uint64(n)) {
				return
			}
			numbers = numbers[n:]
		}
	}
}
