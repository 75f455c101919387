package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
)

// errReadNotServed says that a question met a fault, which the leader has logged. As with every
// question, nothing was done.
var errReadNotServed = fmt.Errorf("%w: the read could not be served", ErrNoLeader)

// read has the leader answer from its state, without an entry (raftfsm.Machine.Read). It tries
// until there is an answer or no time. The error is ErrNoLeader or raftfsm.ErrNeedsLog.
func (n *Node) read(ctx context.Context, c raftfsm.Command, timeout time.Duration) (raftfsm.Outcome, error) {
	g := n.group
	if n.gateway == nil && g.leading.Load() && ctx.Err() == nil {
		return g.read(c)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for ctx.Err() == nil {
		if g.confirm(ctx, "", 0) {
			return g.read(c)
		}
		if n.gateway != nil {
			if outcome, err := n.gateway.sendRead(ctx, c); !errors.Is(err, errAskAgain) {
				return outcome, err
			}
		}
		if g.groupCommitter.isClosed() || !ctxtime.Sleep(ctx, retryEvery) {
			break
		}
	}
	return raftfsm.Outcome{}, ErrNoLeader
}

// readMissing answers a command about a queue or topic that does not exist, like a question.
// The error is raftfsm.ErrNeedsLog if it exists. This comes before the command is proposed for the
// first time and never after: one that may be stored must not be told that its queue is gone.
func (n *Node) readMissing(ctx context.Context, c raftfsm.Command, timeout time.Duration) (raftfsm.Outcome, error) {
	if bare, _ := raftfsm.Unguard(c); !n.machine.Lacks(bare) {
		return raftfsm.Outcome{}, raftfsm.ErrNeedsLog
	}
	return n.read(ctx, c, timeout)
}

// read answers from this node's state, at its cluster time. The leadership is confirmed.
func (g *group) read(c raftfsm.Command) (raftfsm.Outcome, error) {
	outcome, err := g.machine.Read(g.clock.Now(), c)
	if err != nil && !errors.Is(err, raftfsm.ErrNeedsLog) {
		g.log.Error("linearizable read failed", "err", err)
		return raftfsm.Outcome{}, errReadNotServed
	}
	return outcome, err
}
