package wal

import "errors"

// A substituteIndex lets a snapshot be sent although the index of a segment cannot be read. It lists the
// bodies that are live in that snapshot, and is only in memory.
type substituteIndex []indexEntry

// indexEntry says where a body is in its segment. An offset of 0 marks a placeholder: a damaged frame
// without content, for a body that cannot be located.
type indexEntry struct {
	number uint64
	place
}

// placeholderSize is the size of a stored frame without content.
func (s *bodySegment) placeholderSize() int { return frameHeader + s.cipher.overhead() }

// substitutes are the substitute indexes of a snapshot.
type substitutes map[*bodySegment]substituteIndex

// add gives the segment a substitute index if its own may be unreadable.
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
		if !errors.Is(err, errCannotOpen) || len(index)%pageBodies == 0 { // a missing file costs one open for 64 bodies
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
