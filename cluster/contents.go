package cluster

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"

	"holdfast.internal/cluster/line"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// The size of a receive's messages is known only when they are read. Small contents are used at
// once. Large ones are dropped, and read again when the client's node has memory for them, so that
// neither that node nor the leader holds them for a receive that is waiting.
const (
	// smallContents is the most bytes that a receive may read without reserving memory.
	smallContents = 64 << 10

	// maxSizings is how many receives may read contents of unknown size at a time.
	maxSizings = 16
)

// sizer limits the reads of contents of unknown size.
type sizer chan struct{}

// readSmall reads the bodies of o into memory and reports true if they are small. If not, it
// replaces them with their size, unless the leader has done so.
func (s sizer) readSmall(o *raftfsm.Outcome) bool {
	if len(o.Bodies) == 0 {
		return o.Omitted == 0
	}
	s <- struct{}{}
	defer func() { <-s }()
	read, size := make([]raftfsm.Fetch, len(o.Bodies)), 0
	for i, fetch := range o.Bodies {
		content, err := fetch()
		if size += len(content); size <= smallContents {
			read[i] = func() ([]byte, error) { return content, err }
		}
	}
	if size > smallContents {
		o.Bodies, o.Omitted = nil, size
		return false
	}
	o.Bodies = read
	return true
}

func receivedIn(o *raftfsm.Outcome) []sqs.Received {
	result, _ := o.Result.(sqs.ReceiveMessageResult)
	return result.Messages
}

// withContents returns the outcome of a receive with its bodies. It returns errReleased if it had to
// release the messages while it waited for memory, which it now has.
func (n *Node) withContents(ctx context.Context, p *line.Poll, o raftfsm.Outcome) (raftfsm.Outcome, error) {
	forwarded := o.Bodies
	if n.sizer.readSmall(&o) {
		return o, nil
	}
	if n.machine.AppliedIndex() < o.Index {
		// A leader of an earlier release sends large contents too, and cannot be asked again.
		o.Bodies = forwarded
	}
	c, index, received := p.Command, o.Index, receivedIn(&o)
	if p.Memory != nil {
		stop := n.releaseBeforeExpiry(ctx, c, index, received)
		err := p.Memory.Reserve(c.Queue, o.Omitted)
		if stop() {
			return raftfsm.Outcome{}, cmp.Or(err, errReleased)
		}
		if err != nil {
			n.release(ctx, c, index, receiptsExcept(received, nil))
			return raftfsm.Outcome{}, err
		}
	}
	if len(o.Bodies) > 0 {
		return o, nil
	}
	o, err := n.reload(ctx, c.Queue, o)
	n.release(ctx, c, index, receiptsExcept(received, receivedIn(&o)))
	return o, err
}

// reload gets the bodies of a receive from this node or, while that is behind, from the leader.
func (n *Node) reload(ctx context.Context, queue sqs.QueueKey, o raftfsm.Outcome) (raftfsm.Outcome, error) {
	ctx, cancel := context.WithTimeout(ctx, receiveGrace)
	defer cancel()
	for n.machine.AppliedIndex() < o.Index {
		if n.gateway != nil {
			if reloaded, err := n.gateway.askContents(ctx, queue, &o); err == nil {
				return reloaded, nil
			}
		}
		if !ctxtime.Sleep(ctx, retryEvery) {
			return raftfsm.Outcome{}, ErrOutcomeUnknown
		}
	}
	return n.machine.Reload(queue, o), nil
}

// askContents asks the leader, or the member through which this node reaches it, to reload a receive.
func (g *gateway) askContents(ctx context.Context, queue sqs.QueueKey, o *raftfsm.Outcome) (raftfsm.Outcome, error) {
	tenure := g.tenure.Load()
	if !tenure.known || tenure.here {
		return raftfsm.Outcome{}, ErrNoLeader
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(tenure.ctx, cancel)()
	request := g.services.AppendOutcome([]byte{forwardFormat}, g.version(), o)
	request = append(binary.AppendUvarint(request, uint64(len(queue.Account))), queue.Account+queue.Name...)
	response, err := g.port.Call(ctx, tenure.to(), peer.MethodContents, request)
	if err != nil {
		return raftfsm.Outcome{}, err
	}
	reloaded, _, err := g.readResponse(response)
	return reloaded, err
}

// handleContents is the peer.Handler of askContents.
func (g *gateway) handleContents(_ context.Context, _ string, request []byte) []byte {
	r := callReader{data: request}
	format := r.byte()
	o, rest, err := g.services.DecodeOutcome(r.data)
	r.data = rest
	account := r.number()
	if err != nil || r.bad || format != forwardFormat || account > uint64(len(r.data)) {
		return errorResponse(errors.Join(errForward, err))
	}
	if g.group.machine.AppliedIndex() < o.Index {
		return errorResponse(ErrNoLeader)
	}
	o = g.group.machine.Reload(sqs.QueueKey{Account: string(r.data[:account]), Name: string(r.data[account:])}, o)
	return g.respond(&o, nil)
}
