package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
)

// errReadNotServed means that a read failed with an internal error, which the leader has logged. Reads change nothing,
// so a retry is safe.
var errReadNotServed = fmt.Errorf("%w: the read could not be served", ErrNoLeader)

// read performs a linearizable read from the leader's state, without a log entry (see confirmations and
// raftfsm.Machine.Read). It retries until the timeout. The error is ErrNoLeader or raftfsm.ErrNeedsLog.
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

// readMissing uses a linearizable read to reject a command whose queue or topic does not exist. It returns
// raftfsm.ErrNeedsLog if the resource exists. It must be called only before the first proposal: a command that may
// already have been executed must not fail with "does not exist".
func (n *Node) readMissing(ctx context.Context, c raftfsm.Command, timeout time.Duration) (raftfsm.Outcome, error) {
	if bare, _ := raftfsm.Unguard(c); !n.machine.Lacks(bare) {
		return raftfsm.Outcome{}, raftfsm.ErrNeedsLog
	}
	return n.read(ctx, c, timeout)
}

// read serves c from this node's state at the current cluster time. The caller must have confirmed leadership.
func (g *group) read(c raftfsm.Command) (raftfsm.Outcome, error) {
	outcome, err := g.machine.Read(g.clock.Now(), c)
	if err != nil && !errors.Is(err, raftfsm.ErrNeedsLog) {
		g.log.Error("linearizable read failed", "err", err)
		return raftfsm.Outcome{}, errReadNotServed
	}
	return outcome, err
}
