package raftfsm

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"holdfast.internal/pure/fields"
	"holdfast.internal/sqs"
)

const (
	// sessionWindow is the idle time after which a session expires.
	sessionWindow = 15 * time.Minute

	// maxOpenNumbers limits both a session's cached results and its ranges of finished numbers.
	maxOpenNumbers = 16_384

	// maxSessions limits the open sessions; beyond it, the longest idle one ends. A node opens one session at startup,
	// so only constant restarts reach the limit.
	maxSessions = 1_024
)

// OpenSession opens a client session, in which each operation is executed at most once (see Origin). If the session
// already exists, it is only renewed.
type OpenSession struct {
	Session uint64 // session ID: random, nonzero and never reused
	Node    string // name of the node that owns the session, for operators
}

// SessionReason is the reason for a SessionError.
type SessionReason byte

// The reasons why a session rejects an operation.
const (
	SessionUnknown SessionReason = iota + 1 // the session was never opened, or has ended
	NumberFinished                          // the operation was already acknowledged or abandoned
	SessionFull                             // the session has too many unacknowledged results
)

func (r SessionReason) String() string {
	switch r {
	case SessionUnknown:
		return "unknown session"
	case NumberFinished:
		return "operation number already completed"
	case SessionFull:
		return "session is full"
	}
	return fmt.Sprintf("reason %d", byte(r))
}

// SessionError means that an operation was rejected by its session. This attempt was not executed, but an earlier
// attempt may have been, unless the reason is SessionFull.
type SessionError struct {
	Session, Number uint64
	Reason          SessionReason
}

func (e *SessionError) Error() string {
	return fmt.Sprintf("operation %d of session %x: %v", e.Number, e.Session, e.Reason)
}

// sessions is the table of client sessions, which make retries safe. A node that gets no response, for example after a
// leader change, cannot know whether its command was committed. It proposes the command again with the same session and
// operation number (see Origin), and the command executes at most once. Each number is in one of three states:
//
//   - Open: the command is executed, and its outcome is cached.
//   - Executed: a retry gets the cached outcome and the original index.
//   - Finished: a later operation acknowledged the number, and the outcome was dropped. A delayed retry is rejected
//     with a *SessionError, as is any operation of an unknown session.
//
// The session is checked before the preconditions, so a request that is authorized again still executes only once.
//
// Reads and receives are exceptions. Reads and empty receives are not cached, because executing them again is harmless.
// A retried receive returns those of its messages that are still in flight, and is executed again if there are none.
//
// The table is replicated state, guarded by Machine.mu, and bounded by maxSessions, maxOpenNumbers and sessionWindow.
// Expiry uses cluster time and is checked on lookup, so it is deterministic and needs no ticks.
type sessions struct {
	list []*session
	due  sqs.Time // no session in list expires before this time; 0 if list is empty
}

// session tracks the operations that one node has proposed since it opened the session.
type session struct {
	id       uint64
	node     string
	usedAt   sqs.Time
	finished NumberRanges
	kept     map[uint64]kept // cached outcomes that are not yet acknowledged, by operation number
}

// kept is the cached outcome of an executed operation. It has no message bodies; a retried receive pins them again.
type kept struct {
	index  uint64
	result any
	err    error
}

// find expires idle sessions, and returns the session id (or nil) with its index or insertion point in s.list.
func (s *sessions) find(id uint64, now sqs.Time) (*session, int) {
	if s.due != 0 && s.due <= now {
		s.expire(now)
	}
	i, ok := slices.BinarySearchFunc(s.list, id, func(s *session, id uint64) int {
		switch {
		case s.id < id:
			return -1
		case s.id > id:
			return 1
		}
		return 0
	})
	if !ok {
		return nil, i
	}
	return s.list[i], i
}

func (s *sessions) expire(now sqs.Time) {
	s.list = slices.DeleteFunc(s.list, func(s *session) bool { return s.usedAt.WindowEnd(sessionWindow) <= now })
	s.due = 0
	for _, left := range s.list {
		s.expect(left)
	}
}

// expect lowers s.due to the expiry time of added, if that is earlier.
func (s *sessions) expect(added *session) {
	if end := added.usedAt.WindowEnd(sessionWindow); s.due == 0 || end < s.due {
		s.due = end
	}
}

func (s *sessions) open(c OpenSession, now sqs.Time) error {
	if c.Session == 0 {
		return &SessionError{Reason: SessionUnknown}
	}
	known, i := s.find(c.Session, now)
	if known != nil {
		known.usedAt = now
		return nil
	}
	opened := &session{id: c.Session, node: c.Node, usedAt: now, kept: map[uint64]kept{}}
	s.list = slices.Insert(s.list, i, opened)
	s.expect(opened)
	if len(s.list) > maxSessions {
		s.endIdlest()
	}
	return nil
}

func (s *sessions) endIdlest() {
	idlest := slices.MinFunc(s.list, func(a, b *session) int { return int(a.usedAt - b.usedAt) })
	s.list = slices.DeleteFunc(s.list, func(s *session) bool { return s == idlest })
}

// begin applies an operation's acknowledgments, even if the operation is then rejected, and looks up its number. It
// returns an error, or the cached response, or known == false if the operation is to be executed.
func (s *session) begin(o Origin, now sqs.Time) (response kept, known bool, err error) {
	s.usedAt = now
	for _, r := range o.Acks {
		s.finish(r)
	}
	if s.finished.Has(o.Number) {
		return kept{}, false, &SessionError{s.id, o.Number, NumberFinished}
	}
	response, known = s.kept[o.Number]
	if !known && len(s.kept) >= maxOpenNumbers {
		return kept{}, false, &SessionError{s.id, o.Number, SessionFull}
	}
	return response, known, nil
}

