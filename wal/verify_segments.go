package wal

import (
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
)

// maxDamagedBodies is the number of damaged bodies per segment that are reported individually.
const maxDamagedBodies = 10

// verifySegments verifies every body in a snapshot's segments, and checks that all live bodies are present.
func (r *Report) verifySegments(dir, snapshot string, facts []segmentFacts, live iter.Seq2[uint64, uint64], cipher bodyCipher) error {
	named := map[uint64]bool{}
	wanted := newWantedBodies(live)
	defer wanted.stop()
	whole := true // all segments could be read
	for _, f := range facts {
		named[f.Serial] = true
		r.Segments.Segments++
		r.Segments.Bodies += f.Count
		r.Segments.Bytes += f.Size
		err := r.verifySegment(dir, f, wanted, cipher)
		if err != nil && !exists(snapshot) {
			r.note("%s: segments not verified because a newer snapshot replaced it during the check", snapshot)
			return nil
		}
		whole = whole && err == nil
		if err := r.problem(err); err != nil {
			return err
		}
	}
	if wanted.end(); wanted.missing > 0 && whole {
		r.Segments.Missing = wanted.missing
		r.Problems = append(r.Problems, fmt.Sprintf("%s: body %d and %d others that the state refers to are missing from the segments; %s",
			snapshot, wanted.example, wanted.missing-1, advice))
	}
	if !exists(dir) {
		return nil
	}
	files, err := segmentFiles(dir)
	if err != nil {
		return err
	}
	for serial, name := range files {
		if !named[serial] {
			r.note("%s: no snapshot refers to it; the next start removes it", filepath.Join(dir, name))
		}
	}
	return nil
}

func (r *Report) verifySegment(dir string, f segmentFacts, wanted *wantedBodies, cipher bodyCipher) error {
	var damaged uint64
	before := len(r.Problems)
	found := func(number uint64, _ int) error {
		wanted.found(number)
		return nil
	}
	err := verifySegmentFile(dir, f, cipher, found, func(_ uint64, err error) {
		if damaged++; damaged <= maxDamagedBodies {
			r.Problems = append(r.Problems, err.Error())
		}
	})
	if damaged > maxDamagedBodies {
		r.Problems = append(r.Problems, fmt.Sprintf("%s: %d damaged bodies in total", filepath.Join(dir, f.name()), damaged))
	}
	r.ofBodies = append(r.ofBodies, r.Problems[before:]...)
	r.Segments.Damaged += damaged
	return err
}

// verifySegmentFile runs bodySegment.verify on a newly opened file, bypassing shared descriptors and caches.
func verifySegmentFile(dir string, f segmentFacts, cipher bodyCipher, found func(uint64, int) error, damaged func(uint64, error)) error {
	s, err := openSegment(dir, f)
	if err != nil {
		return err
	}
	s.files, s.index, s.cipher = &fileCache{}, &pageCache{}, cipher
	return errors.Join(s.verify(found, damaged), s.files.close())
}

// noBodies is the empty sequence of live body ranges.
func noBodies(func(first, count uint64) bool) {}

// decode returns the live bodies of a snapshot, as decoded by o.Decode. A decoding error is added to r.Problems.
func (r *Report) decode(path, id string, o VerifyOptions) iter.Seq2[uint64, uint64] {
	f, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		r.note("%s: not decoded because a newer snapshot replaced it during the check", path)
		return noBodies
	}
	live := noBodies
	if err == nil {
		live, err = o.Decode(struct{ io.Reader }{decryptState(f, id, o.Key)})
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		r.Problems = append(r.Problems, fmt.Sprintf("%s: %v; %s", path, err, advice))
		return noBodies
	}
	return live
}

// wantedBodies finds missing bodies by comparing two ascending sequences: the numbers that a state refers to, and the
// numbers found in segments.
type wantedBodies struct {
	next    func() (first, count uint64, ok bool)
	stop    func()
	first   uint64 // next wanted number in the current range
	count   uint64 // numbers left in the current range; 0 once all ranges are consumed
	missing uint64
	example uint64 // number of one missing body, for the report
}

func newWantedBodies(live iter.Seq2[uint64, uint64]) *wantedBodies {
	w := &wantedBodies{}
	w.next, w.stop = iter.Pull2(live)
	w.advance()
	return w
}

func (w *wantedBodies) advance() { w.first, w.count, _ = w.next() }

// found records that the body with this number exists, and counts any skipped wanted numbers as missing.
func (w *wantedBodies) found(number uint64) {
	for w.count > 0 && w.first+w.count <= number {
		w.miss(w.count)
		w.advance()
	}
	if w.count == 0 || w.first > number {
		return
	}
	w.miss(number - w.first)
	w.first, w.count = number+1, w.first+w.count-number-1
	if w.count == 0 {
		w.advance()
	}
}

// end counts all remaining wanted numbers as missing.
func (w *wantedBodies) end() {
	for w.count > 0 {
		w.miss(w.count)
		w.advance()
	}
}

func (w *wantedBodies) miss(count uint64) {
	if count > 0 {
		w.example = w.first
		w.missing += count
	}
}
