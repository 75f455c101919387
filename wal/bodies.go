package wal

import (
	"fmt"
	"slices"
	"sort"
	"sync"
)

// Bodies is the in-memory store of message bodies. Bodies are keyed by number; numbers increase by one for the life of
// a cluster and are never reused. A snapshot contains every live body. A node with a disk uses Segments instead.
//
// Bodies are grouped in chunks of consecutive numbers. The open chunk references appended bodies without copying them,
// so a short body keeps its whole log entry in memory. CloseChunk closes that chunk. WriteLive then copies the live
// bodies of closed chunks into packed chunks, and frees the rest.
//
// It is safe for concurrent use. Only one WriteLive runs at a time.
type Bodies struct {
	writing sync.Mutex // serialises WriteLive; taken before mu

	mu         sync.RWMutex
	closed     []chunk // ascending, without overlap
	open       *openChunk
	generation uint64 // incremented when OpenGeneration's commit replaces all bodies
	unsaved    int64  // bytes in closed chunks that no WriteLive has written
}

// chunk is an immutable set of bodies whose numbers lie in one range.
type chunk interface {
	// span returns the range of body numbers, [first, limit).
	span() (first, limit uint64)
	// find returns the body with a number in the span, or false if that body was freed.
	find(number uint64) ([]byte, bool)
	// size returns the total size of the chunk's bodies in bytes.
	size() int64
}

// NewBodies returns an empty store. The first appended body may have any number.
func NewBodies() *Bodies { return &Bodies{open: &openChunk{}} }

// openChunk holds consecutively numbered bodies without copying them. It is append-only, and immutable once closed.
type openChunk struct {
	first   uint64
	records [][]byte
	bytes   int64
	fixed   bool // first has been set, even if records is still empty
}

func (c *openChunk) span() (first, limit uint64) { return c.first, c.first + uint64(len(c.records)) }

func (c *openChunk) size() int64 { return c.bytes }

func (c *openChunk) find(number uint64) ([]byte, bool) {
	return c.records[number-c.first], true
}

// add appends a body. It panics unless number is the next in sequence.
func (c *openChunk) add(number uint64, record []byte) {
	if !c.fixed {
		c.first, c.fixed = number, true
	}
	if _, limit := c.span(); number != limit {
		panic(fmt.Sprintf("wal: body %d is appended, number %d is next", number, limit))
	}
	c.records = append(c.records, record)
	c.bytes += int64(len(record))
}

// packedChunk holds the live bodies of a number range in one contiguous allocation.
type packedChunk struct {
	first, limit uint64
	offsets      []uint32 // each body's number minus first; ascending
	ends         []uint32 // where each body ends in slab
	slab         []byte
}

func (c *packedChunk) span() (first, limit uint64) { return c.first, c.limit }

func (c *packedChunk) size() int64 { return int64(len(c.slab)) }

func (c *packedChunk) find(number uint64) ([]byte, bool) {
	i, found := slices.BinarySearch(c.offsets, uint32(number-c.first))
	if !found {
		return nil, false
	}
	return c.at(i), true
}

// at returns the i-th body, with its capacity limited so that an append cannot overwrite the next body.
func (c *packedChunk) at(i int) []byte {
	var start uint32
	if i > 0 {
		start = c.ends[i-1]
	}
	return c.slab[start:c.ends[i]:c.ends[i]]
}

// Append stores record under number, which must be one more than in the previous call. The record is not copied and
// must never be modified.
func (b *Bodies) Append(number uint64, record []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.open.add(number, record)
}

// Pin returns a function that returns the body with that number, or false if there is no such body. The function may be
// called at any time and from any goroutine, even after the body is freed. In this in-memory store it never fails.
func (b *Bodies) Pin(number uint64) (func() ([]byte, error), bool) {
	b.mu.RLock()
	record, found := b.find(number)
	b.mu.RUnlock()
	if !found {
		return nil, false
	}
	return func() ([]byte, error) { return record, nil }, true
}

// find looks a body up. The caller holds mu.
func (b *Bodies) find(number uint64) ([]byte, bool) {
	if first, limit := b.open.span(); number >= first && number < limit {
		return b.open.find(number)
	}
	return findIn(b.closed, number)
}

func findIn(chunks []chunk, number uint64) ([]byte, bool) {
	i := sort.Search(len(chunks), func(i int) bool {
		_, limit := chunks[i].span()
		return limit > number
	})
	if i == len(chunks) {
		return nil, false
	}
	if first, _ := chunks[i].span(); number < first {
		return nil, false
	}
	return chunks[i].find(number)
}

// CloseChunk marks the point of a snapshot. The next WriteLive must be given every body number that is live at this
// point. At most one snapshot may be between its CloseChunk and its WriteLive, which Raft guarantees. An abandoned
// snapshot needs no WriteLive.
func (b *Bodies) CloseChunk() {
	b.mu.Lock()
	defer b.mu.Unlock()
	c := b.open
	if len(c.records) == 0 {
		return
	}
	_, limit := c.span()
	b.closed = append(b.closed, c)
	b.unsaved += c.bytes
	b.open = &openChunk{first: limit, fixed: true}
}

// Pending returns the total size of the bodies, live or dead, that no WriteLive has processed yet.
func (b *Bodies) Pending() int64 {
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.open.bytes + b.unsaved
}