// finish marks the operation numbers in r as finished, and drops their cached results.
func (s *session) finish(r NumberRange) {
	if r.First > r.Last {
		return
	}
	s.forget(r)
	s.finished = s.finished.Add(r)
	if len(s.finished) > maxOpenNumbers {
		s.closeOldestGap()
	}
}

// closeOldestGap finishes the oldest open numbers. No client can have more than maxOpenNumbers in use.
func (s *session) closeOldestGap() {
	oldest := NumberRange{0, s.finished[1].Last}
	s.forget(oldest)
	s.finished = slices.Replace(s.finished, 0, 2, oldest)
}

func (s *session) forget(r NumberRange) {
	if r.Last-r.First >= uint64(len(s.kept)) {
		maps.DeleteFunc(s.kept, func(n uint64, _ kept) bool { return n >= r.First && n <= r.Last })
		return
	}
	for n := r.First; n-1 != r.Last; n++ {
		delete(s.kept, n)
	}
}

// isRepeatable reports whether executing the command again is harmless, because it was a read or an empty receive. Such
// outcomes are not cached, so a long poll can be proposed many times under one operation number.
func isRepeatable(c *command, o *Outcome) bool {
	received, ok := o.Result.(sqs.ReceiveMessageResult)
	return ok && len(received.Messages) == 0 || c.Read
}

// applyInSession applies a command at most once per session and operation number.
func (m *Machine) applyInSession(o *Outcome, origin Origin, premises *Premises, c *command) {
	s, _ := m.state.sessions.find(origin.Session, m.state.now)
	if s == nil {
		o.Err = &SessionError{origin.Session, origin.Number, SessionUnknown}
		return
	}
	response, known, err := s.begin(origin, m.state.now)
	switch {
	case err != nil:
		o.Err = err
		return
	case known && m.repeatResponse(o, c.value, response):
		return
	}
	delete(s.kept, origin.Number)
	m.applyGuarded(o, premises, c)
	if !isRepeatable(c, o) {
		s.kept[origin.Number] = kept{o.Index, o.Result, o.Err}
	}
}

// repeatResponse fills o with the cached response for a retried operation. For a receive, it includes only the messages
// whose receipts are still valid. If there are none it returns false, and the receive must be executed again.
func (m *Machine) repeatResponse(o *Outcome, c Command, response kept) bool {
	received, ok := response.result.(sqs.ReceiveMessageResult)
	if !ok {
		o.Index, o.Result, o.Err = response.index, response.result, response.err
		return true
	}
	var current []sqs.Received
	for _, r := range received.Messages {
		m.isolate(o.Index, "CheckReceipt", func() { // if the check panics, the message is treated as gone
			if m.state.queues.Holds(c.(sqs.ReceiveMessage).Queue, r.Receipt, m.state.now) {
				current = append(current, r)
			}
		})
	}
	if len(current) == 0 {
		return false
	}
	o.Index, o.Result = response.index, sqs.ReceiveMessageResult{Messages: current}
	o.Bodies = m.pin(current)
	return true
}

// freeze returns a copy of s that later operations do not change.
func (s *sessions) freeze() sessions {
	frozen := sessions{list: make([]*session, len(s.list)), due: s.due}
	for i, live := range s.list {
		c := *live
		c.finished, c.kept = slices.Clone(live.finished), maps.Clone(live.kept)
		frozen.list[i] = &c
	}
	return frozen
}

// inOrder reports whether the sessions are sorted by ID and their finished ranges are valid.
func (s *sessions) inOrder() bool {
	for i, one := range s.list {
		if i > 0 && s.list[i-1].id >= one.id || !one.finished.isValid() {
			return false
		}
	}
	return true
}

func openSessionFields(f *fields.Walk, c OpenSession) OpenSession {
	c.Session = f.U64(c.Session)
	c.Node = f.Text(c.Node)
	return c
}

func (r *Registry) sessionsFields(f *fields.Walk, s sessions) sessions {
	s.list = fields.List(f, s.list, maxSessions, r.sessionFields)
	s.due = fields.Time(f, s.due)
	return s
}

// numberedResult is a cached outcome with its operation number, as stored in a snapshot.
type numberedResult struct {
	number uint64
	kept
}

// results returns the session's cached outcomes, sorted by operation number.
func (s *session) results() []numberedResult {
	list := make([]numberedResult, 0, len(s.kept))
	for _, number := range slices.Sorted(maps.Keys(s.kept)) {
		list = append(list, numberedResult{number, s.kept[number]})
	}
	return list
}

func (r *Registry) sessionFields(f *fields.Walk, s *session) *session {
	if s == nil {
		s = &session{}
	}
	s.id = f.U64(s.id)
	s.node = f.Text(s.node)
	s.usedAt = fields.Time(f, s.usedAt)
	s.finished = fields.List(f, s.finished, maxOpenNumbers, numberRangeFields)
	results := fields.List(f, s.results(), maxOpenNumbers, r.numberedResultFields)
	if f.Reading {
		s.kept = make(map[uint64]kept, len(results))
		for _, n := range results {
			s.kept[n.number] = n.kept
		}
	}
	return s
}

func (r *Registry) numberedResultFields(f *fields.Walk, n numberedResult) numberedResult {
	n.number = f.U64(n.number)
	n.index = f.U64(n.index)
	o := Outcome{Result: n.result, Err: n.err}
	r.outcomeFields(f, &o)
	n.result, n.err = o.Result, o.Err
	return n
}
