package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/internal/cluster/raftguard"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/wal"
)

// Damage to any file of the snapshot or its segments is repaired the same way, however it was detected: the node takes
// a new snapshot. That writes the state from memory, and rebuilds damaged segments from their readable parts and from
// other members' copies. Until then the damage is reported to operators, and a leader with read errors or damage
// outside the bodies steps down. Damage that the scrub finds in the log is deleted once the new snapshot covers it, but
// if Raft reads a damaged entry first, the process exits (see watchdog).
const (
	// repairCheck is how often a node checks for damage, and also the initial pause after a failed repair.
	repairCheck = time.Second

	// maxRepairPause caps the pause between failed repairs, which doubles while the damage and the number of live
	// members stay the same.
	maxRepairPause = 5 * time.Minute
)

var errNoCopy = errors.New("no intact copy is available")

// integrity is the state of the scrub and of repairs.
type integrity struct {
	blocking atomic.Bool           // cached wal.Damage.Blocking, so that pings need no lock
	failure  atomic.Pointer[error] // result of the last repair, while the damage lasts
	scrubs   atomic.Uint64
	scrubbed atomic.Uint64 // bytes verified by scrubs
	repairs  atomic.Uint64
}

// knownDamage returns the damage found so far, which is always empty for a node without a disk.
func (n *Node) knownDamage() wal.Damage {
	if n.stores.Integrity == nil {
		return wal.Damage{}
	}
	return n.stores.Integrity.Damage()
}

// damagedSnapshot returns a reason not to lead if the snapshot may be too damaged to send, and otherwise "".
func (n *Node) damagedSnapshot() string {
	if n.integrity.blocking.Load() && n.knownDamage().Blocking {
		return "the snapshot is damaged"
	}
	return ""
}

// repairDamage repairs what readers and the scrub find, until ctx is done.
func (n *Node) repairDamage(ctx context.Context) {
	type situation struct {
		files, up int
		blocking  bool
	}
	var last situation
	var pause, due time.Duration
	for ticks := time.Tick(repairCheck); ctxtime.AwaitTick(ctx, ticks); {
		damage := n.knownDamage()
		n.integrity.blocking.Store(damage.Blocking)
		if damage.Files == 0 {
			last = situation{}
			n.integrity.failure.Store(nil)
			continue
		}
		if now := (situation{damage.Files, len(n.members.up()), damage.Blocking}); now != last {
			last, pause, due = now, 0, 0
		}
		if n.config.Elapsed() < due {
			continue
		}
		log := n.config.Logger.With("files", damage.Files, "damage", damage.Example)
		log.Warn("repairing damaged data")
		err := n.repair(ctx)
		n.integrity.failure.Store(&err)
		switch {
		case ctx.Err() != nil || n.draining.Load():
		case err == nil && n.knownDamage().Files == 0:
			n.integrity.repairs.Add(1)
			log.Info("damaged data repaired")
			last = situation{}
		default:
			pause = min(max(2*pause, repairCheck), maxRepairPause)
			due = n.config.Elapsed() + pause
			if err != nil {
				log.Error("cannot repair damaged data", "err", err, "again_in", pause)
			}
		}
	}
}

// describeDamage says what is wrong with one of the damaged files, and why it has not been repaired.
func (n *Node) describeDamage(damage wal.Damage) string {
	if err := n.integrity.failure.Load(); err != nil && *err != nil {
		return fmt.Sprintf("%s; the last repair failed: %v", damage.Example, *err)
	}
	return damage.Example
}

// repair takes a snapshot, if that reduces the damage.
func (n *Node) repair(ctx context.Context) error {
	damage := n.knownDamage()
	if damage.Blocking {
		n.stores.Integrity.CheckIndexes() // find all damaged indexes first, so that the new snapshot can be sent
	}
	if helps := n.prepareRepair(ctx); !helps && !damage.State && !damage.Log || ctx.Err() != nil {
		return errNoCopy
	}
	err := n.snapshotNow()
	if errors.Is(err, raft.ErrNothingNewToSnapshot) {
		err = n.group.rewriteSnapshot()
	}
	if !damage.Log {
		return err
	}
	snapshot, logErr := raftguard.NewestSnapshot(n.stores.Snapshots) // even without a new one, since the last may cover the damage
	if logErr == nil {
		logErr = n.stores.Integrity.DropDamagedLog(snapshot.Index)
	}
	return errors.Join(err, logErr)
}

// prepareRepair fetches the bodies that are damaged here, and reports whether the next snapshot will reduce the damage to segments.
func (n *Node) prepareRepair(ctx context.Context) bool {
	sources := *n.damage
	sources.others = func() []peer.Target {
		return slices.DeleteFunc(n.members.others(), func(t peer.Target) bool { return !n.members.isUp(t.Name) })
	}
	var wasted time.Duration // time spent on failed fetches; limited because a segment may have a million bodies
	return n.stores.Integrity.PrepareRepair(n.machine.LiveBodies(), func(number uint64) ([]byte, error) {
		if wasted >= bodyTimeout || ctx.Err() != nil {
			return nil, errNoCopy
		}
		began := n.config.Elapsed()
		body, found := sources.fetch(ctx, number)
		if !found {
			wasted += n.config.Elapsed() - began
			return nil, errNoCopy
		}
		return body, nil
	})
}
