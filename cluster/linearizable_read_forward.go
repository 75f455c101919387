package cluster

import (
	"context"
	"errors"
	"fmt"
	"runtime"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/pure/fields"
	"holdfast.internal/raftfsm"
)

// Questions travel to the leader in batches, without session or number:
//
//	request = relay · term of the sender · count · (size · command)…
//	answer  = (status · outcome, if there is one)…
//
// An answer may end early; the rest is asked again. That of a node that does not lead is empty.
const (
	maxReadBatch      = 256     // in a batch
	maxReadBatchBytes = 1 << 20 // with which a request, or an answer, is full
	readLanes         = 2       // batches on their way at a time
)

// errAskAgain says that no leader has answered this time.
var errAskAgain = errors.New("retry the read")

// forwardedRead is one on its way to the leader.
type forwardedRead struct {
	command []byte
	done    chan struct{} // closed when outcome and err are set
	outcome raftfsm.Outcome
	err     error
}

// readBatch is a request.
type readBatch struct {
	relay    bool   // a member that does not lead passes it on
	term     uint64 // that the sender was in when it had all the questions
	commands [][]byte
}

func readBatchFields(f *fields.Walk, b readBatch) readBatch {
	b.relay = f.Bool(b.relay)
	b.term = f.U64(b.term)
	b.commands = fields.List(f, b.commands, maxReadBatch, (*fields.Walk).Bytes)
	return b
}

// sendRead asks another member that leads, once. The error is errAskAgain, or one of
// Node.read.
func (g *gateway) sendRead(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) {
	r := g.tenure.Load()
	if !r.known || r.here {
		return raftfsm.Outcome{}, errAskAgain
	}
	command, err := g.services.AppendRead(nil, c)
	if err != nil {
		return raftfsm.Outcome{}, fmt.Errorf("%w: %w", errReadNotServed, err)
	}
	q := &forwardedRead{command: command, done: make(chan struct{}), err: errAskAgain}
	for queue := g.reads; ; queue = nil {
		select {
		case queue <- q:
		case <-q.done:
			return q.outcome, q.err
		case <-r.ctx.Done():
			return raftfsm.Outcome{}, errAskAgain
		case <-ctx.Done():
			return raftfsm.Outcome{}, ErrNoLeader
		}
	}
}

// sendReads sends the questions that wait, a batch at a time, until ctx is done.
func (g *gateway) sendReads(ctx context.Context) {
	for {
		select {
		case first := <-g.reads:
			runtime.Gosched() // those who are about to ask share the trip
			g.settle(g.gather(first))
		case <-ctx.Done():
			return
		}
	}
}

// gather is a batch that begins with first.
func (g *gateway) gather(first *forwardedRead) []*forwardedRead {
	batch, size := []*forwardedRead{first}, len(first.command)
	for len(batch) < maxReadBatch && size < maxReadBatchBytes {
		select {
		case q := <-g.reads:
			batch, size = append(batch, q), size+len(q.command)
		default:
			return batch
		}
	}
	return batch
}

// settle asks the leader until all of a batch is answered, or it does not answer.
func (g *gateway) settle(batch []*forwardedRead) {
	commands := make([][]byte, len(batch))
	for i, q := range batch {
		commands[i] = q.command
	}
	var response []byte
	responses := true
	for i, q := range batch {
		if len(response) == 0 && responses {
			response = g.askLeader(g.tenure.Load(), commands[i:])
		}
		if responses = len(response) > 0; responses {
			q.outcome, response, q.err = g.decodeReadResponse(response)
		}
		close(q.done)
	}
}

// askLeader sends one request, with this node's word on the term. Any failure is an empty answer.
func (g *gateway) askLeader(r *tenure, commands [][]byte) []byte {
	if !r.known || r.here {
		return nil
	}
	ctx, cancel := context.WithTimeout(r.ctx, g.group.timeout)
	defer cancel()
	var f fields.Walk
	readBatchFields(&f, readBatch{relay: r.via.Name != "", term: g.group.raft.Load().CurrentTerm(), commands: commands})
	response, _ := g.port.Call(ctx, r.to(), peer.MethodReads, f.Data) // the pings tell why
	return response
}

// handleReads is the peer.Handler of questions.
func (g *gateway) handleReads(ctx context.Context, from string, request []byte) (response []byte) {
	f := fields.Walk{Data: request, Reading: true}
	batch := readBatchFields(&f, readBatch{})
	if f.End() != nil {
		return nil
	}
	if r := g.tenure.Load(); batch.relay && r.mayRelay(from) {
		return g.askLeader(r, batch.commands)
	}
	if !g.group.confirm(ctx, from, batch.term) {
		return nil
	}
	for _, command := range batch.commands {
		if response = g.appendReadResponse(response, command); len(response) >= maxReadBatchBytes {
			break
		}
	}
	return response
}

func (g *gateway) appendReadResponse(dst, command []byte) []byte {
	c, err := g.services.DecodeGuarded(command)
	if err != nil {
		g.log.Error("malformed read request from a member", "err", err)
		return append(dst, byte(statusFault))
	}
	switch outcome, err := g.group.read(c); {
	case err == nil:
		return g.services.AppendOutcome(append(dst, byte(statusOutcome)), g.version(), &outcome)
	case errors.Is(err, raftfsm.ErrNeedsLog):
		return append(dst, byte(statusNeedsLog))
	}
	return append(dst, byte(statusFault))
}

// decodeReadResponse reads the first answer in b, which is not empty.
func (g *gateway) decodeReadResponse(b []byte) (o raftfsm.Outcome, rest []byte, err error) {
	switch callStatus(b[0]) {
	case statusOutcome:
		if o, rest, err = g.services.DecodeOutcome(b[1:]); err != nil {
			err = fmt.Errorf("%w: %w", errReadNotServed, err)
		}
		return o, rest, err
	case statusNeedsLog:
		return o, b[1:], raftfsm.ErrNeedsLog
	}
	return o, b[1:], errReadNotServed
}
