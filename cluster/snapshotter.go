package cluster

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

const (
	// snapshotLogBytes is how many bytes of new log make a snapshot due, and thus about how much a restart replays.
	snapshotLogBytes = 64 << 20

	// snapshotBodyBytes is how many bytes of unsaved bodies make a snapshot due. Backpressure starts at twice that,
	// or later (see bodyLimit).
	snapshotBodyBytes = minPendingBodies / 2

	// A snapshot is also due when unsaved bodies take 1/snapshotMemoryShare of the memory limit. With a small limit,
	// backpressure would otherwise stop sends before any other trigger is reached.
	snapshotMemoryShare = 4

	// snapshotFreedBytes is how many bytes of deleted bodies make a snapshot due, which reclaims their disk space.
	snapshotFreedBytes = 1 << 30

	// snapshotHalfBytes replaces snapshotFreedBytes when deleted bodies make up at least half of the bodies on disk.
	snapshotHalfBytes = snapshotLogBytes

	// snapshotScarceBytes replaces the thresholds for new log and deleted bodies while disk space or memory is short,
	// and for unsaved bodies while memory is, so that space is reclaimed early.
	snapshotScarceBytes = 1 << 20

	// snapshotPause is the pause after a snapshot, as a multiple of its duration, so that a large state is not written
	// continuously.
	snapshotPause = 4

	// snapshotReleasedPause is the minimum time between snapshots that a low disk triggers because some body was
	// deleted. If only this member's disk is low, nothing is throttled, and bodies are deleted all the time.
	snapshotReleasedPause = 5 * time.Second

	// snapshotAge is the age of the last snapshot at which any change makes a new one due.
	snapshotAge = 10 * time.Minute

	// snapshotRetry is the pause after a snapshot that failed.
	snapshotRetry = 10 * time.Second

	// snapshotLook is how often the triggers are checked.
	snapshotLook = 250 * time.Millisecond
)

// snapshotter decides when Raft takes a snapshot. Every node decides for itself.
//
// A snapshot lets the log be trimmed, moves unsaved message bodies from memory to segment files, and reclaims the space
// of deleted bodies. Raft's own trigger counts entries, which measures none of these, so due instead checks the bytes
// of new log, of unsaved bodies and of deleted bodies, and the age of the last snapshot. Apply pauses only while the
// state machine copies its state (raftMachine.Snapshot); the copy is written in the background.
//
// Invariants:
//
//   - At most one snapshot is taken or installed at a time. Backups and repairs also go through group.snapshotting.
//   - Backpressure cannot wait for a snapshot that never becomes due: the threshold for unsaved bodies is below
//     admission's limit, and drops further under memory pressure.
//   - A low disk triggers an early snapshot only if that is likely to free space without filling the disk first
//     (gains).
//   - The triggers never wait for apply, because they read totals that the state machine publishes after each batch.
//
// Only the goroutine of run uses the mutable fields, apart from the atomic counter taken. Lock order:
// group.snapshotting, then the state machine's lock.
type snapshotter struct {
	take    func() error
	applied func() uint64 // returns the applied index
	written func() uint64 // bytes written to the log so far
	pending func() int64  // bytes of bodies in no snapshot
	bodies  int64         // value of pending at which a snapshot is due
	live    func() liveBodies
	disk    func() (free int64, low bool)
	cramped func() bool // reports whether the disk lacks room (reading.room) only because of the unsaved bodies
	full    func() bool // reports whether memory is over its limit
	elapsed func() time.Duration
	ending  func() bool // reports whether the node is stopping, which aborts a snapshot in progress
	entries uint64      // for tests: a snapshot is due after this many entries; 0 disables that
	machine *raftMachine
	log     *slog.Logger

	last     snapshotMark
	peak     uint64 // highest count of live bodies since the last snapshot
	previous uint64 // count of live bodies at the previous check
	released bool   // the count of live bodies has dropped at some check since the last snapshot
	failedAt time.Duration
	failed   bool
	taken    atomic.Uint64
}

// snapshotMark holds the values of the trigger counters when a snapshot began.
type snapshotMark struct {
	applied  uint64
	written  uint64
	messages uint64
	at       time.Duration // when the snapshot finished
	duration time.Duration
}

// liveBodies has the statistics of the state and the body store that the triggers use. Sizes are in bytes.
type liveBodies struct {
	messages uint64 // number of references to bodies, over all services
	size     uint64 // average size of a body on disk
	disk     uint64 // total size of the bodies on disk, including deleted ones
	state    uint64 // estimated size of a snapshot without bodies
}

func countLive(machine *raftfsm.Machine, segments wal.SegmentStats) liveBodies {
	all := machine.Usage().Sum()
	return liveBodies{messages: uint64(all.Bodies), size: uint64(segments.Bytes) / max(segments.Bodies, 1), disk: uint64(segments.Bytes), state: uint64(all.Memory)}
}

