package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/clock"
	"holdfast.internal/cluster/line"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cluster/eventlog"
	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/raftguard"
	"holdfast.internal/internal/cluster/signingkey"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// Start opens the node's data directory and replays its log. A single node bootstraps its cluster if necessary, and is
// serving when Start returns. A member of a multi-node cluster contacts its peers in the background. Until it has found
// them, Ready reports what it is waiting for, and commands wait as they would for a leader. ExitCode maps an error from
// Start to the exit code of the process.
func Start(ctx context.Context, c Config) (*Node, error) {
	c, err := c.withDefaults()
	if err != nil {
		return nil, err
	}
	n := &Node{config: c, startedAt: c.Elapsed(), fsyncs: &histogram{elapsed: c.Elapsed}, reconfiguring: make(chan struct{}, 1)}
	cores := runtime.GOMAXPROCS(0)
	n.sizer, n.signing = newSizer(cores), signingkey.NewScheduler(cores, c.Elapsed)
	n.members = newMembers(c.NodeName, c.Members, c.Elapsed)
	dog := newWatchdog(n.fatal, c.Elapsed)
	if err := n.open(dog); err != nil {
		if (errors.Is(err, wal.ErrCorrupt) || errors.Is(err, wal.ErrCommitted)) && !n.members.alone() {
			err = fmt.Errorf("%w; %s", err, lostDataAdvice(n.members.self))
		}
		return nil, err
	}
	background, stop := context.WithCancel(context.Background())
	n.stop = stop
	n.loops.Go(func() { dog.run(background) })
	n.loops.Go(func() { n.line.Run(background) })

	if n.members.isOnlyVoter() { // a sole voter leads and writes immediately, so upgrade the format first
		if err := (upgrades{n.group, n.members}).raiseFormat(ctx); err != nil {
			return nil, errors.Join(err, n.Close())
		}
	}
	if n.members.alone() {
		if err := n.leadAlone(ctx); err != nil {
			return nil, errors.Join(err, n.Close())
		}
	} else {
		n.join(background)
	}
	n.gauges.look()
	n.workers = n.newWorkers()
	n.recorder.Store(n.newRecorder())
	tickProposer := &tickProposer{group: n.group, command: n.tickCommand, log: c.Logger}
	loops := []func(context.Context){
		n.group.follow, n.gauges.run, tickProposer.run, n.snapshotter.run, n.runWorkers, n.events.Run, n.recorder.Load().Run,
		func(ctx context.Context) { n.keyUses.Run(ctx, n) }, n.warnOfSecrets, n.removeOldMasterKeys, n.logStalls, n.watchCapacity,
	}
	if n.gateway != nil {
		loops = append(append(loops, n.group.keepNotes), n.gateway.loops()...)
		loops = append(loops, n.group.watchTransfers, n.stepDown, n.watchMachine, n.watchReads)
	} else {
		loops = append(loops, upgrades{n.group, n.members}.run)
	}
	if n.stores.Integrity != nil {
		loops = append(loops, n.scrub, n.repairDamage)
	}
	for _, loop := range loops {
		n.loops.Go(func() { loop(background) })
	}
	n.warnIfUnableToFence()
	c.Logger.Info("node started", "node", c.NodeName, "raft_id", n.group.id,
		"cluster_id", n.clusterID(), "applied", n.machine.AppliedIndex(), "pid", os.Getpid())
	return n, nil
}

// leadAlone makes a single node the leader. A new Raft group is first bootstrapped with this node as its only voter.
func (n *Node) leadAlone(ctx context.Context) error {
	g := n.group
	if len(g.servers()) == 0 {
		self := raft.Server{ID: g.id, Address: raft.ServerAddress(g.id)}
		if err := g.bootstrap([]raft.Server{self}); err != nil {
			return err
		}
	}
	return g.lead(ctx)
}

// join starts serving the peer port and, in the background, bootstraps or joins the cluster and then runs as a member.
func (n *Node) join(ctx context.Context) {
	n.loops.Go(func() {
		if err := n.port.Serve(); err != nil {
			n.fatal(1, err)
		}
	})
	n.loops.Go(func() { n.checkFence(ctx) })
	n.loops.Go(func() {
		if err := n.bootstrapper.run(ctx); err != nil {
			n.fatal(logErrorCode(err), err)
			return
		}
		n.takePart(ctx)
	})
}

