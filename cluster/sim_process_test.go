package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/delivery"
	"holdfast.internal/raftfsm"
)

// simMember is a simulated host. A supervisor restarts its process unless a fault is keeping the host down.
type simMember struct {
	w     *simWorld
	name  string
	peers []peer.Target // the member's --cluster list
	skew  atomic.Int64  // offset of the member's wall clock, in nanoseconds

	distant bool // the host is at the second site
	standby bool // the operator added the member as a standby, and has not asked for its promotion

	removedItself bool // the member itself told the operator that its removal was done

	lowDisk atomic.Int32 // number of active faults that keep free disk space below the reserve

	disk      *simDisk
	process   *simProcess   // nil while the member is down
	downUntil time.Duration // earliest restart, in simWorld.now time
	removed   bool          // whether the member has been removed from the cluster
	retired   bool          // set some time after removal; a retired member is never restarted
}

// simProcess is one run of a node, from start to crash. After the crash, the Node keeps running until it is closed, but
// without a network and on a copy of the disk, so its results must be ignored.
type simProcess struct {
	*simMember
	node *Node           // nil until Start has returned
	ctx  context.Context // canceled when the process crashes

	cancel   context.CancelFunc
	closing  atomic.Bool
	stores   *store.Stores // the node's stores, from which unmount saves the commit mark and notes
	storage  *simStorage
	listener *lanListener
	traps    map[simPoint]simTrap
	pauses   simPauses
	stalled  bool // a fault has delayed the process, so a watchdog exit is legitimate

	writesResume <-chan struct{} // if non-nil, log writes block until it is closed
	stuckWrites  atomic.Int32    // number of writes blocked on writesResume
	leaderQuery  func(context.Context, time.Duration) (simLeaderResponse, error)
}

// bootstrap starts the initial members, and waits until they have formed a cluster.
func (w *simWorld) bootstrap() {
	var peers []peer.Target
	for i := range w.plan.size {
		peers = append(peers, simTarget(fmt.Sprint("n", i+1)))
	}
	for _, target := range peers {
		w.addMember(&simMember{name: target.Name, peers: peers})
	}
	w.await("the bootstrap", simLivenessLimit, func() error {
		list := w.running()
		if len(list) < w.plan.size || slices.ContainsFunc(list, func(p *simProcess) bool {
			ready, _ := p.node.Ready()
			return !ready || p.node.Settings().Version < w.plan.version
		}) {
			return errors.New("a member is not ready")
		}
		return nil
	})
}

func simTarget(name string) peer.Target { return peer.Target{Name: name, Address: name + ":1"} }

// addMember adds a simulated host with an empty disk, and starts its supervisor.
func (w *simWorld) addMember(m *simMember) *simMember {
	m.w = w
	w.locked(func() {
		m.disk = w.raft.newDisk(m.name)
		w.members = append(w.members, m)
	})
	go m.supervise()
	return m
}

func (m *simMember) supervise() {
	for r := m.w.random("supervisor " + m.name); ; time.Sleep(between(r, 0, 200*time.Millisecond)) {
		var p *simProcess
		var config Config
		m.w.locked(func() {
			if !m.retired && m.w.now() >= m.downUntil {
				p, config = m.newProcess()
			}
		})
		if p != nil {
			go p.run(config)
			<-p.ctx.Done()
		}
	}
}