// newSnapshotter returns a snapshotter that counts from the newest existing snapshot. The log written since then counts
// too, or a node that is killed often would never take a snapshot.
func newSnapshotter(c Config, g *group, s *store.Stores, disk *gauges) *snapshotter {
	last, newest := g.raft.Load().LastIndex(), snapshotIndex(g.raft.Load())
	replayed := uint64(0)
	if last > newest {
		replayed = uint64(float64(s.LogBytes()) * float64(last-newest) / float64(last-s.Oldest()+1))
	}
	live := func() liveBodies { return countLive(g.machine, s.Segments()) }
	return &snapshotter{
		live: live,
		disk: func() (int64, bool) {
			r := disk.read()
			return r.free, r.lowDisk
		},
		cramped: func() bool {
			r := disk.read()
			return r.room < 0 && r.room+r.unsaved >= 0
		},
		full:    func() bool { return disk.read().fullHeap },
		take:    g.takeSnapshot,
		applied: g.machine.AppliedIndex,
		written: func() uint64 { return replayed + s.Written() },
		pending: s.Bodies.Pending,
		bodies:  bodiesForSnapshot(c.Memory),
		elapsed: c.Elapsed,
		ending:  func() bool { return false },
		entries: c.SnapshotEntries,
		machine: g.guarded,
		log:     c.Logger,
		// The snapshot may end with Raft's own entries, which the state machine's applied index does not count.
		last: snapshotMark{applied: min(newest, g.machine.AppliedIndex()), messages: live().messages, at: c.Elapsed()},
	}
}

// run checks the triggers and takes snapshots until ctx is done.
func (s *snapshotter) run(ctx context.Context) {
	for ticks := time.Tick(snapshotLook); ctxtime.AwaitTick(ctx, ticks); {
		if s.due() {
			s.snapshot(ctx)
		}
	}
}

// bodiesForSnapshot returns how many bytes of unsaved bodies make a snapshot due.
func bodiesForSnapshot(memory int64) int64 { return min(snapshotBodyBytes, memory/snapshotMemoryShare) }

// due reports whether any trigger calls for a snapshot now.
func (s *snapshotter) due() bool {
	now, changes, live := s.elapsed(), s.applied()-s.last.applied, s.live()
	s.released, s.previous = s.released || live.messages < s.previous, live.messages
	s.peak = max(s.peak, live.messages)
	switch {
	case changes == 0:
		return false
	case s.failed && now-s.failedAt < snapshotRetry:
		return false
	case s.entries > 0 && changes >= s.entries:
		return true
	case s.pending() >= s.bodies:
		return true
	case now-s.last.at >= snapshotAge:
		return true
	}
	written, freed := s.written()-s.last.written, s.freed(live)
	switch {
	case freed >= snapshotFreedBytes:
		return true
	case now-s.last.at < snapshotPause*s.last.duration:
		return false
	case written >= snapshotLogBytes:
		return true
	case freed >= snapshotHalfBytes && freed >= live.disk/2:
		return true
	}
	if s.full() && max(written, freed, uint64(s.pending())) >= snapshotScarceBytes {
		return true
	}
	return s.gains(live, max(written, freed))
}

// gains reports whether the disk is short of space and a snapshot is likely to free space without filling the disk
// first.
//
// The state does not know the sizes of bodies, so any deleted body justifies a snapshot if there is space for
// everything that the snapshot must write. With less space, half of the bodies must have been deleted, and the unsaved
// bodies that are still live must fit.
func (s *snapshotter) gains(live liveBodies, changedBytes uint64) bool {
	free, low := s.disk()
	switch {
	case s.cramped() && max(changedBytes, uint64(s.pending())) >= snapshotScarceBytes && free >= s.pending()+2*int64(live.state):
		return true // accepted work counts unsaved bodies twice, and only a snapshot ends that
	case !low:
		return false
	case s.released && s.elapsed()-s.last.at >= snapshotReleasedPause && free >= 2*(s.pending()+int64(live.state)):
		return true
	case changedBytes < snapshotScarceBytes || live.messages > s.peak/2:
		return false
	}
	return float64(free) >= float64(s.pending())*float64(live.messages)/float64(max(s.peak, 1))
}

// freed estimates by how many bytes the live bodies have shrunk since the last snapshot.
func (s *snapshotter) freed(live liveBodies) uint64 {
	if live.messages >= s.last.messages {
		return 0
	}
	return (s.last.messages - live.messages) * live.size
}

func (s *snapshotter) snapshot(ctx context.Context) {
	began := s.elapsed()
	mark := snapshotMark{applied: s.applied(), written: s.written(), messages: s.live().messages}
	err := s.take()
	now := s.elapsed()
	switch {
	case errors.Is(err, raft.ErrNothingNewToSnapshot):
	case errors.Is(err, wal.ErrClosed): // the node is closing
		return
	case err != nil:
		s.failed, s.failedAt = true, now
		if ctx.Err() == nil && !s.ending() {
			s.log.Error("snapshot failed", "err", err)
		}
		return
	default:
		s.taken.Add(1)
		if s.full() { // sends stay throttled until a garbage collection measures the smaller heap
			runtime.GC()
		}
		s.log.Info("snapshot taken", "applied", mark.applied, "duration", now-began, "pause", s.machine.newest())
	}
	s.failed = false
	mark.at, mark.duration = now, now-began
	s.last, s.peak, s.previous, s.released = mark, mark.messages, mark.messages, false
}
