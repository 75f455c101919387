package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/clock"
	"holdfast.internal/cluster/overlap"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cluster/raftguard"
	"holdfast.internal/raftfsm"
)

// raftTimeout is Raft's heartbeat timeout, election timeout and leader lease timeout. With it, failover after a leader
// crash takes 0.7 s (median) and at most 0.93 s.
const raftTimeout = 300 * time.Millisecond

// ephemeralTimeout is the shortest timeout that Raft allows. A new node waits one to two heartbeat timeouts before it
// elects itself, and the lease timeout must not exceed the heartbeat timeout.
const ephemeralTimeout = 5 * time.Millisecond

const (
	// retryEvery is the pause before retrying a command that found no leader.
	retryEvery = 20 * time.Millisecond

	// bootstrapTimeout is how long a new leader tries to commit a new cluster's initial settings before it rechecks its
	// leadership.
	bootstrapTimeout = 2 * time.Second

	// handOverTimeout bounds the leadership transfer of a node that is stopping.
	handOverTimeout = time.Second
)

// group is this node's Raft instance, with everything needed to propose to it. A node currently has exactly one group.
type group struct {
	groupConfig
	guarded *raftMachine   // fail-stop wrapper of the state machine, passed to Raft
	stable  *haltingStable // fail-stop wrapper of the stable store, passed to Raft
	overlap *overlap.Log   // the log; tracks which entries are fsynced

	openedWith raft.SnapshotMeta // newest snapshot at startup

	snapshotting chan struct{} // semaphore held while a snapshot is taken or installed
	resends      *raftguard.SnapshotBackoff

	admission      *admission
	groupCommitter *groupCommitter

	raft    atomic.Pointer[raft.Raft] // replaced by reopen
	asked   raftguard.Outstanding     // unresolved Raft futures, except those of snapshots, which always resolve
	recheck chan struct{}             // capacity 1; tells follow that Raft was reopened, or that this node was fenced
	reopens chan struct{}             // semaphore held by reopen and close while they wait for Raft

	proposing atomic.Bool   // this node leads, and has taken over cluster time from the previous leader
	leading   atomic.Bool   // this node also serves: earlier terms are applied, and settings exist
	term      atomic.Uint64 // latest term in which this node served as the leader
	changes   atomic.Uint64 // number of leadership changes
	transfers atomic.Uint64 // number of leadership transfers that Raft began and resolved
	compared  sync.Once     // makes compareSettings log only once

	fenceChecked chan struct{} // closed when checkFence has finished

	// installed is the result of the latest installation of a leader's snapshot, or nil if there was none.
	installed atomic.Pointer[error]

	news     sync.Mutex
	turnover chan struct{} // closed when the known leader changes; guarded by news
}

type groupConfig struct {
	id      raft.ServerID
	stores  *store.Stores
	members *members
	machine *raftfsm.Machine
	clock   *clock.Clock
	elapsed func() time.Duration
	failed  func(error)   // exits the process; does not block
	timeout time.Duration // request timeout for a command
	log     *slog.Logger
	// ephemeral and wrapFSM are as in Config.
	ephemeral bool
	wrapFSM   func(raft.BatchingFSM) raft.BatchingFSM
	// transport creates the transport for a Raft instance, which closes it on shutdown.
	transport func() raftguard.Transport
	// breakLinks closes the connections to a member. It is nil on a single node.
	breakLinks func(raft.ServerAddress)
	// lease tracks how recently a majority confirmed this node's leadership. It is nil on a single node.
	lease *lease
	// confirmations confirms leadership for linearizable reads.
	confirmations *confirmations
	// leads is called with true when this node starts serving as the leader, and with false when it stops.
	leads func(bool)
	// ask pings all other members immediately. It may be nil.
	ask func(context.Context)
	// seed returns the initial settings for a new cluster.
	seed func() raftfsm.Settings
	// seedGiven is Config.SeedGiven.
	seedGiven []string
	// setCommand is Config.SetCommand.
	setCommand func(raftfsm.NamedSetting) string
	// fatal exits the process.
	fatal func(code int, err error)
}

