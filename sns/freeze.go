package sns

import (
	"iter"
	"slices"

	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/pure/dedup"
)

// Frozen is a point-in-time copy of a State. One goroutine at a time may use it, concurrently with the State.
type Frozen struct {
	now        Time
	topics     []frozenTopic // sorted by key
	unfinished []TopicKey    // in the order of State.unfinished
	sms        []smsAttributes

	lastDeletedJob uint64
}

// frozenTopic is a point-in-time copy of a topic. It shares immutable data with the live topic.
type frozenTopic struct {
	header
	tickAt        Time
	subscriptions sorted.List[*subscription]
	dedup         dedup.Frozen
	fanOuts       []fanOut
	jobs          *frozenJobs
	archive       *archive
}

// Freeze returns a point-in-time copy of the state. It copies the page directories and marks the pages copy-on-write.
// Because of that marking it is not read-only, and needs exclusive access to the State.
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

// Bodies yields the body numbers of pending deliveries and unfinished fan-outs as ascending, disjoint ranges (first,
// count).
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
