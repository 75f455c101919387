// Package dedup remembers the deduplication ids of FIFO queues and FIFO topics.
package dedup

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"math"
	"time"

	"holdfast.internal/pure/clustertime"
)

const (
	pageBits = 9
	pageSize = 1 << pageBits // entries in a full page, which takes 20 KiB
	// pageNumbers is the modulus of page numbers. A reference is a page number and an entry index packed into 32 bits.
	// The highest page number is unused, so that a reference plus one never overflows to zero.
	pageNumbers = 1<<(32-pageBits) - 1
)

// Key identifies a MessageDeduplicationId within its scope. It is the first half of a SHA-256 hash.
type Key [16]byte

// NewKey returns the key of a message. If id is empty, the hex form of the body's hash takes its place, so an explicit
// ID with that value gives the same key. The key also encodes whether deduplication is per message group, so IDs
// already recorded keep their scope when DeduplicationScope changes.
func NewKey(id string, hash *[sha256.Size]byte, group string, byGroup bool) Key {
	var room [3 + 2*128]byte // IDs and group names are at most 128 bytes each
	text := append(room[:0], 0)
	if byGroup {
		text[0] = 1
		text = append(binary.AppendUvarint(text, uint64(len(group))), group...)
	}
	if id != "" {
		text = append(text, id...)
	} else {
		text = hex.AppendEncode(text, hash[:])
	}
	sum := sha256.Sum256(text)
	return Key(sum[:len(Key{})])
}

// Set records the deduplication IDs of a queue or topic, each with the message that first used it. Entries are kept in
// a ring ordered by time, with a hash index for lookups. An entry is not affected by what later happens to its message.
type Set struct {
	pages   []page // the ring, oldest first
	number  uint32 // page number of pages[0]; numbers are consecutive, modulo pageNumbers
	skipped int    // number of entries already removed from the front of pages[0]
	count   int
	index   index
}

// page is a segment of the ring. Entries never change once appended, so a Frozen can share them.
type page struct {
	at       clustertime.Time // time of the first entry
	sequence uint64           // sequence number of the first entry
	entries  []entry
}

// entry records one accepted send. It takes 40 bytes and contains no pointers.
type entry struct {
	key      Key
	id       [16]byte
	at       uint32 // offset from page.at, in milliseconds
	sequence uint32 // offset from page.sequence
}

// Original describes the first message that was sent with a deduplication ID.
type Original struct {
	At       clustertime.Time
	ID       [16]byte
	Sequence uint64
}

func (p *page) original(e *entry) Original {
	return Original{At: p.at + clustertime.Time(e.at), ID: e.id, Sequence: p.sequence + uint64(e.sequence)}
}

// page returns the page and entry that ref refers to.
func (d *Set) page(ref uint32) (p *page, e *entry) {
	number := ref >> pageBits
	if number < d.number {
		number += pageNumbers
	}
	p = &d.pages[number-d.number]
	return p, &p.entries[ref&(pageSize-1)]
}

func (d *Set) keyOf(ref uint32) *Key {
	_, e := d.page(ref)
	return &e.key
}

// Find returns the original message for key, and reports whether it is still within the deduplication window.
func (d *Set) Find(key Key, now clustertime.Time, window time.Duration) (Original, bool) {
	ref, ok := d.index.find(key, d.keyOf)
	if !ok {
		return Original{}, false
	}
	o := (*page).original(d.page(ref))
	return o, now < o.At.WindowEnd(window)
}

// Add records o as the original message for key, replacing any earlier one.
func (d *Set) Add(key Key, o Original) {
	last := len(d.pages) - 1
	if last < 0 || !d.pages[last].takes(o) {
		capacity := pageSize
		if last < 0 {
			capacity = 1 // most queues are small
		}
		d.pages = append(d.pages, page{at: o.At, sequence: o.Sequence, entries: make([]entry, 0, capacity)})
		last++
	}
	p := &d.pages[last]
	p.entries = append(p.entries, entry{key: key, id: o.ID, at: uint32(o.At - p.at), sequence: uint32(o.Sequence - p.sequence)})
	d.count++
	number := (uint64(d.number) + uint64(last)) % pageNumbers
	d.index.set(key, uint32(number)<<pageBits+uint32(len(p.entries)-1), d.keyOf)
}

// takes reports whether o fits in the page: there must be a free entry, and o's time and sequence offsets must fit in
// 32 bits.
func (p *page) takes(o Original) bool {
	return len(p.entries) < pageSize && o.At-p.at <= math.MaxUint32 && o.Sequence-p.sequence <= math.MaxUint32
}

// Forget removes IDs whose window has ended, up to the limit most, and returns how many it removed.
func (d *Set) Forget(now clustertime.Time, window time.Duration, most int) (forgotten int) {
	for ; forgotten < most && d.count > 0; forgotten++ {
		p := &d.pages[0]
		e := &p.entries[d.skipped]
		if (p.at + clustertime.Time(e.at)).WindowEnd(window) > now {
			return forgotten
		}
		d.index.remove(e.key, d.number<<pageBits+uint32(d.skipped), d.keyOf)
		d.count--
		d.skipped++
		if d.skipped == len(p.entries) {
			d.shift()
		}
	}
	if d.count == 0 {
		*d = Set{}
	}
	return forgotten
}

// Len returns the number of IDs that Forget has not yet removed.
func (d *Set) Len() int { return d.count }

// shift drops the first page.
func (d *Set) shift() {
	d.pages[0] = page{}
	d.pages = d.pages[1:]
	d.number = (d.number + 1) % pageNumbers
	d.skipped = 0
}

// Due returns when a tick should next call Forget. That is now if expired IDs remain. Otherwise it is when the newest
// ID expires, because until then sends remove expired IDs as a side effect.
func (d *Set) Due(now clustertime.Time, window time.Duration) clustertime.Time {
	if d.count == 0 {
		return clustertime.Never
	}
	first, last := &d.pages[0], &d.pages[len(d.pages)-1]
	if (first.at + clustertime.Time(first.entries[d.skipped].at)).WindowEnd(window) <= now {
		return now
	}
	return (last.at + clustertime.Time(last.entries[len(last.entries)-1].at)).WindowEnd(window)
}
