package wal

import (
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
)

// round is the segment work of one snapshot. It writes the live bodies of the closed chunks, and of the segments that
// it merges, to new segments. Readers see no change until commit. Exactly one call of commit or abandon ends the round.
// See Segments for the whole mechanism.
type round struct {
	store   *Segments
	version uint64
	chunks  []*openChunk
	sources []*bodySegment // segment list when the round began
	next    []*bodySegment // segment list after commit
	made    []*bodySegment // segments in next that this round wrote
	held    []*bodySegment // references that the round releases when it ends
	budget  int64          // bytes that may still be merged
	// repaired holds good copies of damaged bodies. Their segments are rewritten.
	repaired map[uint64][]byte
	indexes  substitutes
	buffer   []byte
}

// WriteLive writes the live bodies. live yields ascending ranges (first, count) of bodies that were appended before the
// last CloseChunk.
//
// If w is a sink of the Snapshots that uses this store, the bodies go to segment files that belong to the snapshot.
// Once the sink is closed, they are read from those files, and dead bodies are freed. If the snapshot fails, nothing
// changes.
//
// Any other writer receives the live bodies as a stream, and nothing is freed.
func (s *Segments) WriteLive(w io.Writer, live iter.Seq2[uint64, uint64]) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	cursor, stop := newLiveCursor(live)
	defer stop()
	r := s.begin()
	k, own := w.(*sink)
	if !own || k.store.options.Segments != s {
		defer r.abandon()
		return r.stream(w, cursor)
	}
	if err := r.write(cursor); err != nil {
		r.abandon()
		return err
	}
	return k.attach(r)
}

// LimitMerges limits the bytes that later snapshots merge, because a merge needs disk space before it frees any.
func (s *Segments) LimitMerges(bytes int64) { s.mergeLimit.Store(&bytes) }

func (s *Segments) begin() *round {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := &round{
		store: s, version: s.version, budget: s.options.limits.merge,
		chunks: slices.Clone(s.closed), sources: slices.Clone(s.list), held: slices.Clone(s.list),
		repaired: maps.Clone(s.repaired.bodies), indexes: substitutes{},
	}
	if limit := s.mergeLimit.Load(); limit != nil {
		r.budget = min(r.budget, *limit)
	}
	s.holdLocked(r.held)
	r.held, s.replaced = append(r.held, s.replaced...), nil
	return r
}

// commit switches readers to the round's segments, unless a restore has replaced the bodies meanwhile. It is called
// once the snapshot that lists the segments is durable.
func (r *round) commit() {
	for g := range r.indexes {
		g.substituted.Store(true)
	}
	s := r.store
	var old []*bodySegment
	s.mu.Lock()
	if s.version == r.version {
		old, s.list = s.list, r.next
		s.holdLocked(s.list)
		s.closed = slices.Clone(s.closed[len(r.chunks):])
		for _, c := range r.chunks {
			s.unsaved -= c.bytes
		}
		s.version++
		s.repaired.drop(r)
	}
	s.mu.Unlock()
	s.release(old)
	s.release(r.held)
}

// abandon releases the round's references, which deletes the segments that it wrote.
func (r *round) abandon() { r.store.release(r.held) }

// A segment is sparse if fewer than one in sparseSegment of its bodies is live.
const sparseSegment = 4

// span describes the live bodies of one segment.
type span struct {
	segment  *bodySegment
	repaired bool        // the segment must be rewritten regardless of its size
	ranges   [][2]uint64 // live body numbers as (first, count) pairs
	count    uint64
	bytes    int64 // estimated size of the live bodies
}

// sparse reports whether few of the segment's bodies are live.
func (p *span) sparse() bool { return p.count*sparseSegment < p.segment.Count }

// numbers yields the live body numbers in ascending order.
func (p *span) numbers(yield func(uint64) bool) {
	for _, live := range p.ranges {
		for number := live[0]; number < live[0]+live[1]; number++ {
			if !yield(number) {
				return
			}
		}
	}
}

// write drops, merges or keeps each existing segment, and then writes the closed chunks to new segments.
func (r *round) write(live *liveCursor) error {
	var run []span // adjacent segments to be merged
	for _, source := range r.sources {
		p, err := gather(source, live)
		if err != nil {
			return err
		}
		if err := r.indexes.add(p); err != nil {
			return err
		}
		p.repaired = r.isRepaired(source) || source.rewrite.Load()
		switch {
		case p.count == 0: // no live bodies, so the segment is dropped
		case r.merges(&p):
			r.budget -= p.bytes
			run = append(run, p)
		default:
			if err := r.endRun(run); err != nil {
				return err
			}
			run = nil
			r.next = append(r.next, source)
		}
	}
	if err := r.writeChunks(run, live); err != nil || len(r.made) == 0 {
		return err
	}
	return r.store.options.files.syncDir(r.store.dir)
}

