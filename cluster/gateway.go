package cluster

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"holdfast.internal/cluster/line"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/failpoint"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
)

// gateway routes the requests of a member's clients to the leader, whether that is this node or another, and retries
// them across leader changes without executing any twice.
//
// The node opens a replicated session (keepSession), and each operation takes the next number in it. The state machine
// stores the outcome under that number, and returns it if the number arrives again. A forwarded attempt is canceled
// and resent when the tenure ends, because a call to a paused or partitioned leader would hang for seconds. A node that
// cannot reach the leader sends through one other member (relay).
//
// Invariants:
//
//   - An operation keeps its number until it has a response or proof that it was not executed. Of the transport errors,
//     only peer.ErrNotSent is such a proof.
//   - The number is acknowledged when the operation ends, even without a response. Acknowledgments are piggybacked on
//     later operations; once one is applied, the outcome is freed and a late copy is rejected.
//   - At its deadline, an operation fails with ErrOutcomeUnknown if any attempt may have executed, and otherwise with
//     ErrNoLeader or ErrOverloaded.
//   - If the session expires, the node opens a new one. Operations that may have executed fail with ErrOutcomeUnknown,
//     and the others take new numbers.
//
// gateway.mu, session.mu and waits.mu are leaf locks, and none is held during a peer call.
type gateway struct {
	node    string
	group   *group
	line    *line.Line
	sizer   *sizer
	members *members
	port    *peer.Port
	elapsed func() time.Duration
	leader  func() (leader peer.Target, term uint64, known bool) // returns the leader that the local Raft knows
	version func() uint32                                        // returns the state version in which outcomes are encoded

	services *raftfsm.Registry
	log      *slog.Logger

	tenure atomic.Pointer[tenure]
	waits  waits
	reads  chan *forwardedRead
	calls  sync.Pool // pool of *[]byte for encoding requests

	mu      sync.Mutex
	opened  *session      // current session; nil while none is open
	renewed chan struct{} // closed when opened changes

	drained chan struct{} // closed when the node drains, after which no receive may wait
	drain   func()
}

// tenure lasts while the leader, and this node's route to it, stay the same. The leader may be unknown.
type tenure struct {
	route
	ctx context.Context // canceled when the tenure ends
	end context.CancelFunc
}

func newGateway(n *Node) *gateway {
	g := &gateway{
		node: n.config.NodeName, group: n.group, line: n.line, sizer: n.sizer, members: n.members, port: n.port,
		elapsed: n.config.Elapsed, leader: n.group.leader, log: n.config.Logger,
		services: n.machine.Services(), version: n.machine.Version, reads: make(chan *forwardedRead, maxReadBatch),
		renewed: make(chan struct{}), drained: make(chan struct{}),
	}
	g.drain = sync.OnceFunc(func() { close(g.drained) })
	g.calls.New = func() any { return new([]byte) }
	g.waits.open = map[uint64]*remoteWait{}
	g.tenure.Store(newTenure(context.Background(), route{}))
	return g
}

func newTenure(ctx context.Context, way route) *tenure {
	r := &tenure{route: way}
	r.ctx, r.end = context.WithCancel(ctx)
	return r
}

// handle registers the gateway's peer handlers. It must be called before the peer port serves requests.
func (g *gateway) handle() {
	g.port.Handle(peer.MethodPropose, g.handleProposal)
	g.port.Handle(peer.MethodReceive, g.handleReceive)
	g.port.Handle(peer.MethodContents, g.handleContents)
	g.port.Handle(peer.MethodTurn, g.handleTurn)
	g.port.Handle(peer.MethodReads, g.handleReads)
	g.port.Handle(peer.MethodTerm, g.handleTerm)
}

// loops returns the background loops that must run for the gateway to work.
func (g *gateway) loops() []func(context.Context) {
	loops := []func(context.Context){g.follow, g.keepSession, g.pollTerms}
	for range readLanes {
		loops = append(loops, g.sendReads)
	}
	return loops
}

// follow starts a new tenure whenever the leader or the route to it changes, until ctx is done.
func (g *gateway) follow(ctx context.Context) {
	looks := time.NewTicker(pingEvery) // ping responses can also change the route
	defer looks.Stop()
	detour := detour{log: g.log}
	for ctx.Err() == nil {
		changed := g.group.changed()
		before, next := g.tenure.Load(), g.route()
		if next != before.route || before.ctx.Err() != nil {
			g.tenure.Store(newTenure(ctx, next))
			before.end()
		}
		detour.note(next, g.members.elapsed())
		select {
		case <-changed:
		case <-looks.C:
		case <-ctx.Done():
		}
	}
	g.tenure.Load().end()
}

// keepSession opens a session, and a new one whenever it expires, until ctx is done.
func (g *gateway) keepSession(ctx context.Context) {
	for ctx.Err() == nil && !g.group.isRemoved() {
		if have, renewed := g.current(); have != nil {
			select {
			case <-renewed:
			case <-ctx.Done():
			}
			continue
		}
		opened := newSession()
		outcome, err := g.run(ctx, &session{}, raftfsm.OpenSession{Session: opened.id, Node: g.node}, nil, g.elapsed())
		if err == nil && outcome.Err == nil {
			g.replace(nil, opened)
			g.log.Info("session opened", "index", outcome.Index)
			continue
		}
		g.log.Debug("cannot open session", "err", errors.Join(err, outcome.Err))
		ctxtime.Sleep(ctx, retryEvery)
	}
}

// replace sets the current session to next, provided that it is still before.
func (g *gateway) replace(before, next *session) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.opened != before {
		return
	}
	g.opened = next
	close(g.renewed)
	g.renewed = make(chan struct{})
}

// current returns the open session, or nil, and a channel that is closed when the session changes.
func (g *gateway) current() (*session, <-chan struct{}) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.opened, g.renewed
}

// ready reports whether a session is open.
func (g *gateway) ready() bool {
	s, _ := g.current()
	return s != nil
}

// run has the leader execute a command in session s, or in the node's current session if s is nil. The request timeout
// counts from began.
func (g *gateway) run(ctx context.Context, s *session, c raftfsm.Command, bodies [][]byte, began time.Duration) (raftfsm.Outcome, error) {
	if ctx.Err() != nil {
		return raftfsm.Outcome{}, ErrNoLeader
	}
	p := g.group.groupCommitter.take()
	ends := began + g.group.timeout
	p.expired.Reset(ends - g.elapsed())
	var err error
	if p.command, err = g.services.AppendCommand(p.bufferFor(bodies), c, bodies); err != nil {
		g.group.groupCommitter.recycle(p)
		return raftfsm.Outcome{}, err
	}
	o := operation{
		gateway: g, numbering: numbering{session: s}, p: p, grows: g.group.machine.Grows(c), ends: ends,
	}
	outcome, err := o.run(ctx)
	failpoint.Pass(failpoint.BeforeAnswer)
	return outcome, err
}