// openGroup starts Raft on the stores. A group without members is idle until bootstrap configures them.
func openGroup(c groupConfig) (*group, error) {
	newest, err := raftguard.NewestSnapshot(c.stores.Snapshots)
	if err != nil {
		return nil, err
	}
	g := &group{
		openedWith:  newest,
		groupConfig: c,
		guarded: &raftMachine{
			Machine: c.machine, committed: c.stores.Committed, snapshots: c.stores.Snapshots, elapsed: c.elapsed, failed: c.failed, fatal: c.fatal,
			fanOuts: make(chan struct{}, 1),
		},
		stable:    &haltingStable{StableStore: c.stores.Stable, elapsed: c.elapsed, failed: c.failed},
		admission: &admission{pending: c.stores.Bodies.Pending},
		recheck:   make(chan struct{}, 1),
		reopens:   make(chan struct{}, 1),
		turnover:  make(chan struct{}),

		asked:        raftguard.Outstanding{Elapsed: c.elapsed},
		fenceChecked: make(chan struct{}),
		snapshotting: make(chan struct{}, 1),
		resends:      raftguard.NewSnapshotBackoff(c.elapsed, nameOf, c.log),
	}
	g.overlap = overlap.New(c.stores.Log, g.overlaps)
	g.guarded.awaitDurable = g.overlap.Await
	if err := g.openRaft(); err != nil {
		return nil, err
	}
	c.members.follow(g.servers, c.clock.SetPeers)
	header := func(dst []byte) []byte { return raftfsm.AppendEntryHeader(dst, c.machine.Version(), c.clock.Now()) }
	g.groupCommitter = newGroupCommitter(g.apply, header, g.machine.FanOut, g.admission.release)
	g.groupCommitter.alone = c.members.alone()
	return g, nil
}

// openRaft starts a Raft instance on the stores, with a new transport.
func (g *group) openRaft() error {
	if err := raftguard.RepairLog(g.stores.Log, g.stores.Snapshots); err != nil {
		return err
	}
	transport := g.guard(g.transport())
	log := &haltingLog{LogStore: g.overlap}
	g.guarded.running.Store(false)
	g.stable.running.Store(false)
	var fsm raft.BatchingFSM = g.guarded
	if g.wrapFSM != nil {
		fsm = g.wrapFSM(fsm)
	}
	r, err := newRaft(log, g.stable, func() (*raft.Raft, error) {
		return raft.NewRaft(g.raftConfig(), fsm, log, g.stable, g.stores.Snapshots, transport)
	})
	if err != nil {
		err = errors.Join(err, transport.Close())
		_, damage := g.stores.Snapshots.List() // Raft logs errors from listing and restoring snapshots, but does not return them
		return errors.Join(fmt.Errorf("open raft: %w: %w", ErrRestore, err), g.guarded.refused, damage)
	}
	r.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		if _, ok := o.Data.(raft.LeaderObservation); ok {
			g.announce()
		}
		return false
	}))
	g.raft.Store(r)
	g.guarded.running.Store(true)
	return nil
}

// guard wraps a transport in the checks of package raftguard.
func (g *group) guard(transport raftguard.Transport) *raftguard.Guard {
	return raftguard.New(transport, raftguard.Config{
		Log: g.stores.Log, Snapshots: g.stores.Snapshots,
		Snapshotting: g.snapshotting, Resends: g.resends,
		Applied:    g.machine.AppliedIndex,
		Term:       g.stable.term.Load,
		Leads:      g.isRaftLeader,
		Servers:    g.servers,
		Durable:    g.overlap.Durable,
		Vet:        g.vet,
		Reopen:     g.reopenOrExit,
		BreakLinks: g.breakLinks,
		Installed:  func(err error) { g.installed.Store(&err) },
		Elapsed:    g.elapsed,
		Logger:     g.log,

		StaleLeader: func() bool { return raftguard.HasStaleLeader(g.raft.Load()) },
	})
}

// takeSnapshot has raft take a snapshot, after any installation that is in progress.
func (g *group) takeSnapshot() error {
	g.snapshotting <- struct{}{}
	defer func() { <-g.snapshotting }()
	began := g.elapsed()
	g.guarded.snapshotTimer.begin(began)
	err := g.raft.Load().Snapshot().Error()
	g.guarded.snapshotTime.Add(int64(g.elapsed() - began))
	if err == nil || errors.Is(err, raft.ErrNothingNewToSnapshot) {
		g.guarded.snapshotTimer.succeed(g.elapsed())
	}
	return err
}

