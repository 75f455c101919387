package wal

import (
	"errors"
	"fmt"
	"io/fs"
	"sync/atomic"
	"syscall"
)

// Damage describes the corruption that reads and Scrub have found in the log, the snapshot and its segments. It is
// cleared when a later snapshot replaces the files, and is not remembered across restarts.
type Damage struct {
	Files    int    // number of damaged files
	Example  string // error text for one of the damaged files
	State    bool   // the state, metadata or manifest is damaged; any new snapshot replaces these
	Log      bool   // the log is damaged; Log.Repair removes the entries once a snapshot covers them
	Blocking bool   // a read error or damage outside the bodies may prevent sending the snapshot to a peer
	Bytes    int64  // approximate size of the damaged segments that one snapshot rewrites
}

// Damage returns the damage found so far. It never waits for the disk.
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

// noteDamage records err if it indicates a damaged file in snapshot id, and that snapshot is still the newest.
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

// segmentDamage tracks the known damage to a segment and how the next snapshot will handle it.
type segmentDamage struct {
	damage   atomic.Pointer[error] // first damage found
	blocking atomic.Bool           // an ErrCorrupt was seen: a read error, or damage outside the frames

	rewrite     atomic.Bool // the next snapshot replaces the segment
	substituted atomic.Bool // the newest snapshot has a substituteIndex for this segment
}

// noteDamage records err if it indicates damage, and returns err unchanged.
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

// isPermanent reports whether err is damage that a retry would find again: the disk returned wrong or too few bytes,
// rather than an I/O error.
func isPermanent(err error) bool {
	return (errors.Is(err, ErrCorrupt) || errors.Is(err, ErrDamagedBody)) && !errors.As(err, new(*fs.PathError))
}

// damagedBody returns the error for a frame that was read but failed verification.
func damagedBody(path string, number uint64, offset int64, cause error) error {
	return fmt.Errorf("%w: %s at offset %d: body %d: %w", ErrDamagedBody, path, offset, number, cause)
}

// holdDamaged takes a reference to each damaged segment and returns them in order. The caller must release them.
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

// asDamage wraps err in ErrCorrupt if the file is missing or unreadable. Other errors, such as a lack of descriptors or
// memory, are returned unchanged.
func asDamage(path string, err error) error {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EIO) {
		return fmt.Errorf("%w: %w", corrupt(path, 0, "it cannot be read"), err)
	}
	return err
}
