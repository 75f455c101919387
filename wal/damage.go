package wal

import (
	"errors"
	"fmt"
	"io/fs"
	"sync/atomic"
	"syscall"
)

// Damage describes what readers and Scrub have found wrong with the newest snapshot and its segments.
// It ends when a later snapshot has replaced the files, and is forgotten at a restart.
type Damage struct {
	Files    int    // how many are damaged
	Example  string // what is wrong with one of them
	State    bool   // one of them is the state, its metadata or its manifest, which any new snapshot replaces
	Blocking bool   // there is a read error, or damage outside the bodies: the snapshot may be unfit for another node
	Bytes    int64  // about how much of the damaged segments one snapshot rewrites
}

// Damage returns what is known now. It does not wait for the disk.
func (s *Snapshots) Damage() (d Damage) {
	if err := s.damage.Load(); err != nil {
		d = Damage{Files: 1, Example: withoutAdvice(*err), State: true, Blocking: true}
	}
	segments := s.options.Segments
	if segments == nil {
		return d
	}
	segments.mu.RLock()
	defer segments.mu.RUnlock()
	for _, g := range segments.list {
		if err := g.damage.Load(); err != nil {
			d.Files, d.Example, d.Blocking = d.Files+1, withoutAdvice(*err), d.Blocking || g.blocking.Load()
			d.Bytes = min(d.Bytes+g.Size, segments.options.limits.merge+segments.options.limits.bytes)
		}
	}
	return d
}

// noteDamage records err if it is damage to a file in the directory of a snapshot that is still the newest.
func (s *Snapshots) noteDamage(id string, err error) {
	if err = asDamage(s.statePath(id), err); !errors.Is(err, ErrCorrupt) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.newest != nil && s.newest.ID == id {
		s.damage.CompareAndSwap(nil, &err)
	}
}

// segmentDamage is what is known about damage to a segment, and what the next snapshot does about it.
type segmentDamage struct {
	damage   atomic.Pointer[error] // the first that was found
	blocking atomic.Bool           // some of it is ErrCorrupt: a read error, or damage outside the frames

	rewrite     atomic.Bool // the next snapshot replaces the segment
	substituted atomic.Bool // the newest snapshot has a substituteIndex for it
}

// noteDamage records err if it is damage, and returns it.
func (d *segmentDamage) noteDamage(err error) error {
	blocking := errors.Is(err, ErrCorrupt)
	if blocking {
		d.blocking.Store(true)
	}
	if blocking || errors.Is(err, ErrDamagedBody) {
		d.damage.CompareAndSwap(nil, new(err))
	}
	return err
}

// isPermanent reports whether err is damage that another read would find again: the disk has returned
// the wrong bytes or too few, as opposed to an error.
func isPermanent(err error) bool {
	return (errors.Is(err, ErrCorrupt) || errors.Is(err, ErrDamagedBody)) && !errors.As(err, new(*fs.PathError))
}

// damagedBody is the error for a frame that was read but is not intact.
func damagedBody(path string, number uint64, offset int64, cause error) error {
	return fmt.Errorf("%w: %s at offset %d: body %d: %w", ErrDamagedBody, path, offset, number, cause)
}

// holdDamaged returns the damaged segments in ascending order, for the caller to release.
func (s *Segments) holdDamaged() (damaged []*bodySegment) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range s.list {
		if g.damage.Load() != nil {
			damaged = append(damaged, g)
		}
	}
	s.holdLocked(damaged)
	return damaged
}

// asDamage makes err an ErrCorrupt if it says that the file is gone or unreadable, as opposed to
// the process lacking descriptors or memory.
func asDamage(path string, err error) error {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EIO) {
		return fmt.Errorf("%w: %w", corrupt(path, 0, "it cannot be read"), err)
	}
	return err
}
