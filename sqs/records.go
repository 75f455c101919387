package sqs

import "slices"

const (
	recordPageBits = 8
	recordPageSize = 1 << recordPageBits // records per page (16 KiB)
)

// record is the state of one message. A standard queue creates it when the message is first received or moved, and a
// FIFO queue on send. It is 64 bytes without pointers, so pages are copied flat and the garbage collector skips them.
type record struct {
	sequence        uint64 // sequence number of the message in its queue; 0 marks a free slot
	body            uint64 // body number; in a free slot, the next free slot plus one
	sentAt          Time   // enqueue time, which determines ordering and retention
	movedAt         Time   // when the message was moved here from another queue; 0 if it was sent here
	visibleAt       Time   // visibility deadline, which may have passed; 0 if none is tracked
	firstReceivedAt Time   // 0 before the first receive in any queue
	received        uint32 // receives from this queue, excluding those that were undone (see uncounted)
	carried         uint32 // receives in other queues before the message was moved here
	group           uint32 // name ID of the MessageGroupId
	origin          uint32 // name ID of the message's origin
}

// hidden reports whether the record is indexed as in flight. Its visibility timeout may already have ended.
func (r *record) hidden() bool { return r.visibleAt != 0 }

// tired reports whether the message was received so often that a standard queue delivers it after all others.
func (r *record) tired() bool { return r.received >= tiredAfter }

// arrivedAt returns when the message was sent or moved to this queue.
func (r *record) arrivedAt() Time {
	if r.movedAt != 0 {
		return r.movedAt
	}
	return r.sentAt
}

// records stores records in pages. A record keeps its slot until it is removed. Pages that a Frozen refers to are
// copied on write, so a snapshot of a million records causes no pause.
type records struct {
	pages [][]record // each has capacity recordPageSize, except that a sole page may be smaller
	info  []pageInfo // one per page
	used  uint32
	free  uint32 // first free slot plus one
}

// pageInfo is the metadata of one page of records.
type pageInfo struct {
	uncounted *uncountedPage // nil unless a record in the page has uncounted receives
	frozen    bool           // a Frozen shares the page, so it must be copied before a write
}

// at returns a record for reading. The pointer is valid until the next call to edit.
func (r *records) at(slot uint32) *record {
	return &r.pages[slot>>recordPageBits][slot&(recordPageSize-1)]
}

func (r *records) byAge(slot uint32) rank {
	m := r.at(slot)
	return rank{at: m.sentAt, sequence: m.sequence}
}

// edit returns a record for writing. It may copy the page, which invalidates pointers returned earlier.
func (r *records) edit(slot uint32) *record {
	p := slot >> recordPageBits
	if r.info[p].frozen {
		r.pages[p] = append(make([]record, 0, cap(r.pages[p])), r.pages[p]...)
		r.info[p].frozen = false
	}
	return &r.pages[p][slot&(recordPageSize-1)]
}

// add stores a record and returns its slot.
func (r *records) add(m record) uint32 {
	r.used++
	if r.free == 0 {
		return r.grow(m)
	}
	slot := r.free - 1
	rec := r.edit(slot)
	r.free = uint32(rec.body)
	*rec = m
	return slot
}

// grow stores a record in a new slot at the end.
func (r *records) grow(m record) uint32 {
	last := len(r.pages) - 1
	if last < 0 || len(r.pages[last]) == recordPageSize {
		capacity := recordPageSize
		if last < 0 {
			capacity = 2 // most queues are small
		}
		r.pages = append(r.pages, make([]record, 0, capacity))
		r.info = append(r.info, pageInfo{})
		last++
	}
	// Appending is safe even if the page is frozen, because a Frozen's slice keeps its old length.
	r.pages[last] = append(r.pages[last], m)
	return uint32(last<<recordPageBits + len(r.pages[last]) - 1)
}

// remove frees a slot.
func (r *records) remove(slot uint32) {
	r.setUncounted(slot, uncounted{})
	r.used--
	if r.used == 0 {
		r.reset()
		return
	}
	*r.edit(slot) = record{body: uint64(r.free)}
	r.free = slot + 1
}

// reset frees all slots at once, after the last record is removed.
func (r *records) reset() {
	r.free = 0
	if len(r.pages) == 1 && !r.info[0].frozen && cap(r.pages[0]) <= keptCapacity {
		r.pages[0] = r.pages[0][:0]
		return
	}
	r.pages, r.info = nil, nil
}

// freeze marks all pages as copy-on-write and returns a view of them.
func (r *records) freeze() *frozenRecords {
	z := &frozenRecords{pages: slices.Clone(r.pages)}
	for p := range r.info {
		r.info[p].frozen = true
		if page := r.info[p].uncounted; page != nil {
			page.frozen = true
			z.uncounted = append(z.uncounted, frozenUncountedPage{r.pages[p], page})
		}
	}
	return z
}
