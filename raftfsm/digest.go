package raftfsm

import (
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"

	"holdfast.internal/pure/fields"
	"holdfast.internal/sqs"
)

// IndexedDigest is the running digest after all entries up to an index.
type IndexedDigest struct {
	Index uint64
	Sum   uint64 // xxhash64
}

const (
	digestInterval = 4_096 // log entries between two retained digests
	digestsKept    = 16
)

// runningDigest is a hash chain over the index, time and outcomes of every command entry: sum = xxhash64(previous sum
// · index · time · outcomes).
type runningDigest struct {
	sum  uint64
	kept []IndexedDigest // digests at multiples of digestInterval, oldest first
}

// begin starts an entry's hash input in buf, with the previous sum, the index and the time.
func (d *runningDigest) begin(buf []byte, index uint64, t sqs.Time) fields.Walk {
	out := fields.Walk{Data: binary.BigEndian.AppendUint64(buf, d.sum)}
	out.U64(index)
	fields.Time(&out, t)
	return out
}

// finish hashes everything written since begin, and makes that the new sum.
func (d *runningDigest) finish(out *fields.Walk) { d.sum = xxhash.Sum64(out.Data) }

// pass retains the current digest for each multiple of digestInterval strictly between the indexes before and next.
// Raft uses such indexes for entries that never reach the FSM.
func (d *runningDigest) pass(before, next uint64) {
	first := (before/digestInterval + 1) * digestInterval
	if next > digestInterval*digestsKept {
		first = max(first, (next/digestInterval-digestsKept)*digestInterval)
	}
	for i := first; i < next; i += digestInterval {
		d.keep(i)
	}
}

// reach retains the digest if index, the entry just applied, is a multiple of digestInterval.
func (d *runningDigest) reach(index uint64) {
	if index%digestInterval == 0 {
		d.keep(index)
	}
}

func (d *runningDigest) keep(index uint64) {
	if len(d.kept) == digestsKept {
		d.kept = slices.Delete(d.kept, 0, 1)
	}
	d.kept = append(d.kept, IndexedDigest{index, d.sum})
}

func (d *runningDigest) list() []IndexedDigest { return slices.Clone(d.kept) }

func runningDigestFields(f *fields.Walk, d runningDigest) runningDigest {
	d.sum = f.U64(d.sum)
	d.kept = fields.List(f, d.kept, digestsKept, func(f *fields.Walk, k IndexedDigest) IndexedDigest {
		k.Index = f.U64(k.Index)
		k.Sum = f.U64(k.Sum)
		return k
	})
	return d
}
