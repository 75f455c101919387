package wal

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
)

// segmentReader reads a segment's frames as part of a body stream. It takes numbers and sizes from the index rather
// than the frame headers, so a damaged frame affects only its own body and the rest of the stream stays readable.
type segmentReader struct {
	segment    *bodySegment
	substitute substituteIndex // nil: the segment's own index is used
	next       int             // position of the next frame in the index
	buffer     []byte
	unread     []byte // part of buffer that Read has not yet returned
}

// count returns the number of frames that the reader produces.
func (r *segmentReader) count() int {
	if r.substitute != nil {
		return len(r.substitute)
	}
	return int(r.segment.Count)
}

// size returns the total number of bytes that Read produces.
func (r *segmentReader) size() int64 {
	var stored int64
	if r.substitute == nil {
		stored = r.segment.data()
	}
	for _, e := range r.substitute {
		stored += int64(e.size)
	}
	return stored - int64(r.count())*int64(r.segment.cipher.overhead())
}

func (r *segmentReader) Read(p []byte) (int, error) {
	if len(r.unread) == 0 {
		if r.next == r.count() {
			return 0, io.EOF
		}
		if err := r.advance(); err != nil {
			return 0, fmt.Errorf("read segment: %w", err)
		}
	}
	n := copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}

func (r *segmentReader) advance() error {
	s := r.segment
	e, err := r.entry()
	if err != nil {
		return err
	}
	r.buffer = slices.Grow(r.buffer[:0], e.size)[:e.size]
	if e.offset > 0 {
		err = s.readAt(r.buffer, e.offset)
	}
	switch {
	case e.offset == 0 || errors.Is(err, ErrCorrupt):
		zeroFrame(e.number, r.buffer)
	case err != nil:
		return err
	default:
		if err := verifyFrame(r.buffer, e.number); err != nil {
			_ = s.noteDamage(damagedBody(s.path, e.number, e.offset, err))
		}
		binary.LittleEndian.PutUint64(r.buffer, e.number)
		binary.LittleEndian.PutUint32(r.buffer[atFrameLength:], uint32(e.size-frameHeader))
	}
	r.unread = s.cipher.toStream(e.number, r.buffer)
	r.next++
	return nil
}

// entry returns the number and location of the next frame.
func (r *segmentReader) entry() (indexEntry, error) {
	if r.substitute != nil {
		return r.substitute[r.next], nil
	}
	s, i, j := r.segment, r.next/pageBodies, r.next%pageBodies
	p, err := s.page(i)
	if err != nil {
		return indexEntry{}, err
	}
	return indexEntry{s.pages[i] + uint64(p.delta(j)), p.place(j)}, nil
}
