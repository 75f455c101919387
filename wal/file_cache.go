package wal

import (
	"errors"
	"os"
	"slices"
	"sync"
)

// maxOpenSegments limits the segment files open for reading, not counting removed segments that are still pinned.
const maxOpenSegments = 200

// fileCache keeps segment files open for reading.
type fileCache struct {
	mu     sync.Mutex
	opened []*bodySegment // oldest first
	closed bool
}

// openFile is an open segment file with a count of its active readers.
type openFile struct {
	*os.File
	readers int
	evicted bool // dropped from the cache; the last reader closes the file
}

// acquire returns the file of s, opening it if necessary. The caller must call release.
func (c *fileCache) acquire(s *bodySegment) (*openFile, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.open(s); err != nil {
		return nil, err
	}
	s.file.readers++
	c.evict()
	return s.file, nil
}

// open opens the file of s, if it is not open. The caller holds mu.
func (c *fileCache) open(s *bodySegment) error {
	if s.file != nil {
		return nil
	}
	if c.closed {
		return ErrClosed
	}
	if s.removed {
		return &os.PathError{Op: "open", Path: s.path, Err: os.ErrNotExist}
	}
	f, err := os.Open(s.path)
	if err != nil {
		return asDamage(s.path, err)
	}
	s.file = &openFile{File: f}
	c.opened = append(c.opened, s)
	return nil
}

// evict closes the oldest open files while more than maxOpenSegments are open. The caller holds mu.
func (c *fileCache) evict() {
	for len(c.opened) > maxOpenSegments {
		oldest := c.opened[0]
		c.opened = c.opened[1:]
		f := oldest.file
		oldest.file = nil
		if f.evicted = true; f.readers == 0 {
			_ = f.Close() // read-only file
		}
	}
}

func (c *fileCache) release(f *openFile) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if f.readers--; f.readers == 0 && f.evicted {
		_ = f.Close() // read-only file
	}
}

// detach prepares for unlinking the file of s, which can get no new pins. If pins remain, the file is kept open until
// the last one is read. If a pin is dropped unread, the garbage collector closes the file.
func (c *fileCache) detach(s *bodySegment) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.pins.Load() > 0 {
		if err := c.open(s); err != nil {
			return err
		}
	}
	c.opened = slices.DeleteFunc(c.opened, func(other *bodySegment) bool { return other == s })
	s.removed = true
	c.closeUnpinned(s)
	return nil
}

// unpinned is called when the last pin of s ends. It closes the file if the segment has been removed.
func (c *fileCache) unpinned(s *bodySegment) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.removed {
		c.closeUnpinned(s)
	}
}

// closeUnpinned closes the file of the removed segment s, unless it is still pinned. The caller holds mu.
func (c *fileCache) closeUnpinned(s *bodySegment) {
	if s.file == nil || s.pins.Load() > 0 {
		return
	}
	f := s.file
	s.file = nil
	if f.evicted = true; f.readers == 0 {
		_ = f.Close() // read-only file
	}
}

// close closes all files. Later reads fail with ErrClosed.
func (c *fileCache) close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	var errs []error
	for _, s := range c.opened {
		f := s.file
		s.file = nil
		if f.evicted = true; f.readers == 0 {
			errs = append(errs, f.Close())
		}
	}
	c.opened = nil
	return errors.Join(errs...)
}
