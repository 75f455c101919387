package cluster

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"sync/atomic"

	"holdfast.internal/cluster/line"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/lib/semaphore"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// The size of a receive's message bodies is known only once they are read. Small contents are used immediately. Large
// contents are dropped and read again when the client's node has reserved memory, so that neither that node nor the
// leader holds them while the receive waits.
const (
	// smallContents is the most bytes that a receive may read without reserving memory.
	smallContents = 64 << 10

	// maxSizings is how many receives may read contents of unknown size at a time.
	maxSizings = 16
)

// sizer limits concurrent reads of message bodies whose size is not yet known. Receives that must sign have their own
// slots, because they wait for a core while they hold one.
type sizer struct {
	plain   chan struct{}
	signed  semaphore.Fair
	signers chan struct{} // one slot for each goroutine that reads a body on behalf of a receive in signed
}

func newSizer(cores int) *sizer {
	return &sizer{plain: make(chan struct{}, maxSizings), signed: semaphore.Fair{Limit: maxSizings}, signers: make(chan struct{}, cores)}
}

// readSmall reads the bodies of o into memory and reports true if they total at most smallContents. Otherwise it
// replaces them with their total size in o.Omitted, unless the leader has already done so.
func (s *sizer) readSmall(queue sqs.QueueKey, o *raftfsm.Outcome) bool {
	if len(o.Bodies) == 0 {
		return o.Omitted == 0
	}
	read, size := s.read(queue, o, smallContents)
	if size > smallContents {
		o.Bodies, o.Omitted = nil, size
		return false
	}
	o.Bodies = read
	return true
}

// read reads the bodies of o, and returns their total size. It keeps at most limit bytes, so the bodies that it returns
// are complete only if the size is within that.
func (s *sizer) read(queue sqs.QueueKey, o *raftfsm.Outcome, limit int) ([]raftfsm.Fetch, int) {
	bodies, read := o.Bodies, make([]raftfsm.Fetch, len(o.Bodies))
	var size atomic.Int64
	load := func(i int) {
		content, err := bodies[i]()
		if size.Add(int64(len(content))) <= int64(limit) {
			read[i] = func() ([]byte, error) { return content, err }
		}
	}
	if needsSignatures(o) {
		s.signed.Do(queue.Account, queue.Name, func() { s.inParallel(len(bodies), load) })
	} else {
		s.inSequence(len(bodies), load)
	}
	return read, int(size.Load())
}

func needsSignatures(o *raftfsm.Outcome) bool {
	return slices.ContainsFunc(receivedIn(o), func(r sqs.Received) bool { return raftfsm.IsSigned(r.Copy) })
}

func (s *sizer) inSequence(count int, load func(i int)) {
	s.plain <- struct{}{}
	defer func() { <-s.plain }()
	for i := range count {
		load(i)
	}
}

// inParallel calls load for each index, on another goroutine whenever one of s.signers is free.
func (s *sizer) inParallel(count int, load func(i int)) {
	var waits []func()
	for i := range count {
		select {
		case s.signers <- struct{}{}:
			waits = append(waits, inBackground(func() {
				defer func() { <-s.signers }()
				load(i)
			}))
		default:
			load(i)
		}
	}
	for _, wait := range waits {
		wait()
	}
}

// inBackground starts f, and returns a function that waits for it. If f panics, that function panics instead, so that
// only the caller's request fails.
func inBackground(f func()) (wait func()) {
	panicked := make(chan any, 1)
	go func() {
		defer func() { panicked <- recover() }()
		f()
	}()
	return func() {
		if value := <-panicked; value != nil {
			panic(value)
		}
	}
}

func receivedIn(o *raftfsm.Outcome) []sqs.Received {
	result, _ := o.Result.(sqs.ReceiveMessageResult)
	return result.Messages
}

// withContents loads the bodies of a receive's outcome. It returns errReleased if it had to release the messages while
// waiting for memory; the memory is then reserved, and the caller can receive again.
func (n *Node) withContents(ctx context.Context, p *line.Poll, o raftfsm.Outcome) (raftfsm.Outcome, error) {
	forwarded := o.Bodies
	if n.sizer.readSmall(p.Command.Queue, &o) {
		return o, nil
	}
	if n.machine.AppliedIndex() < o.Index {
		// A leader on an older release sends large bodies too, and does not support fetching them again.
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
	if needsSignatures(&o) {
		o.Bodies, _ = n.sizer.read(c.Queue, &o, math.MaxInt) // a follower has none of the signatures in its cache
	}
	return o, err
}

// reload reads the bodies of a receive from this node, or from the leader if this node has not applied the receive yet.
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

// askContents fetches the bodies of a receive from the leader, or from the member that relays to it.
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
