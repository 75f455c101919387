package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
)

const (
	// progressCheck is how often the state machine is checked. Its stalls are measured by counting
	// checks, so that time in which the process was paused does not count.
	progressCheck = time.Second

	// machineGrace is how long the state machine may make no progress before the node is unready and
	// should not lead.
	machineGrace = 4 * time.Second

	// machineStallLimit is how long the state machine may be stuck while another voter has applied more. The node then
	// exits, because it would soon stop storing entries too.
	machineStallLimit = time.Minute

	// leaderMachineStallLimit is the shorter limit for a stuck leader, which by then has failed to transfer leadership.
	leaderMachineStallLimit = 20 * time.Second

	// restoreStallLimit is the minimum stall limit during a snapshot restore, whose duration grows with the state.
	restoreStallLimit = 10 * time.Minute
)

// machinePosition changes whenever the state machine makes progress.
type machinePosition struct {
	calls, applied uint64
	restoring      bool
}

// watchMachine measures how long the state machine has been stuck in one call from Raft or behind its lock, and exits
// the process at the limits above. It runs until ctx is done.
//
// An entry that is slow on every node must not make nodes exit, so only time in which another voter is ahead counts. A
// follower never exits over an entry that was in its log at startup, so no entry restarts it twice. After a restart, a
// slow restore is repeated before this loop begins, and its duration raises the limit for the next restore.
func (n *Node) watchMachine(ctx context.Context) {
	var (
		before    machinePosition
		overtaken time.Duration
		led       time.Duration // the part of overtaken in which this node was the leader
		locked    atomic.Bool   // the probe goroutine is waiting for the state machine's lock
	)
	replayed := n.group.raft.Load().LastIndex()
	for ticks := time.Tick(progressCheck); ctxtime.AwaitTick(ctx, ticks); {
		now := machinePosition{n.group.guarded.calls.Load(), n.machine.AppliedIndex(), n.group.guarded.restoring.Load()}
		waiting := locked.Swap(true)
		if !waiting {
			go func() { n.machine.NextBody(); locked.Store(false) }()
		}
		if inCall := now.calls%2 == 1; now != before || !inCall && !waiting {
			before, overtaken, led = now, 0, 0
			if time.Duration(n.machineStalled.Swap(0)) >= machineGrace {
				n.config.Logger.Info("the state machine makes progress again")
			}
			continue
		}
		stalled := time.Duration(n.machineStalled.Add(int64(progressCheck)))
		if stalled == machineGrace {
			n.config.Logger.Warn("the state machine makes no progress", "applied", now.applied)
		}
		if !slices.ContainsFunc(n.members.votersUp(n.members.roster()), func(p pong) bool { return p.Applied > now.applied }) {
			continue
		}
		overtaken += progressCheck
		if n.group.isRaftLeader() {
			led += progressCheck
		}
		stuck := led >= leaderMachineStallLimit || overtaken >= machineStallLimit && now.applied >= replayed
		if now.restoring {
			stuck = overtaken >= max(restoreStallLimit, n.group.guarded.snapshotTimer.restoreAllowance())
		}
		if stuck {
			n.fatal(ExitStall, fmt.Errorf("the state machine has been stuck after entry %d for %s, while another member has applied more", now.applied, stalled))
			return
		}
	}
}

// machineStall describes a stall of the state machine. It returns "" if there is none, or if this node is the only
// voter.
func (n *Node) machineStall() string {
	stalled := time.Duration(n.machineStalled.Load())
	if stalled < machineGrace || n.members.isOnlyVoter() {
		return ""
	}
	return fmt.Sprintf("the state machine has made no progress for %s", stalled)
}
