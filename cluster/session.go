package cluster

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"sync"

	"holdfast.internal/raftfsm"
)

// maxAcks limits the ranges of acknowledged numbers that one operation carries. The rest go with the next operation.
const maxAcks = 256

// errAnew means that an operation's number was rejected and nothing was executed, so it must be retried under a new
// number.
var errAnew = fmt.Errorf("%w: operation number rejected", ErrNoLeader)

// errForgotten means that an operation's outcome can never be learned, because its session has expired or its number
// was already acknowledged.
var errForgotten = fmt.Errorf("%w: the result is no longer stored", ErrOutcomeUnknown)

// session numbers the operations of this node's clients, so that each can be resent until its response arrives without
// being executed twice (see gateway and raftfsm.OpenSession). It is safe for concurrent use.
type session struct {
	id uint64 // 0 for idempotent operations, which need no session

	mu        sync.Mutex
	last      uint64
	responded raftfsm.NumberRanges // finished numbers whose acknowledgment has yet to be sent
}

func newSession() *session {
	var id [8]byte
	_, _ = rand.Read(id[:]) // never fails
	return &session{id: binary.LittleEndian.Uint64(id[:]) | 1}
}

// begin assigns the next operation number and attaches pending acknowledgments, which it stores in buf's backing array.
func (s *session) begin(buf []raftfsm.NumberRange) raftfsm.Origin {
	if s.id == 0 {
		return raftfsm.Origin{}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last++
	told := min(len(s.responded), maxAcks)
	o := raftfsm.Origin{Session: s.id, Number: s.last, Acks: append(buf[:0], s.responded[:told]...)}
	s.responded = s.responded[:copy(s.responded, s.responded[told:])]
	return o
}

// end queues the acknowledgment of an operation that got its response or was abandoned. Unless told is true, the
// acknowledgments that the operation carried may not have been applied, so they are queued again.
func (s *session) end(o raftfsm.Origin, told bool) {
	if o.Number == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.responded = s.responded.Add(raftfsm.NumberRange{First: o.Number, Last: o.Number})
	if told {
		return
	}
	for _, r := range o.Acks {
		s.responded = s.responded.Add(r)
	}
}

// numbering holds the session and number of one operation across its attempts.
type numbering struct {
	session *session
	origin  raftfsm.Origin
	maybe   bool // an attempt under this number may have been executed
}

// refusal checks an outcome for a session error, and returns nil if the outcome is for the client. Otherwise it returns
// errAnew (retry under a new number), ErrNoLeader (retry later) or errForgotten (do not retry).
func (n *numbering) refusal(g *gateway, outcome *raftfsm.Outcome) error {
	refused, ok := outcome.Err.(*raftfsm.SessionError) //nolint:errorlint // an Outcome.Err is never wrapped
	switch {
	case !ok:
		return nil
	case refused.Reason == raftfsm.SessionFull:
		return ErrNoLeader
	case n.maybe:
		return errForgotten
	case refused.Reason == raftfsm.SessionUnknown:
		g.replace(n.session, nil)
		n.session, n.origin = nil, raftfsm.Origin{}
	default:
		n.retire(true)
	}
	return errAnew
}

// retire acknowledges the number, so that nothing more is executed under it. told is true if the acknowledgments that
// the operation carried are known to have been applied.
func (n *numbering) retire(told bool) {
	if n.session != nil {
		n.session.end(n.origin, told)
	}
	n.origin, n.maybe = raftfsm.Origin{}, false
}
