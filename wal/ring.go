package wal

import "github.com/hashicorp/raft"

// ringEntryCost is the memory, in bytes, charged for each raft.Log in addition to its data.
const ringEntryCost = 128

// ring is a size-limited buffer of the newest consecutive log entries, so that replication and apply do not read the
// disk. It retains the entries' slices without copying, because Raft never modifies an entry. It is not safe for
// concurrent use.
type ring struct {
	limit int        // maximum value of bytes
	bytes int        // sum of entryCost over the held entries
	slots []raft.Log // length is a power of two
	first uint64     // index of the oldest entry held
	count int
}

func newRing(limit int) *ring { return &ring{limit: limit, slots: make([]raft.Log, 64)} }

func (r *ring) slot(index uint64) *raft.Log { return &r.slots[index&uint64(len(r.slots)-1)] }

func entryCost(e *raft.Log) int { return ringEntryCost + len(e.Data) + len(e.Extensions) }

// push appends e and evicts the oldest entries until the ring is within its limit. An e that exceeds the limit is
// itself evicted.
func (r *ring) push(e *raft.Log) {
	if r.count > 0 && e.Index != r.first+uint64(r.count) {
		r.clear()
	}
	if r.count == 0 {
		r.first = e.Index
	}
	if r.count == len(r.slots) {
		r.grow()
	}
	*r.slot(e.Index) = *e
	r.count++
	r.bytes += entryCost(e)
	for r.bytes > r.limit && r.count > 0 {
		r.drop(r.first)
		r.first++
	}
}

func (r *ring) grow() {
	old := *r
	r.slots = make([]raft.Log, 2*len(old.slots))
	for i := range uint64(old.count) {
		*r.slot(old.first + i) = *old.slot(old.first + i)
	}
}

// drop frees the slot of the entry at index, which must be the oldest or the newest.
func (r *ring) drop(index uint64) {
	s := r.slot(index)
	r.bytes -= entryCost(s)
	r.count--
	*s = raft.Log{}
}

// get copies the entry at index to e, if the ring holds it.
func (r *ring) get(index uint64, e *raft.Log) bool {
	if index < r.first || index-r.first >= uint64(r.count) {
		return false
	}
	*e = *r.slot(index)
	return true
}

// truncate drops the entries after last.
func (r *ring) truncate(last uint64) {
	for r.count > 0 && r.first+uint64(r.count)-1 > last {
		r.drop(r.first + uint64(r.count) - 1)
	}
}

func (r *ring) clear() {
	clear(r.slots)
	r.bytes, r.count, r.first = 0, 0, 0
}
