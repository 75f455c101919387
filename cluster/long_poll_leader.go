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

// forwardedReceive is a receive of another member's client in the line of this one.
type forwardedReceive struct {
	*gateway
	from   peer.Target
	id     uint64 // of the wait, there
	origin raftfsm.Origin
	left   time.Duration
	began  time.Duration
}

// handleReceive is the peer.Handler of receives.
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
	if premises == nil { // of a member before state version 3, to which access is open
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
		g.sizer.readSmall(&outcome)
	}
	return g.respond(&outcome, err)
}

func (v *forwardedReceive) propose(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) {
	return v.group.proposeOnce(ctx, c, v.origin, v.left-(v.elapsed()-v.began))
}

// parked tells the member of the client. It does not wait for the answer: if it is
// lost, the number stays in use for longer than it must.
func (v *forwardedReceive) parked() {
	news := turnCall{kind: newsParked, id: v.id, number: v.origin.Number}
	go v.sendTurn(context.Background(), v.from, news)
}

// turn asks the member of the client whether that is still there, and takes the
// number under which the receive is to be proposed. A member that is down is not asked:
// each of its receives would hold up those behind it for turnTimeout.
func (v *forwardedReceive) turn(ctx context.Context) bool {
	if !v.members.isUp(v.from.Name) {
		return false
	}
	a := v.sendTurn(ctx, v.from, turnCall{kind: newsTurn, id: v.id, number: v.origin.Number})
	v.origin = a.origin
	return a.goOn
}