// open opens the stores and creates the node's components. Only Raft is running when it returns.
func (n *Node) open(dog *watchdog) (err error) {
	c := n.config
	id, err := n.openStores(dog)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, n.closePort(), n.stores.Close())
		}
	}()
	if n.metricStore, err = n.openMetricStore(id); err != nil {
		return err
	}
	n.clock = clock.New(c.Now, c.Elapsed, 1+len(n.members.others()), c.Logger)
	n.readiness.elapsed = c.Elapsed
	var opened atomic.Bool // Raft may apply entries before n.group is assigned
	leads := func() bool { return opened.Load() && n.group.leading.Load() }
	n.events = eventlog.New(c.Elapsed, leads, c.Logger)
	n.damage = &damage{
		bodies: n.stores.Bodies, repair: n.stores.Repair, log: c.Logger, call: n.call,
		next:   func() uint64 { return n.machine.NextBody() },
		others: n.members.others,
		do:     func(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) { return n.Do(ctx, c) },
	}
	if !n.members.alone() {
		n.bodies.Bodies, n.damage.bodies = n.stores.Bodies, &n.bodies
	}
	n.machine = c.Services.NewMachine(n.damage.shared(), func(events []sqs.Event) {
		n.events.NotifyQueues(events)
		n.line.Notify(events)
	})
	n.machine.SetAPIURL(c.APIURL)
	n.machine.SetSigningScheduler(n.signing.Run)
	n.machine.NotifyTopics(n.events.NotifyTopics)
	n.machine.Observe(metricrecorder.Observer{Store: n.metricStore})
	n.stores.Retention.Lowest = func() uint64 { return n.members.lowestApplied(n.machine.AppliedIndex()) }
	n.tails.Machine = n.machine
	receive := func(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) {
		return n.group.propose(ctx, n.machine.Sendable(c), nil)
	}
	n.line = line.New(receive, n.machine.View, n.clock.Now, c.Elapsed)
	n.line.Holds = n.machine.Holds
	if err := n.openGroup(id, dog); err != nil {
		return err
	}
	opened.Store(true)
	n.gauges = &gauges{
		state: stateMemory{buffers: n.bufferedBytes}, up: n.members.up,
		free: c.FreeDisk, memory: c.Memory, reserve: c.DiskReserve, majority: n.members.lowDisk, room: n.members.diskRoom,
		admission: n.group.admission, machine: n.machine, log: c.Logger, scarce: n.stores.DiskIsScarce, limitMerges: n.stores.LimitMerges,
		elapsed: c.Elapsed, stored: func() (int64, int64) { return n.stores.LogBytes(), n.stores.Segments().Bytes },
	}
	n.snapshotter = newSnapshotter(c, n.group, n.stores, n.gauges)
	n.snapshotter.ending = n.draining.Load
	dog.busy = func() time.Duration { return max(n.stores.Busy(), n.group.stable.busy()) }
	dog.tick = func() { n.clock.Now() }
	dog.replaceable = func() bool { return n.group.leading.Load() && n.members.hasMajority(n.members.isUp) }
	return nil
}

func (n *Node) openStores(dog *watchdog) (id store.Identity, err error) {
	c := n.config
	if c.InMemory != nil {
		n.stores, id, err = c.InMemory.Open(c.NodeName, len(c.Members) > 0)
		return id, err
	}
	open := store.Open
	if c.Ephemeral {
		open = store.OpenEphemeral
	}
	n.stores, id, err = open(store.Config{
		DataDir: c.DataDir, NodeName: c.NodeName, Member: len(c.Members) > 0, RetainBytes: c.retainBytes, RetainLimit: c.retainLimit,
		Elapsed: c.Elapsed, Observe: n.fsyncs.observe, Fatal: dog.failed, Logger: c.Logger, Encrypt: c.Encrypt, MasterKeys: c.Keyring,
	})
	return id, err
}

// openGroup starts Raft.
func (n *Node) openGroup(id store.Identity, dog *watchdog) (err error) {
	c := n.config
	empty, err := n.stores.Check()
	if err != nil {
		return err
	}
	group := groupConfig{
		id: raft.ServerID(id.RaftID), stores: n.stores, members: n.members, machine: n.machine,
		clock: n.clock, elapsed: c.Elapsed, failed: dog.failed, timeout: c.RequestTimeout, log: c.Logger, fatal: n.fatal,
		confirmations: newConfirmations(n.members.hasMajority),
		seed: func() raftfsm.Settings {
			seed := c.Seed
			seed.ClusterID, seed.Version = n.clusterID(), seedVersion(n.machine.Services(), seed, n.members.supported())
			return seed
		},
		seedGiven: c.SeedGiven, setCommand: c.SetCommand, ephemeral: c.Ephemeral, wrapFSM: c.wrapFSM,
	}
	if n.members.alone() {
		n.aloneID = id.ClusterID
		group.transport = func() raftguard.Transport {
			_, transport := raft.NewInmemTransport(raft.ServerAddress(id.RaftID))
			return transport
		}
		if n.group, err = openGroup(group); err != nil {
			return err
		}
		if err := n.checkAlone(id, empty); err != nil {
			return errors.Join(err, n.group.close(n.cutOff))
		}
		return nil
	}
	n.openPort(id)
	group.transport, group.breakLinks = n.transport, n.breakLinks
	group.ask = n.pings.refresh
	group.lease = newLease(c.Elapsed, n.members.hasMajority)
	group.leads = n.line.Lead
	n.line.Proven = group.lease.holds
	n.line.Lead(false)
	if n.group, err = openGroup(group); err != nil {
		return err
	}
	if err := n.bootstrapper.resume(!empty); err != nil {
		return errors.Join(err, n.group.close(n.cutOff)) // Raft must stop before its stores are closed
	}
	n.gateway = newGateway(n)
	n.gateway.handle()
	return nil
}

// checkAlone returns an error unless the node is new or is the only member of its cluster.
func (n *Node) checkAlone(id store.Identity, empty bool) error {
	if others := n.members.roster().without(id.Name); len(others) > 0 {
		return fmt.Errorf("%w: it belongs to a member of a cluster, but --cluster lists no other members: they are %s", store.ErrIdentity, others)
	}
	if empty && (len(id.Founders) > 0 || id.JoinedAt > 0) {
		return errDataGone
	}
	return nil
}
