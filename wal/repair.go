package wal

import (
	"errors"
	"fmt"
	"iter"
	"slices"
)

// maxRepaired limits the bytes of repaired bodies that Repair keeps in memory until a snapshot writes them.
// PrepareRepair has its own limit, because it needs space for whole segments.
const maxRepaired = 64 << 20

// repairs holds good copies, fetched from other nodes, of bodies that are damaged on disk.
type repairs struct {
	bodies map[uint64][]byte
	bytes  int
}

// drop discards the copies that the finished round has written, and those of dead bodies. The caller holds Segments.mu.
func (r *repairs) drop(done *round) {
	for number, body := range r.bodies {
		_, in := done.store.find(number)
		_, seen := done.repaired[number]
		if in == nil || seen && slices.Contains(done.made, in) {
			r.bytes -= len(body)
			delete(r.bodies, number)
		}
	}
}

// add stores a good copy of a body. The caller holds Segments.mu.
func (r *repairs) add(number uint64, body []byte) {
	if r.bodies == nil {
		r.bodies = map[uint64][]byte{}
	}
	r.bytes += len(body) - len(r.bodies[number])
	r.bodies[number] = body
}

// Repair supplies a good copy of a body that is damaged on disk. Later pins return the copy, and the next snapshot
// rewrites the segment. body must be the bytes originally appended under number, and must never be modified. Repair
// returns an error if there is no such body or its size differs. kept is false if the copy was discarded because of
// maxRepaired.
func (s *Segments) Repair(number uint64, body []byte) (kept bool, err error) {
	s.mu.RLock()
	_, in := s.find(number)
	s.mu.RUnlock()
	if in == nil {
		return false, fmt.Errorf("repair body %d: %w", number, errNotStored)
	}
	if err := in.checkCopy(number, body); err != nil {
		return false, fmt.Errorf("repair body %d: %w", number, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, again := s.repaired.bodies[number]; again || s.repaired.bytes+len(body) > maxRepaired {
		return again, nil
	}
	s.repaired.add(number, body)
	in.unmergeable.Store(false) // this body may have been what blocked a merge
	return true, nil
}

// checkCopy returns an error if the index shows that body cannot be the one stored under number.
func (s *bodySegment) checkCopy(number uint64, body []byte) error {
	at, err := s.locate(number)
	if err != nil && !errors.Is(err, ErrCorrupt) {
		return err
	}
	// The size is unknown if the index is damaged, and for a placeholder.
	if size := at.size - s.placeholderSize(); size > 0 && size != len(body) {
		return fmt.Errorf("%w: %d bytes, want %d", ErrDamagedBody, len(body), size)
	}
	return nil
}

// PrepareRepair schedules damaged segments to be rewritten by the next snapshot, and reports whether that snapshot
// would reduce the damage. It handles about 64 MiB per call.
//
// live yields the bodies that the state refers to. Damaged ones are requested from fetch, and stay damaged if it has no
// copy. A segment is never replaced while the disk returns an I/O error for such a body, because a later read may
// succeed. The next snapshot then gives the segment a substituteIndex.
func (s *Segments) PrepareRepair(live iter.Seq2[uint64, uint64], fetch func(number uint64) ([]byte, error)) (helps bool) {
	damaged := s.holdDamaged()
	defer s.release(damaged)
	cursor, stop := newLiveCursor(live)
	defer stop()
	budget := s.options.limits.merge
	for _, g := range damaged {
		for more := true; more; {
			_, _, more = cursor.below(g.First)
		}
		p, err := gather(g, cursor)
		if err != nil || budget <= 0 { // gather fails if a snapshot has replaced the segments meanwhile
			break
		}
		switch copies, missing, replaceable := s.fetchDamaged(p, fetch); {
		case !replaceable:
			helps = helps || g.blocking.Load() && !g.substituted.Load()
		case len(copies) > 0 || missing == 0 || g.blocking.Load() || g.rewrite.Load():
			s.scheduleRewrite(g, copies)
			budget -= p.bytes
			helps = true
		}
	}
	return helps
}

// fetchDamaged reads the live bodies of a segment, and returns good copies of the damaged ones and the number that have
// no copy. replaceable is false if a body has no copy but may become readable later.
func (s *Segments) fetchDamaged(p span, fetch func(number uint64) ([]byte, error)) (copies map[uint64][]byte, missing int, replaceable bool) {
	p.segment.salvaged.retry()
	copies = map[uint64][]byte{}
	for number := range p.numbers {
		if s.stopped.Load() {
			return nil, 0, false
		}
		read, found := s.Pin(number)
		if !found {
			continue
		}
		_, damage := read()
		if damage == nil {
			continue
		}
		switch body, err := fetch(number); {
		case err == nil && p.segment.checkCopy(number, body) == nil:
			copies[number] = body
		case isPermanent(damage):
			missing++
		default:
			return nil, 0, false
		}
	}
	return copies, missing, true
}

func (s *Segments) scheduleRewrite(g *bodySegment, copies map[uint64][]byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for number, body := range copies {
		s.repaired.add(number, body)
	}
	g.unmergeable.Store(false)
	g.rewrite.Store(true)
}

// isRepaired reports whether the round has a repaired copy of any body in s.
func (r *round) isRepaired(s *bodySegment) bool {
	for number := range r.repaired {
		if number >= s.First && number < s.Limit {
			return true
		}
	}
	return false
}
