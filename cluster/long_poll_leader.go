package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"holdfast.internal/cluster/line"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// forwardedReceive is the leader's side of a receive that another member forwarded (see clientReceive).
type forwardedReceive struct {
	*gateway
	from   peer.Target
	id     uint64 // wait ID on the forwarding member
	origin raftfsm.Origin
	left   time.Duration
	began  time.Duration
}

// handleReceive is the peer.Handler for forwarded receives.
func (g *gateway) handleReceive(ctx context.Context, from string, request []byte) []byte {
	r := callReader{data: request}
	call := receiveCall{proposalCall: r.head()}
	call.wait, call.waited, call.id = time.Duration(r.signed())*time.Millisecond, r.millis(), r.number()
	op, err := r.operation()
	if err != nil {
		return errorResponse(fmt.Errorf("read receive: %w", err))
	}
	command, err := g.services.DecodeGuarded(op.Command)
	command, premises := raftfsm.Unguard(command)
	if premises == nil { // the sender predates state version 3, and treats access as open
		premises = new(raftfsm.Premises)
	}
	c, ok := command.(sqs.ReceiveMessage)
	if err != nil || !ok {
		return errorResponse(fmt.Errorf("read receive: %w", errors.Join(errForward, err)))
	}
	target, err := g.members.target(from)
	if err != nil {
		return errorResponse(err)
	}
	if call.relay && !g.group.leading.Load() {
		return g.relayReceive(ctx, target, call, op)
	}
	v := forwardedReceive{gateway: g, from: target, id: call.id, origin: op.Origin, left: call.left, began: g.elapsed()}
	outcome, err := g.line.Receive(ctx, &line.Poll{
		Command: c, Premises: *premises, Wait: call.wait, Waited: call.waited, Again: call.again, Remote: true,
		Turn: v.turn, Parked: v.parked, Propose: v.propose,
	})
	if call.reload {
		g.sizer.readSmall(c.Queue, &outcome)
	}
	return g.respond(&outcome, err)
}

func (v *forwardedReceive) propose(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) {
	return v.group.proposeOnce(ctx, c, v.origin, v.left-(v.elapsed()-v.began))
}

// parked notifies the client's node that the receive is waiting. It does not wait for a response: a lost notification
// only keeps the operation number open for longer.
func (v *forwardedReceive) parked() {
	news := turnCall{kind: newsParked, id: v.id, number: v.origin.Number}
	go v.sendTurn(context.Background(), v.from, news)
}

// turn asks the client's node whether the client is still connected, and gets the operation number for the proposal. A
// member that is down is not asked, because each of its polls would block the polls behind it for turnTimeout.
func (v *forwardedReceive) turn(ctx context.Context) bool {
	if !v.members.isUp(v.from.Name) {
		return false
	}
	a := v.sendTurn(ctx, v.from, turnCall{kind: newsTurn, id: v.id, number: v.origin.Number})
	v.origin = a.origin
	return a.goOn
}