// newProcess creates the member's next process and its node configuration. The caller must hold simWorld.mu.
func (m *simMember) newProcess() (*simProcess, Config) {
	w, address := m.w, m.target().Address
	p := &simProcess{simMember: m, listener: w.net.lan.listen(address), traps: map[simPoint]simTrap{}}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	m.process = p

	c := bubbleConfig()
	c.NodeName, c.Members, c.Logger = m.name, m.peers, p.logger()
	c.InMemory = p.mount()
	c.PeerListener, c.peerDial = p.listener, p.dial
	c.Now = func() time.Time { return time.Now().Add(time.Duration(m.skew.Load())) }
	c.Fatal = func(code int, err error) { go p.exit(code, err) }
	c.FreeDisk = func() (int64, error) {
		if m.lowDisk.Load() > 0 {
			return c.DiskReserve - 1, nil
		}
		return 1 << 40, nil
	}
	c.DiskReserve, c.RequestTimeout = 1<<30, w.plan.requestTimeout
	c.callEndpoint = p.callEndpoint
	c.Services, c.Workers = simServices, simWorkers(p.adaptWorker)
	c.wrapFSM = p.wrapFSM
	c.SnapshotEntries = w.plan.snapshotEntries
	c.Seed = raftfsm.DefaultSettings()
	if w.plan.version < raftfsm.StateVersion {
		c.Seed.Version, c.Seed.VersionLimit = w.plan.version, w.plan.version
	}
	w.clients.alarms.configure(&c)
	w.clients.events.configure(&c)
	return p, c
}

// callEndpoint passes a delivery to the simulated endpoint or function, unless the process has crashed.
func (p *simProcess) callEndpoint(ctx context.Context, r delivery.Request) delivery.Result {
	if p.crashed() {
		return delivery.Result{Class: delivery.Retryable, Cause: delivery.TimedOut}
	}
	if r.Channel == delivery.Function {
		return p.w.clients.events.callFunction(ctx, r)
	}
	return p.w.clients.callEndpoint(ctx, r)
}

func (p *simProcess) run(config Config) {
	n, err := Start(p.ctx, config)
	if err != nil {
		p.exit(ExitCode(err), err)
		return
	}
	query := p.newLeaderQuery(n)
	p.w.locked(func() { p.node, p.leaderQuery = n, query })
	<-p.ctx.Done()
	p.close()
}

// close closes the node. It returns false if another call got there first, since a second Close would block on a mutex.
func (p *simProcess) close() bool {
	if p.closing.Swap(true) {
		return false
	}
	p.node.Close() // fails if a write is still blocked, which after a disk error is forever
	return true
}

// exit handles a node's fatal error. Unless an injected disk fault or stall explains the error, the run fails.
func (p *simProcess) exit(code int, err error) {
	p.w.mu.Lock()
	defer p.w.mu.Unlock()
	switch {
	case p.crashed():
	case errors.Is(err, errSimDisk), code == ExitStall && p.stalled:
		p.w.reach(fmt.Sprintf("node exited after a disk fault (code %d)", code))
		p.crash(false)
	default:
		p.w.failf("%s exits with code %d: %v", p.name, code, err)
	}
}

func (p *simProcess) crashed() bool { return p.ctx.Err() != nil }

// call runs f, which calls the node, and reports whether f returned before the process crashed. A real caller would
// lose its connection in a crash, but a simulated node whose disk has failed would block the caller forever.
func (p *simProcess) call(f func()) bool {
	returned := make(chan struct{})
	go func() {
		defer close(returned)
		f()
	}()
	select {
	case <-returned:
	case <-p.ctx.Done():
	}
	return !p.crashed()
}

// crash kills the process immediately. A power loss also drops unsynced writes and data in transit to other nodes. The
// caller must hold simWorld.mu.
func (p *simProcess) crash(powerLoss bool) {
	if p.crashed() {
		return
	}
	p.w.tracef("%s: crash, power loss: %t", p.name, powerLoss)
	p.w.raft.observe()
	p.cancel()
	p.process = nil
	p.unmount(powerLoss)
	p.listener.Close()
	p.w.net.disconnect(p, powerLoss)
}

// stop crashes the member's process, if any, and keeps it down for at least d. The caller must hold simWorld.mu.
func (m *simMember) stop(d time.Duration, powerLoss bool) {
	m.downUntil = max(m.downUntil, m.w.now()+d)
	if m.process != nil {
		m.process.crash(powerLoss)
	}
}
