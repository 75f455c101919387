package sns

import (
	"encoding/binary"
	"iter"
	"slices"
	"sort"
)

// archived is the index entry of an archived message.
type archived struct {
	sequence uint64
	at       Time
	body     uint64 // body number of the stored record
	size     int    // accounted size of the publish, in bytes
}

// archivePageSize is the maximum number of messages in a page, and so bounds how many a search must decode.
const archivePageSize = 512

// archiveIndex lists messages with consecutive sequence numbers, in about five bytes each. Messages are appended at the
// end and removed from the front. The bytes of a page never change once written, so a frozen index can share them.
type archiveIndex struct {
	pages []archivePage // no page is empty
	first uint64        // sequence number of the oldest message, or of the next message if the index is empty
	count uint64
	bytes uint64 // total size of the messages
}

// archivePage encodes each message as three varints: the deltas of its time and body number, and its size.
type archivePage struct {
	before archived // base for the deltas of the first message
	last   archived
	bytes  uint64
	data   []byte
}

// end returns the sequence number that follows the newest message.
func (x *archiveIndex) end() uint64 { return x.first + x.count }

// add appends a message with the sequence number x.end(). Times and body numbers must not decrease.
func (x *archiveIndex) add(at Time, body uint64, size int) {
	m := archived{sequence: x.end(), at: at, body: body, size: size}
	if len(x.pages) == 0 || m.sequence%archivePageSize == 0 {
		before := archived{sequence: m.sequence - 1, at: at, body: body}
		x.pages = append(x.pages, archivePage{before: before, last: before})
	}
	p := &x.pages[len(x.pages)-1]
	p.data = binary.AppendUvarint(p.data, uint64(at-p.last.at))
	p.data = binary.AppendUvarint(p.data, body-p.last.body)
	p.data = binary.AppendUvarint(p.data, uint64(size))
	p.last = m
	p.bytes += uint64(size)
	x.bytes += uint64(size)
	x.count++
}

// pop removes and returns the first message of the page.
func (p *archivePage) pop() archived {
	var values [3]uint64
	for i := range values {
		v, n := binary.Uvarint(p.data)
		values[i], p.data = v, p.data[n:]
	}
	b := p.before
	p.before = archived{sequence: b.sequence + 1, at: b.at + Time(values[0]), body: b.body + values[1], size: int(values[2])}
	p.bytes -= values[2]
	return p.before
}

// from yields the messages starting at a sequence number.
func (x *archiveIndex) from(sequence uint64) iter.Seq[archived] {
	return x.search(func(m archived) bool { return m.sequence >= sequence })
}

// seek returns the sequence number of the first message published at or after t, or end.
func (x *archiveIndex) seek(t Time) uint64 {
	for m := range x.search(func(m archived) bool { return m.at >= t }) {
		return m.sequence
	}
	return x.end()
}

// search yields the messages for which reached is true. Once true, reached must be true for all later messages.
func (x *archiveIndex) search(reached func(archived) bool) iter.Seq[archived] {
	return func(yield func(archived) bool) {
		i := sort.Search(len(x.pages), func(i int) bool { return reached(x.pages[i].last) })
		for _, page := range x.pages[i:] { // page is a copy, so pop does not modify the index
			for len(page.data) > 0 {
				if m := page.pop(); reached(m) && !yield(m) {
					return
				}
			}
		}
	}
}

// dropBefore removes the messages before sequence, which must not exceed x.end().
func (x *archiveIndex) dropBefore(sequence uint64) {
	if sequence <= x.first {
		return
	}
	for len(x.pages) > 0 && x.pages[0].last.sequence < sequence {
		x.bytes -= x.pages[0].bytes
		x.pages[0] = archivePage{}
		x.pages = x.pages[1:]
	}
	for len(x.pages) > 0 && x.pages[0].before.sequence+1 < sequence {
		x.bytes -= uint64(x.pages[0].pop().size)
	}
	x.first, x.count = sequence, x.end()-sequence
}

// bodies yields the body numbers of all messages as ascending, disjoint ranges (first, count).
func (x *archiveIndex) bodies(yield func(first, count uint64) bool) {
	var first, count uint64
	for m := range x.from(x.first) {
		if m.body != first+count {
			if count > 0 && !yield(first, count) {
				return
			}
			first, count = m.body, 0
		}
		count++
	}
	if count > 0 {
		yield(first, count)
	}
}

// freeze returns a copy of the index that later changes do not affect.
func (x *archiveIndex) freeze() archiveIndex {
	frozen := *x
	frozen.pages = slices.Clone(x.pages)
	return frozen
}
