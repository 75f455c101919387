package wal

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
)

// Scrub reads the newest snapshot and its segments from disk and verifies them. Damage reports the results. Scrub calls
// pause with the size of each read. It returns the first error from pause, or an error that prevented reading and does
// not indicate damage. It delays the removal of a file only while it reads that file.
func (s *Snapshots) Scrub(pause func(bytes int) error) error {
	s.mu.Lock()
	newest := s.newest
	s.mu.Unlock()
	if newest == nil {
		return nil
	}
	err := asDamage(filepath.Join(s.dir, newest.ID), s.scrubState(newest.snapshotMeta, pause))
	if err != nil && !errors.Is(err, ErrCorrupt) {
		return err
	}
	s.noteDamage(newest.ID, err)
	for _, g := range newest.segments {
		if err := s.options.Segments.scrub(g, pause); err != nil {
			return err
		}
	}
	return nil
}

// scrubState verifies the files in the directory of a snapshot.
func (s *Snapshots) scrubState(m snapshotMeta, pause func(bytes int) error) (err error) {
	dir := filepath.Join(s.dir, m.ID)
	for _, name := range []string{metaFile, manifestFile, stateFile} {
		dropFromCache(filepath.Join(dir, name))
	}
	name, _ := parseSnapshotName(m.ID)
	if _, err = readMeta(s.dir, name); errors.Is(err, ErrFormat) { // the format was valid when this process last read or wrote it
		return corrupt(filepath.Join(dir, metaFile), 0, "%v", errChecksum)
	}
	if err == nil && m.Manifest != "" {
		_, err = readManifest(dir, m.Manifest)
	}
	if err != nil {
		return err
	}
	f, err := os.Open(s.statePath(m.ID))
	if err != nil {
		return err
	}
	defer dropFromCache(f.Name())
	paced := io.TeeReader(f, writerFunc(func(p []byte) (int, error) { return len(p), pause(len(p)) }))
	return errors.Join(verifyOpenState(paced, f.Name(), m), f.Close())
}

// scrub verifies a segment, unless a snapshot has replaced it.
func (s *Segments) scrub(g *bodySegment, pause func(bytes int) error) error {
	s.mu.RLock()
	_, current := s.find(g.First)
	s.mu.RUnlock()
	if current != g {
		return nil
	}
	dropFromCache(g.path)
	defer dropFromCache(g.path)
	err := verifySegmentFile(s.dir, g.segmentFacts, s.cipher,
		func(_ uint64, size int) error { return pause(size) },
		func(_ uint64, err error) { _ = g.noteDamage(err) })
	// If the segment was removed meanwhile, the damage recorded here is never reported.
	if err = g.noteDamage(asDamage(g.path, err)); errors.Is(err, ErrCorrupt) {
		return nil
	}
	return err
}

// CheckIndexes reads every segment's index, so that Damage reports damaged index pages and placeholder bodies.
func (s *Segments) CheckIndexes() {
	s.mu.RLock()
	segments := slices.Clone(s.list)
	s.mu.RUnlock()
	for _, g := range segments {
		for i := range g.pages {
			p, err := g.page(i) // records any damage as a side effect
			if err != nil {
				break
			}
			for j := range g.pageLength(i) {
				if p.place(j).size == g.placeholderSize() {
					_, _ = g.body(g.pages[i] + uint64(p.delta(j))) // reading a placeholder records it as damage
				}
			}
		}
	}
}