// reopen shuts Raft down, calls repair, which may change the stores, and starts a new Raft instance on them. Commands
// in flight get ErrOutcomeUnknown.
func (g *group) reopen(repair func() error) error {
	g.reopens <- struct{}{}
	defer func() { <-g.reopens }()
	if g.groupCommitter.isClosed() {
		return ErrNoLeader
	}
	g.lower()
	g.asked.End()
	if err := g.raft.Load().Shutdown().Error(); err != nil {
		return fmt.Errorf("shut down raft: %w", err)
	}
	if err := g.rewindable(); err != nil {
		return err
	}
	if err := repair(); err != nil {
		return err
	}
	if err := g.openRaft(); err != nil {
		return err
	}
	g.asked.Begin()
	notify(g.recheck)
	return nil
}

// reopenOrExit calls reopen, and exits the process if that fails.
func (g *group) reopenOrExit(repair func() error) {
	if err := g.reopen(repair); err != nil && !errors.Is(err, ErrNoLeader) { // ErrNoLeader means that the node is closing
		err = fmt.Errorf("reopen raft: %w", err)
		g.fatal(ExitCode(err), err)
	}
}

// rewindable ensures that a snapshot exists before Raft is reopened. A new Raft instance restores the newest snapshot;
// without one, it would reapply the log to a state that already includes it. The snapshot is written directly, because
// a Raft that is stuck in a transfer rejects snapshot requests too.
func (g *group) rewindable() error {
	newest, err := raftguard.NewestSnapshot(g.stores.Snapshots)
	if err != nil || newest.Index > 0 || g.machine.AppliedIndex() == 0 {
		return err
	}
	if err := g.stores.TakeFirstSnapshot(g.machine); err != nil {
		return fmt.Errorf("take snapshot before reopening raft: %w", err)
	}
	return nil
}

// bootstrap writes the group's initial configuration. Every initial member calls it with the same list.
func (g *group) bootstrap(voters []raft.Server) error {
	for i := range voters {
		voters[i].Suffrage = raft.Voter
	}
	if err := g.raft.Load().BootstrapCluster(raft.Configuration{Servers: voters}).Error(); err != nil {
		return fmt.Errorf("bootstrap group: %w", err)
	}
	return nil
}

// raftConfig returns this member's Raft configuration. Raft's snapshot trigger is effectively disabled in favor of
// snapshotter, because it counts entries, and entries vary widely in size.
func (g *group) raftConfig() *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = g.id
	c.HeartbeatTimeout = raftTimeout
	c.ElectionTimeout = raftTimeout
	c.LeaderLeaseTimeout = raftTimeout
	if g.ephemeral {
		c.HeartbeatTimeout, c.LeaderLeaseTimeout = ephemeralTimeout, ephemeralTimeout
	}
	c.MaxAppendEntries = 64
	c.TrailingLogs = store.TrailingEntries
	c.SnapshotInterval = time.Hour
	c.SnapshotThreshold = 1 << 40
	c.NoLegacyTelemetry = true
	c.Logger = newRaftLogger(g.log)
	return c
}

// responseTimeout is how long a closing node lets Raft resolve the requests in flight before it cuts the peer
// connections. That makes a leader without a quorum step down, and stops a follower from waiting for a paused leader's
// snapshot.
const responseTimeout = 700 * time.Millisecond

// close rejects new commands, waits for those in flight, and shuts Raft down. Raft's shutdown waits for any snapshot
// that is being written. It would also wait for other members, so cutOff closes their connections first.
func (g *group) close(cutOff func()) error {
	g.leading.Store(false)
	g.admission.close()
	late := time.AfterFunc(responseTimeout, cutOff)
	defer late.Stop()
	g.groupCommitter.close()
	cutOff()
	g.reopens <- struct{}{}
	defer func() { <-g.reopens }()
	g.asked.End()
	return g.raft.Load().Shutdown().Error()
}

// overlaps reports whether this node is a leader that fsyncs new entries in parallel with their replication. A single
// node has no replication to overlap with.
func (g *group) overlaps() bool {
	r := g.raft.Load()
	return r != nil && r.State() == raft.Leader && !g.members.alone()
}

// commitIndex returns the newest index that is both committed and fsynced on this node. Raft's own commit index may be
// higher, and must not be sent to other nodes or clients (see package overlap).
func (g *group) commitIndex() uint64 { return g.overlap.Durable(g.raft.Load().CommitIndex()) }
