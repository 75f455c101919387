package wal

import (
	"fmt"
	"io"
	"slices"

	"holdfast.internal/failpoint"
)

// OpenGeneration prepares to replace all bodies with those of a snapshot. Nothing changes until commit is called. next
// is the next number to be appended, and must exceed every number in the snapshot.
//
// If r is the StateReader of a local snapshot backed by this store (see Snapshots.Open), the existing segments are
// adopted without copying, and r must stay open until commit. Any other r must be a stream from WriteLive. It is read
// in small reads, exactly to its end, and written to new segments that become durable with the next snapshot. Without
// commit, the next start removes them. An invalid stream is ErrCorrupt.
func (s *Segments) OpenGeneration(r io.Reader, next uint64) (commit func(), err error) {
	failpoint.Pass(failpoint.Restore)
	if own, ok := r.(*stateReader); ok && own.snapshot.store == s {
		return s.openOwn(own.snapshot.segments, next)
	}
	made, err := s.readBodies(r, next, nil)
	if err != nil {
		return nil, fmt.Errorf("read bodies: %w", err)
	}
	return func() {
		s.replace(made, next)
		s.drop(made)
	}, nil
}

func (s *Segments) openOwn(segments []*bodySegment, next uint64) (commit func(), err error) {
	if n := len(segments); n > 0 && segments[n-1].Limit > next {
		return nil, corrupt(segments[n-1].path, 0, "it contains body %d, but the state has only bodies below %d", segments[n-1].Limit-1, next)
	}
	return func() { s.replace(segments, next) }, nil
}

// replace makes segments the store's entire contents. The caller must hold references to them.
func (s *Segments) replace(segments []*bodySegment, next uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.replaced = append(s.replaced, s.list...)
	s.list = slices.Clone(segments)
	s.holdLocked(s.list)
	s.closed, s.unsaved = nil, 0
	s.repaired = repairs{}
	s.open = &openChunk{first: next, fixed: true}
	s.version++
}

// drop releases references to segments that have other holders, so no file is removed.
func (s *Segments) drop(held []*bodySegment) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range held {
		g.refs--
	}
}

// readBodies writes a body stream to new segments, and returns them with one reference each. A corrupt frame is passed
// to damaged, or is an error if damaged is nil.
func (s *Segments) readBodies(r io.Reader, next uint64, damaged func(*segmentRoll, uint64, []byte) error) ([]*bodySegment, error) {
	out := &segmentRoll{store: s}
	var body []byte
	reserve := func(_ uint64, size int) []byte {
		body = slices.Grow(body[:0], size)[:size]
		return body
	}
	take := bodyTaker{intact: out.add}
	if damaged != nil {
		take.damaged = func(number uint64, frame []byte) error { return damaged(out, number, frame) }
	}
	err := readStream(r, next, reserve, take)
	var made []*bodySegment
	if err == nil {
		made, err = out.end()
	}
	if err == nil && len(made) > 0 {
		err = s.options.files.syncDir(s.dir)
	}
	if err != nil {
		out.drop()
		return nil, err
	}
	return made, nil
}
