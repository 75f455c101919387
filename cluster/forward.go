package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"holdfast.internal/cluster/line"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// forwardFormat is the first byte of requests between a client's node and the leader:
//
//	proposal = format 1 · flags · ms left · operation
//	receive  = format 1 · flags · ms left · wait · ms waited · wait ID · operation
//	turn     = format 1 · newsKind · wait ID · operation number that is no longer in use
//	contents = format 1 · outcome · length of the account · account · queue name
//
// The responses are:
//
//	proposal, receive = status · (outcome · contents | size of the contents · outcome | name of the leader | text)
//	contents          = the same
//	turn              = alive · operation
//
// Integers are varints; flags, newsKind and alive are single bytes. An operation is encoded as in a log entry, and has
// no command in a turn response.
const forwardFormat = 1

// Flags of a forwarded request.
const (
	flagGrows  = 1 << iota // the command grows the state, so it is subject to backpressure
	flagAgain              // an earlier attempt may have executed the command
	flagRelay              // a receiver that is not the leader should relay the request to the leader
	flagReload             // the response to a receive may omit large bodies
)

// callStatus is the first byte of the response to a forwarded request.
type callStatus byte

const (
	statusOutcome    callStatus = iota + 1 // an outcome follows
	statusNotLeader                        // not executed; the name of the leader follows, if it is known
	statusNotApplied                       // not executed in time
	statusUnknown                          // may have been executed
	statusOverloaded                       // not executed: ErrOverloaded
	statusFault                            // internal error; its text follows
	statusNeedsLog                         // reads only: raftfsm.ErrNeedsLog
	statusOmitted                          // receives with flagReload only: the size of the omitted bodies and the outcome follow
)

var errForward = errors.New("malformed request or response")

// proposalCall is the header of a forwarded request.
type proposalCall struct {
	left   time.Duration // time until the request's deadline
	grows  bool
	again  bool
	relay  bool
	reload bool
}

func (c *proposalCall) flags() (flags byte) {
	if c.grows {
		flags |= flagGrows
	}
	if c.again {
		flags |= flagAgain
	}
	if c.relay {
		flags |= flagRelay
	}
	if c.reload {
		flags |= flagReload
	}
	return flags
}

func appendProposal(dst []byte, c proposalCall, o raftfsm.Origin, command []byte) []byte {
	dst = append(dst, forwardFormat, c.flags())
	dst = appendMillis(dst, c.left)
	return raftfsm.AppendOperation(dst, o, command)
}

// receiveCall is the header of a forwarded receive.
type receiveCall struct {
	proposalCall
	wait   time.Duration // long-poll wait time; negative selects the queue's default
	waited time.Duration // part of the wait time that has already passed
	id     uint64        // wait ID on the calling node
}

func appendReceive(dst []byte, c receiveCall, o raftfsm.Origin, command []byte) []byte {
	dst = append(dst, forwardFormat, c.flags())
	dst = appendMillis(dst, c.left)
	dst = binary.AppendVarint(dst, c.wait.Milliseconds())
	dst = appendMillis(dst, c.waited)
	dst = binary.AppendUvarint(dst, c.id)
	return raftfsm.AppendOperation(dst, o, command)
}

func appendMillis(dst []byte, d time.Duration) []byte {
	return binary.AppendUvarint(dst, uint64(max(d, 0).Milliseconds()))
}

// callReader reads the fields of a request; after an error all are zero.
type callReader struct {
	data []byte
	bad  bool
}

func (r *callReader) byte() byte {
	if len(r.data) == 0 {
		r.bad = true
		return 0
	}
	b := r.data[0]
	r.data = r.data[1:]
	return b
}

func (r *callReader) number() uint64 {
	v, n := binary.Uvarint(r.data)
	if n <= 0 {
		r.data, r.bad = nil, true
		return 0
	}
	r.data = r.data[n:]
	return v
}

func (r *callReader) signed() int64 {
	v, n := binary.Varint(r.data)
	if n <= 0 {
		r.data, r.bad = nil, true
		return 0
	}
	r.data = r.data[n:]
	return v
}

func (r *callReader) millis() time.Duration {
	const longest = uint64(24 * time.Hour / time.Millisecond)
	return time.Duration(min(r.number(), longest)) * time.Millisecond
}

// head reads the header that proposals and receives share.
func (r *callReader) head() (c proposalCall) {
	if r.byte() != forwardFormat {
		r.data, r.bad = nil, true
	}
	flags := r.byte()
	c.grows, c.again, c.relay = flags&flagGrows != 0, flags&flagAgain != 0, flags&flagRelay != 0
	c.reload = flags&flagReload != 0
	c.left = r.millis()
	return c
}

// operation decodes the rest of the request as an operation.
func (r *callReader) operation() (raftfsm.Operation, error) {
	if r.bad {
		return raftfsm.Operation{}, errForward
	}
	return raftfsm.DecodeOperation(r.data)
}

