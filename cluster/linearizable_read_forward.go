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

// Reads are forwarded to the leader in batches, without a session or operation numbers:
//
//	request  = relay · term of the sender · count · (size · command)…
//	response = (status · outcome, if there is one)…
//
// A response may cover only the first reads, and the rest are then resent. A node that is not the leader returns an
// empty response.
const (
	maxReadBatch      = 256     // maximum number of reads in a batch
	maxReadBatchBytes = 1 << 20 // size at which a request or response is full
	readLanes         = 2       // maximum number of batches in flight
)

// errAskAgain means that no leader responded to this attempt, so the read should be retried.
var errAskAgain = errors.New("retry the read")

// forwardedRead is a read that is waiting for the leader's response.
type forwardedRead struct {
	command []byte
	done    chan struct{} // closed when outcome and err are set
	outcome raftfsm.Outcome
	err     error
}

// readBatch is the request that forwards a batch of reads.
type readBatch struct {
	relay    bool   // a receiver that is not the leader should relay the batch
	term     uint64 // the sender's term after all reads in the batch had arrived
	commands [][]byte
}

func readBatchFields(f *fields.Walk, b readBatch) readBatch {
	b.relay = f.Bool(b.relay)
	b.term = f.U64(b.term)
	b.commands = fields.List(f, b.commands, maxReadBatch, (*fields.Walk).Bytes)
	return b
}

// sendRead makes one attempt to forward a read to a remote leader. It returns errAskAgain, or fails like Node.read.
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

// sendReads forwards the queued reads, one batch at a time, until ctx is done.
func (g *gateway) sendReads(ctx context.Context) {
	for {
		select {
		case first := <-g.reads:
			runtime.Gosched() // let reads that are about to be queued join this batch
			g.settle(g.gather(first))
		case <-ctx.Done():
			return
		}
	}
}

// gather returns a batch of first and the reads queued behind it, without blocking.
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

// settle forwards a batch until every read has a response or the leader fails to respond, and wakes the callers.
func (g *gateway) settle(batch []*forwardedRead) {
	commands := make([][]byte, len(batch))
	for i, q := range batch {
		commands[i] = q.command
	}
	var response []byte
	responding := true
	for i, q := range batch {
		if len(response) == 0 && responding {
			response = g.askLeader(g.tenure.Load(), commands[i:])
		}
		if responding = len(response) > 0; responding {
			q.outcome, response, q.err = g.decodeReadResponse(response)
		}
		close(q.done)
	}
}

// askLeader sends one batch of reads with this node's current term. It returns an empty response on any failure.
func (g *gateway) askLeader(r *tenure, commands [][]byte) []byte {
	if !r.known || r.here {
		return nil
	}
	ctx, cancel := context.WithTimeout(r.ctx, g.group.timeout)
	defer cancel()
	var f fields.Walk
	readBatchFields(&f, readBatch{relay: r.via.Name != "", term: g.group.raft.Load().CurrentTerm(), commands: commands})
	response, _ := g.port.Call(ctx, r.to(), peer.MethodReads, f.Data) // the ping loop reports failures
	return response
}

// handleReads is the peer.Handler for forwarded reads.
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

// decodeReadResponse decodes the first read's response in b, which must not be empty.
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
