package dedup

import (
	"slices"

	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/fields"
)

// Frozen is a point-in-time view of a Set. It may be read while the Set is being modified.
type Frozen struct {
	pages   []page
	skipped int
	count   int
}

// Freeze returns a view of the current IDs. It copies only the page headers, and shares the entries.
func (d *Set) Freeze() Frozen {
	return Frozen{pages: slices.Clone(d.pages), skipped: d.skipped, count: d.count}
}

// keyed pairs a deduplication key with its original message.
type keyed struct {
	key Key
	Original
}

// all yields the ids, oldest first.
func (z Frozen) all(yield func(keyed) bool) {
	from := z.skipped
	for _, p := range z.pages {
		for _, e := range p.entries[from:] {
			if !yield(keyed{e.key, p.original(&e)}) {
				return
			}
		}
		from = 0
	}
}

// Walk encodes the IDs in z, or decodes IDs into a new Set. Decoding rejects a time after now, and a sequence number
// above lastSequence.
func (z Frozen) Walk(f *fields.Walk, now clustertime.Time, lastSequence uint64) (read Set) {
	var last Original
	fields.Stream(f, z.count, z.all, func(k keyed) keyed {
		f.Fixed(k.key[:])
		f.Fixed(k.ID[:])
		k.At = fields.Rise(f, k.At, last.At, now)
		k.Sequence = fields.Rise(f, k.Sequence, last.Sequence, lastSequence)
		f.Check(k.Sequence != last.Sequence, "two deduplication ids of one message")
		last = k.Original
		return k
	}, func(k keyed) { read.Add(k.key, k.Original) })
	return read
}