func (r *round) merges(p *span) bool {
	worth := p.bytes < r.store.options.limits.small || p.sparse()
	return (worth && p.bytes <= r.budget || p.repaired) && !p.segment.unmergeable.Load()
}

// gather consumes from live the numbers that fall within source, and returns them as a span.
func gather(source *bodySegment, live *liveCursor) (span, error) {
	p := span{segment: source}
	for {
		first, count, ok := live.below(source.Limit)
		if !ok {
			break
		}
		if first < source.First {
			return p, fmt.Errorf("write body %d: %w", first, errNotStored)
		}
		p.ranges = append(p.ranges, [2]uint64{first, count})
		p.count += count
	}
	if live.err != nil {
		return p, live.err
	}
	if p.count > source.Count {
		return p, fmt.Errorf("write bodies %d to %d: %w", source.First, source.Limit-1, errNotStored)
	}
	p.bytes = int64(float64(source.data()) * float64(p.count) / float64(source.Count))
	return p, nil
}

// endRun merges a run of adjacent segments. A single segment is kept unless it is sparse or repaired.
func (r *round) endRun(run []span) error {
	if len(run) == 1 && !run[0].sparse() && !run[0].repaired {
		r.budget += run[0].bytes
		r.keep(run)
		return nil
	}
	out, err := r.merge(run)
	if err != nil {
		return err
	}
	return r.take(out)
}

func (r *round) keep(run []span) {
	for _, p := range run {
		r.next = append(r.next, p.segment)
	}
}

// take finishes out and adds its segments to the round.
func (r *round) take(out *segmentRoll) error {
	made, err := out.end()
	if err != nil {
		out.drop()
		return err
	}
	r.made = append(r.made, made...)
	r.next = append(r.next, made...)
	r.held = append(r.held, made...)
	return nil
}

// merge copies the live bodies of adjacent segments into new segments. If any body cannot be located or read, the whole
// run is kept unchanged.
func (r *round) merge(run []span) (*segmentRoll, error) {
	out := &segmentRoll{store: r.store}
	for _, p := range run {
		err := r.eachFrame(p, out.addFrame)
		if err == nil {
			continue
		}
		out.drop()
		if !errors.Is(err, ErrCorrupt) {
			return nil, err
		}
		p.segment.unmergeable.Store(true)
		r.store.options.Logger.Error("segment cannot be merged", "err", err)
		r.keep(run)
		return &segmentRoll{store: r.store}, nil
	}
	return out, nil
}

// eachFrame calls visit with the unverified frame of each live body in p. The frame's buffer is reused between calls.
func (r *round) eachFrame(p span, visit func(number uint64, frame []byte) error) error {
	for number := range p.numbers {
		if err := r.readFrame(p.segment, number); err != nil {
			return fmt.Errorf("write body %d: %w", number, err)
		}
		if err := visit(number, r.buffer); err != nil {
			return err
		}
	}
	return nil
}

// readFrame puts a body's frame in r.buffer. It prefers a repaired copy, and uses a placeholder for a body that is
// permanently lost from a segment marked for rewrite.
func (r *round) readFrame(s *bodySegment, number uint64) error {
	if body, ok := r.repaired[number]; ok {
		r.buffer = r.store.cipher.frame(r.buffer, number, body)
		return nil
	}
	at, err := s.locate(number)
	if err == nil {
		r.buffer, err = s.frame(at, r.buffer)
	}
	if isPermanent(err) && s.rewrite.Load() {
		r.buffer, err = zeroFrame(number, make([]byte, s.placeholderSize())), nil
	}
	return err
}

// writeChunks merges the last run of segments, and appends the live bodies of the closed chunks to the same output.
func (r *round) writeChunks(run []span, live *liveCursor) error {
	if _, more := live.peek(); !more {
		if live.err != nil {
			return live.err
		}
		return r.endRun(run)
	}
	out, err := r.merge(run)
	if err != nil {
		return err
	}
	for _, c := range r.chunks {
		if err := eachLive(c, live, out.add); err != nil {
			out.drop()
			return err
		}
	}
	if err := live.end(); err != nil {
		out.drop()
		return err
	}
	return r.take(out)
}

// stream writes the live bodies to w.
func (r *round) stream(w io.Writer, live *liveCursor) error {
	out := newStreamWriter(w)
	for _, source := range r.sources {
		p, err := gather(source, live)
		if err != nil {
			return err
		}
		err = r.eachFrame(p, func(number uint64, frame []byte) error {
			body, err := r.store.cipher.body(number, frame)
			if err != nil {
				return fmt.Errorf("write body %d: %w: %w", number, ErrDamagedBody, err)
			}
			return out.write(number, body)
		})
		if err != nil {
			return err
		}
	}
	for _, c := range r.chunks {
		if err := eachLive(c, live, out.write); err != nil {
			return err
		}
	}
	if err := live.end(); err != nil {
		return err
	}
	return out.end()
}

func (r *round) segments() []*bodySegment { return r.next }

func (r *round) substitutes() substitutes { return r.indexes }