// handleProposal is the peer.Handler for forwarded commands.
func (g *gateway) handleProposal(ctx context.Context, from string, request []byte) []byte {
	r := callReader{data: request}
	call := r.head()
	op, err := r.operation()
	if err != nil {
		return errorResponse(fmt.Errorf("read proposal: %w", err))
	}
	switch {
	case g.group.leading.Load():
	case call.relay:
		return g.relayProposal(ctx, from, call, op)
	default:
		return g.notLeader()
	}
	p := g.group.groupCommitter.take()
	p.command, p.origin = op.Command, op.Origin // no copy needed: the handler owns the request buffer
	p.expired.Reset(call.left)
	if call.grows {
		size := int64(len(p.command)) + commandOverhead
		if err := g.group.admission.admit(ctx, p.expired.C, size); err != nil {
			g.group.groupCommitter.recycle(p)
			return errorResponse(err)
		}
		p.held = size
	}
	if err := g.group.groupCommitter.submit(ctx, p); err != nil {
		return errorResponse(err)
	}
	response := g.respond(&p.outcome, p.err)
	g.group.groupCommitter.recycle(p)
	return response
}

// respond encodes the result of a forwarded operation. If this node has lost leadership, the response names the new
// leader.
func (g *gateway) respond(o *raftfsm.Outcome, err error) []byte {
	if errors.Is(err, ErrNoLeader) || errors.Is(err, line.ErrMoved) {
		return g.notLeader()
	}
	if err != nil {
		return errorResponse(err)
	}
	if o.Omitted > 0 {
		return g.services.AppendOutcome(binary.AppendUvarint([]byte{byte(statusOmitted)}, uint64(o.Omitted)), g.version(), o)
	}
	size := 64
	if len(o.Bodies) > 0 {
		size = 4 << 10
	}
	b := append(make([]byte, 0, size), byte(statusOutcome))
	b = g.services.AppendOutcome(b, g.version(), o)
	for _, fetch := range o.Bodies {
		content, err := fetch()
		switch {
		case errors.Is(err, wal.ErrDamagedBody):
			b = append(b, 0)
			continue
		case err != nil:
			return errorResponse(fmt.Errorf("read body: %w", err))
		}
		b = binary.AppendUvarint(b, uint64(len(content))+1)
		b = append(b, content...)
	}
	return b
}

// notLeader returns a statusNotLeader response with the leader that the local Raft knows. It does not use the tenure's
// leader, which may come from other members' stale reports and could send the caller to a partitioned node.
func (g *gateway) notLeader() []byte {
	response := []byte{byte(statusNotLeader)}
	if leader, _, known := g.leader(); known && leader.Name != g.node {
		response = append(response, leader.Name...)
	}
	return response
}

func errorResponse(err error) []byte {
	switch {
	case errors.Is(err, ErrNoLeader):
		return []byte{byte(statusNotApplied)}
	case errors.Is(err, ErrOutcomeUnknown):
		return []byte{byte(statusUnknown)}
	case errors.Is(err, ErrOverloaded):
		return []byte{byte(statusOverloaded)}
	}
	return append([]byte{byte(statusFault)}, err.Error()...)
}

// readResponse decodes the response to a forwarded request. The error is nil, ErrNoLeader (with a leader hint if the
// other node has one), ErrOutcomeUnknown, ErrOverloaded or an internal error.
func (g *gateway) readResponse(b []byte) (o raftfsm.Outcome, leader string, err error) {
	if len(b) == 0 {
		return o, "", errForward
	}
	rest := b[1:]
	switch callStatus(b[0]) {
	case statusOutcome:
		o, err = g.readOutcome(rest)
		return o, "", err
	case statusOmitted:
		r := callReader{data: rest}
		if size := r.number(); !r.bad && size > 0 && size <= peer.MaxFrame {
			o, _, err = g.services.DecodeOutcome(r.data)
			o.Omitted = int(size)
			return o, "", err
		}
	case statusNotLeader:
		return o, string(rest), ErrNoLeader
	case statusNotApplied:
		return o, "", ErrNoLeader
	case statusUnknown:
		return o, "", ErrOutcomeUnknown
	case statusOverloaded:
		return o, "", ErrOverloaded
	case statusFault:
		return o, "", fmt.Errorf("the leader returned an error: %s", rest)
	}
	return o, "", errForward
}

// readOutcome reads an outcome and its contents, which alias b.
func (g *gateway) readOutcome(b []byte) (raftfsm.Outcome, error) {
	o, rest, err := g.services.DecodeOutcome(b)
	if err != nil {
		return raftfsm.Outcome{}, fmt.Errorf("read response: %w", err)
	}
	r := callReader{data: rest}
	for len(r.data) > 0 {
		size := r.number()
		switch {
		case size == 0 && !r.bad:
			o.Bodies = append(o.Bodies, func() ([]byte, error) { return nil, wal.ErrDamagedBody })
		case r.bad || size-1 > uint64(len(r.data)):
			return raftfsm.Outcome{}, fmt.Errorf("read response: %w", errForward)
		default:
			content := r.data[: size-1 : size-1]
			r.data = r.data[size-1:]
			o.Bodies = append(o.Bodies, func() ([]byte, error) { return content, nil })
		}
	}
	return o, nil
}
