package cluster

import (
	"context"
	"encoding/binary"
	"time"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/raftfsm"
)

// turnTimeout is how long the leader waits for a member to confirm that a long poll's client is still connected.
const turnTimeout = time.Second

// newsKind is the type of a notification from the leader about a forwarded long poll.
type newsKind byte

const (
	newsParked newsKind = iota + 1 // no messages were available, so the poll waits and its operation number is unused
	newsTurn                       // the poll may receive now, if its client is still connected
)

// turnCall is a notification from the leader to the client's node about a forwarded long poll.
type turnCall struct {
	kind     newsKind
	id       uint64 // wait ID on the notified node
	number   uint64 // operation number that the poll had until now
	response chan turnResponse
}

// turnResponse tells the leader whether to propose the receive, and under which operation number.
type turnResponse struct {
	goOn   bool
	origin raftfsm.Origin
}

// handleTurn is the peer.Handler for the leader's notifications about forwarded long polls.
func (g *gateway) handleTurn(ctx context.Context, _ string, request []byte) []byte {
	r := callReader{data: request}
	format, kind := r.byte(), newsKind(r.byte())
	news := turnCall{kind: kind, id: r.number(), number: r.number(), response: make(chan turnResponse, 1)}
	wait := g.waits.find(news.id)
	if r.bad || format != forwardFormat || wait == nil {
		return appendTurnResponse(nil, turnResponse{})
	}
	select {
	case wait.news <- news:
	case <-ctx.Done():
		return nil
	}
	return appendTurnResponse(nil, <-news.response)
}

func appendTurn(dst []byte, news turnCall) []byte {
	dst = append(dst, forwardFormat, byte(news.kind))
	dst = binary.AppendUvarint(dst, news.id)
	return binary.AppendUvarint(dst, news.number)
}

func appendTurnResponse(dst []byte, a turnResponse) []byte {
	if !a.goOn {
		return append(dst, 0)
	}
	return raftfsm.AppendOperation(append(dst, 1), a.origin, nil)
}

// sendTurn notifies a member about a long poll that it forwarded, and returns the member's response.
func (g *gateway) sendTurn(ctx context.Context, to peer.Target, news turnCall) turnResponse {
	ctx, cancel := context.WithTimeout(ctx, turnTimeout)
	defer cancel()
	response, err := g.port.Call(ctx, to, peer.MethodTurn, appendTurn(nil, news))
	if err != nil || len(response) == 0 || response[0] == 0 {
		return turnResponse{}
	}
	op, err := raftfsm.DecodeOperation(response[1:])
	return turnResponse{goOn: err == nil, origin: op.Origin}
}
