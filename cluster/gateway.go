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

// gateway is how the clients of a member reach the leader, wherever it is. An
// operation has a number in the node's session, and is sent again under that
// number until its answer arrives: it is executed at most once.
type gateway struct {
	node    string
	group   *group
	line    *line.Line
	sizer   sizer
	members *members
	port    *peer.Port
	elapsed func() time.Duration
	leader  func() (leader peer.Target, term uint64, known bool) // by the word of raft
	version func() uint32                                        // in which outcomes are written

	services *raftfsm.Registry
	log      *slog.Logger

	tenure atomic.Pointer[tenure]
	waits  waits
	reads  chan *forwardedRead
	calls  sync.Pool // of *[]byte: requests

	mu      sync.Mutex
	opened  *session      // nil: there is none yet, or any more
	renewed chan struct{} // closed when opened changes

	drained chan struct{} // closed: no receive waits any more
	drain   func()
}

// tenure is a time in which this node knows the same leader, and the same way to it,
// or none.
type tenure struct {
	route
	ctx context.Context // ends with the reign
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

// handle answers the other members. It is called before they are served.
func (g *gateway) handle() {
	g.port.Handle(peer.MethodPropose, g.handleProposal)
	g.port.Handle(peer.MethodReceive, g.handleReceive)
	g.port.Handle(peer.MethodContents, g.handleContents)
	g.port.Handle(peer.MethodTurn, g.handleTurn)
	g.port.Handle(peer.MethodReads, g.handleReads)
	g.port.Handle(peer.MethodTerm, g.handleTerm)
}

// loops are what has to run for the gateway to work.
func (g *gateway) loops() []func(context.Context) {
	loops := []func(context.Context){g.follow, g.keepSession, g.pollTerms}
	for range readLanes {
		loops = append(loops, g.sendReads)
	}
	return loops
}

// follow keeps track of who leads, and how to reach it, until ctx is done.
func (g *gateway) follow(ctx context.Context) {
	looks := time.NewTicker(pingEvery) // for what the pongs of others say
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

// keepSession opens a session, and another one when that has ended, until ctx is
// done.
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

// replace makes next the session if it is still the one it was.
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

// current is the session; nil while there is none, and a channel that is closed
// when that changes.
func (g *gateway) current() (*session, <-chan struct{}) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.opened, g.renewed
}

// ready reports whether operations can be numbered.
func (g *gateway) ready() bool {
	s, _ := g.current()
	return s != nil
}

// run has a command executed by the leader, in a session or, if that is nil, in the node's. Its
// time counts from began.
func (g *gateway) run(ctx context.Context, s *session, c raftfsm.Command, bodies [][]byte, began time.Duration) (raftfsm.Outcome, error) {
	if ctx.Err() != nil {
		return raftfsm.Outcome{}, ErrNoLeader
	}
	p := g.group.groupCommitter.take()
	ends := began + g.group.timeout
	p.expired.Reset(ends - g.elapsed())
	var err error
	if p.command, err = g.services.AppendCommand(p.command[:0], c, bodies); err != nil {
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
