package cluster

import (
	"context"
	"errors"
	"time"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/raftfsm"
)

// errTenureOver cancels a forwarded call when the leader, or the route to it, changes.
var errTenureOver = errors.New("another leader")

// The leader's deadline for a forwarded command is earlier than the caller's by 1/responseShare of the request timeout.
// That leaves time for a response saying why the command was not executed; without one, the outcome would be unknown.
const responseShare = 100

// operation is the state of one command across all attempts to have the leader execute it.
type operation struct {
	*gateway
	numbering
	p        *proposal // nil once abandoned to the group committer
	grows    bool
	admitted bool          // the command has passed this node's admission
	ends     time.Duration // deadline, on the elapsed clock
	hint     peer.Target   // the leader according to the last response, if any
	over     bool          // no time is left for another attempt
}

// run retries the command until it has a response or the deadline passes.
func (o *operation) run(ctx context.Context) (raftfsm.Outcome, error) {
	for o.enlist(ctx) {
		r := o.tenure.Load()
		outcome, err := o.attempt(ctx, r)
		if err == nil {
			err = o.refusal(o.gateway, &outcome)
		}
		switch {
		case err == nil:
			return outcome, o.finish(true, nil)
		case errors.Is(err, errForgotten):
			return raftfsm.Outcome{}, o.finish(false, err)
		case errors.Is(err, errAnew) && !o.over:
			continue
		case errors.Is(err, ErrOutcomeUnknown):
			o.maybe = true
		case errors.Is(err, ErrOverloaded) && !o.maybe, !errors.Is(err, ErrOverloaded) && !errors.Is(err, ErrNoLeader):
			return raftfsm.Outcome{}, o.finish(false, err)
		}
		if o.over || !o.pause(ctx, r) {
			break
		}
	}
	if o.maybe {
		return raftfsm.Outcome{}, o.finish(false, ErrOutcomeUnknown)
	}
	return raftfsm.Outcome{}, o.finish(false, ErrNoLeader)
}

// enlist assigns the operation a session number if it has none. It returns false if no session opens in time.
func (o *operation) enlist(ctx context.Context) bool {
	for o.session == nil {
		s, renewed := o.current()
		if s != nil {
			o.session = s
			break
		}
		select {
		case <-renewed:
		case <-o.p.expired.C:
			return false
		case <-ctx.Done():
			return false
		}
	}
	if o.origin.Number == 0 {
		o.origin = o.session.begin(o.p.acks)
		o.p.acks = o.origin.Acks
	}
	return true
}

// attempt sends the command once to the leader of r. The error is nil, ErrNoLeader, ErrOutcomeUnknown, ErrOverloaded or
// an internal error.
func (o *operation) attempt(ctx context.Context, r *tenure) (raftfsm.Outcome, error) {
	switch {
	case o.hint.Name != "":
		to := o.hint
		o.hint = peer.Target{}
		return o.forward(ctx, r, to)
	case !r.known || r.here && !o.group.leading.Load():
		return raftfsm.Outcome{}, ErrNoLeader
	case r.here:
		return o.proposeHere(ctx)
	}
	return o.forward(ctx, r, r.to())
}

// proposeHere proposes the command on this node.
func (o *operation) proposeHere(ctx context.Context) (raftfsm.Outcome, error) {
	o.p.origin = o.origin
	if o.grows && !o.admitted {
		size := int64(len(o.p.command)) + commandOverhead
		if err := o.group.admission.admit(ctx, o.p.expired.C, size); err != nil {
			o.over = true
			return raftfsm.Outcome{}, err
		}
		o.p.held, o.admitted = size, true
	}
	if err := o.group.groupCommitter.submit(ctx, o.p); err != nil {
		o.p, o.over = nil, true
		return raftfsm.Outcome{}, err
	}
	return o.p.outcome, o.p.err
}

// forward sends the command to another member, if enough time is left for a response.
func (o *operation) forward(ctx context.Context, r *tenure, to peer.Target) (raftfsm.Outcome, error) {
	call := proposalCall{left: o.ends - o.elapsed() - o.group.timeout/responseShare, grows: o.grows, relay: to == r.via}
	if call.left <= 0 {
		o.over = true
		return raftfsm.Outcome{}, ErrNoLeader
	}
	buf := o.calls.Get().(*[]byte)
	*buf = appendProposal((*buf)[:0], call, o.origin, o.p.command)
	pending, err := o.port.Start(r.ctx, to, peer.MethodPropose, *buf)
	o.recycleCall(buf)
	if err != nil {
		return raftfsm.Outcome{}, ErrNoLeader
	}
	var response []byte
	select {
	case reply, ok := <-pending.Reply():
		response, err = pending.Result(reply, ok)
	case <-r.ctx.Done():
		response, err = pending.Cancel(errTenureOver)
	case <-o.p.expired.C:
		o.over = true
		response, err = pending.Cancel(context.DeadlineExceeded)
	case <-ctx.Done():
		o.over = true
		response, err = pending.Cancel(ctx.Err())
	}
	if err != nil {
		return raftfsm.Outcome{}, callError(err)
	}
	outcome, leader, err := o.readResponse(response)
	o.hint = o.hinted(leader, to, r)
	return outcome, err
}

// hinted resolves the leader hint in a response from member by. It returns the zero Target if the hint names by, this
// node, the leader of r (to which a route is already known), or a member that does not respond to pings.
func (g *gateway) hinted(leader string, by peer.Target, r *tenure) peer.Target {
	if leader == "" || leader == by.Name || leader == g.node || leader == r.leader.Name || g.members.isDeaf(leader) {
		return peer.Target{}
	}
	target, err := g.members.target(leader)
	if err != nil {
		return peer.Target{}
	}
	return target
}

// callError maps a failed peer call to ErrNoLeader if the request was never sent, and otherwise to ErrOutcomeUnknown.
func callError(err error) error {
	if errors.Is(err, peer.ErrNotSent) {
		return ErrNoLeader
	}
	return ErrOutcomeUnknown
}

// pause waits before the next attempt. It returns false if no time is left or the node is closing.
func (o *operation) pause(ctx context.Context, r *tenure) bool {
	if o.group.groupCommitter.isClosed() {
		return false
	}
	select {
	case <-r.ctx.Done():
		return true
	case <-time.After(retryEvery):
		return true
	case <-o.p.expired.C:
	case <-ctx.Done():
	}
	return false
}

// finish acknowledges the operation's number, recycles its proposal and returns err. told is true if the operation,
// with the acknowledgments that it carried, is known to have been applied.
func (o *operation) finish(told bool, err error) error {
	o.retire(told)
	if o.p != nil {
		o.group.groupCommitter.recycle(o.p)
	}
	return err
}

// maxPooledCall is the largest buffer kept for the next request.
const maxPooledCall = 64 << 10

func (g *gateway) recycleCall(buf *[]byte) {
	if cap(*buf) <= maxPooledCall {
		g.calls.Put(buf)
	}
}
