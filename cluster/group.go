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

// raftTimeout is the heartbeat and the election timeout and the leader's lease:
// a new leader is there 0.7 s after the old one died (median), 0.93 s at most.
const raftTimeout = 300 * time.Millisecond

// ephemeralTimeout is the least that raft allows. A new node waits for one to two heartbeat
// timeouts before it elects itself, and the lease may not be longer than one.
const ephemeralTimeout = 5 * time.Millisecond

const (
	// retryEvery is the pause before a command that met no leader is proposed
	// again.
	retryEvery = 20 * time.Millisecond

	// bootstrapTimeout is how long a new leader tries to seed the state of a new
	// cluster before it looks whether it still leads.
	bootstrapTimeout = 2 * time.Second

	// handOverTimeout bounds how long a leader that ends looks for another one.
	handOverTimeout = time.Second
)

// group is one raft group of this node, with all that proposing to it needs.
// This version has one group.
type group struct {
	groupConfig
	guarded *raftMachine   // the machine as raft knows it
	stable  *haltingStable // the same of the stable store
	overlap *overlap.Log   // the log, which knows what of it is durable

	openedWith raft.SnapshotMeta // the newest snapshot at the start

	snapshotting chan struct{} // see raftguard.Config
	resends      *raftguard.SnapshotBackoff

	admission      *admission
	groupCommitter *groupCommitter

	raft     atomic.Pointer[raft.Raft] // replaced by reopen
	asked    raftguard.Outstanding     // of raft, but for snapshots, which it always answers
	reopened chan struct{}             // capacity 1: follow looks at the new raft
	reopens  chan struct{}             // capacity 1: held by reopen and close, which wait for raft meanwhile

	proposing atomic.Bool   // leads, and its clock goes on from that of the leader before
	leading   atomic.Bool   // and serves: all of the terms before is applied, and there are settings
	term      atomic.Uint64 // in which it leads, or did
	changes   atomic.Uint64 // of leadership
	transfers atomic.Uint64 // of leadership, that raft has begun and answered
	compared  sync.Once     // the settings, with those given

	// installed is how the last installation of a leader's snapshot ended; nil: there was none.
	installed atomic.Pointer[error]

	news     sync.Mutex
	turnover chan struct{} // closed when the leader known here changes
}

// groupConfig is what openGroup needs.
type groupConfig struct {
	id      raft.ServerID
	stores  *store.Stores
	members *members
	machine *raftfsm.Machine
	clock   *clock.Clock
	elapsed func() time.Duration
	failed  func(error)   // ends the process; does not block
	timeout time.Duration // of a command
	log     *slog.Logger
	// ephemeral and wrapFSM are as in Config.
	ephemeral bool
	wrapFSM   func(raft.BatchingFSM) raft.BatchingFSM
	// transport makes what raft talks to the other members with. Raft closes it.
	transport func() raftguard.Transport
	// breakLinks closes the connections to a member; nil if there is none.
	breakLinks func(raft.ServerAddress)
	// lease, nil if the node is alone, tells how fresh its leadership is.
	lease *lease
	// confirmations prove the leadership for questions.
	confirmations *confirmations
	// leads is told when this node begins to serve as the leader, or ends to.
	leads func(bool)
	// ask, which may be nil, has all other members tell anew how they are.
	ask func(context.Context)
	// seed is what the settings are when the cluster forms.
	seed func() raftfsm.Settings
	// setCommand is Config.SetCommand.
	setCommand func(raftfsm.NamedSetting) string
	// fatal ends the process.
	fatal func(code int, err error)
}

// openGroup starts raft on the stores. A group without members does nothing until
// bootstrap names them.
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
		},
		stable:    &haltingStable{StableStore: c.stores.Stable, elapsed: c.elapsed, failed: c.failed},
		admission: &admission{pending: c.stores.Bodies.Pending},
		reopened:  make(chan struct{}, 1),
		reopens:   make(chan struct{}, 1),
		turnover:  make(chan struct{}),

		asked:        raftguard.Outstanding{Elapsed: c.elapsed},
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

// openRaft starts a raft on the stores, with a transport of its own.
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
		_, damage := g.stores.Snapshots.List() // raft has logged both, but returns neither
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

// guard puts a guard around a transport.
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
		Logger:     g.log,

		StaleLeader: func() bool { return raftguard.HasStaleLeader(g.raft.Load()) },
	})
}

// takeSnapshot has raft take a snapshot, after any installation that is in progress.
func (g *group) takeSnapshot() error {
	g.snapshotting <- struct{}{}
	defer func() { <-g.snapshotting }()
	g.guarded.snapshotTimer.begin(g.elapsed())
	err := g.raft.Load().Snapshot().Error()
	if err == nil || errors.Is(err, raft.ErrNothingNewToSnapshot) {
		g.guarded.snapshotTimer.succeed(g.elapsed())
	}
	return err
}

// reopen ends raft and starts it anew on the same stores, which repair may change
// in between. Commands in flight get ErrOutcomeUnknown.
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
	select {
	case g.reopened <- struct{}{}:
	default:
	}
	return nil
}

// reopenOrExit is reopen, and makes the process exit if that fails.
func (g *group) reopenOrExit(repair func() error) {
	if err := g.reopen(repair); err != nil && !errors.Is(err, ErrNoLeader) { // it says that the node ends
		err = fmt.Errorf("reopen raft: %w", err)
		g.fatal(ExitCode(err), err)
	}
}

// rewindable makes sure that there is a snapshot: a raft that is opened begins
// with the newest one, and without one it would apply the log to a state that has
// it. Raft cannot be asked for it: stuck in a transfer, it refuses snapshots too.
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

// bootstrap names the first members of the group. Every one of them does it, with
// the same list.
func (g *group) bootstrap(voters []raft.Server) error {
	for i := range voters {
		voters[i].Suffrage = raft.Voter
	}
	if err := g.raft.Load().BootstrapCluster(raft.Configuration{Servers: voters}).Error(); err != nil {
		return fmt.Errorf("bootstrap group: %w", err)
	}
	return nil
}

// raftConfig is raft's configuration for this member. Snapshots have triggers
// of our own: raft's counts entries, and entries are of very different size.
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

// responseTimeout is how long raft may take, when the node ends, to answer what is in
// flight. Then it loses its connections: a leader that reaches too few steps down,
// and a follower stops to read a snapshot of a leader that is paused.
const responseTimeout = 700 * time.Millisecond

// close refuses new commands, lets those in flight be answered, and ends raft,
// which waits for a snapshot that is being written, and would wait for other
// members, but that they are cut off.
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

// overlaps reports whether the entries that raft stores now are its own as the leader, to be
// synced while they are replicated. A node that is alone has nothing to do meanwhile.
func (g *group) overlaps() bool {
	r := g.raft.Load()
	return r != nil && r.State() == raft.Leader && !g.members.alone()
}

// commitIndex is the newest entry that is known as committed, and is durable here. Raft's own
// figure may be ahead of that, and must not leave the node (package overlap).
func (g *group) commitIndex() uint64 { return g.overlap.Durable(g.raft.Load().CommitIndex()) }
