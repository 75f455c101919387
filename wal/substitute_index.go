package wal

import "errors"

// A substituteIndex lets a snapshot be sent although the index of a segment cannot be read. It lists the
// bodies that are live in that snapshot, and is only in memory.
type substituteIndex []indexEntry

// indexEntry locates a body in its segment. An offset of 0 marks a placeholder: an empty, damaged frame that is sent
// for a body that cannot be located.
type indexEntry struct {
	number uint64
	place
}

// placeholderSize returns the stored size of a frame with an empty body.
func (s *bodySegment) placeholderSize() int { return frameHeader + s.cipher.overhead() }

// substitutes holds a snapshot's substitute indexes, by segment.
type substitutes map[*bodySegment]substituteIndex

// add builds a substitute index for p's segment if the segment's own index may be unreadable.
func (all substitutes) add(p span) error {
	s := p.segment
	if !s.blocking.Load() || p.count == 0 {
		return nil
	}
	s.salvaged.retry()
	index := make(substituteIndex, 0, p.count)
	var err error
	for number := range p.numbers {
		var at place
		if !errors.Is(err, errCannotOpen) || len(index)%pageBodies == 0 { // retry a failed open only once per 64 bodies
			at, err = s.locate(number)
		}
		if errors.Is(err, ErrCorrupt) {
			at = place{size: s.placeholderSize()}
		} else if err != nil {
			return err
		}
		index = append(index, indexEntry{number, at})
	}
	all[s] = index
	return nil
}
