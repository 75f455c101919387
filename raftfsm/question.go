package raftfsm

import (
	"errors"
	"fmt"
	"runtime/debug"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// ErrNeedsLog says that a command may change something, so that only an entry can answer it.
var ErrNeedsLog = errors.New("command needs the log")

// IsQuestion reports whether c never changes anything.
func IsQuestion(c Command) bool {
	switch c.(type) {
	case sqs.Question, sns.Question:
		return true
	}
	return false
}

// Probe is a question that costs nothing and is never refused. It tells the leader's applied index
// and, under a guard, whether the premises hold.
func Probe() Command { return sqs.ListQueues{Limit: 1} } // of no account

// AppendQuestion encodes a command for Read at another node, which needs no bodies.
func AppendQuestion(dst []byte, c Command) ([]byte, error) {
	return AppendCommand(dst, c, make([][]byte, bodiesOf(c)))
}

// Read answers, from the state as it is and at a time, a question, or a command about a
// queue or topic that does not exist. Outcome.Index is the applied index. The error is
// ErrNeedsLog for all other commands, or tells of a panic, which has changed nothing.
func (m *Machine) Read(now sqs.Time, c Command) (o Outcome, err error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	defer func() {
		if m.letPanic {
			return
		}
		if p := recover(); p != nil {
			o, err = Outcome{}, fmt.Errorf("%s panicked: %v\n%s", CommandName(c), p, debug.Stack())
		}
	}()
	c, premises := Unguard(c)
	if !m.holdsLocked(premises) {
		return Outcome{Index: m.state.applied, Err: ErrOutdated}, nil
	}
	now = max(now, m.state.now)
	switch c := c.(type) {
	case sqs.Question:
		o = outcomeOf(m.state.queues.Answer(now, c))
	case sns.Question:
		o = outcomeOf(m.state.topics.Answer(now, c))
	default:
		var missing bool
		if o, missing = m.state.missing(c); !missing {
			return Outcome{}, ErrNeedsLog
		}
	}
	o.Index = m.state.applied
	return o, nil
}

// missing is the outcome of a command about a queue or topic that does not exist.
func (s *state) missing(c Command) (Outcome, bool) {
	switch c := c.(type) {
	case sqs.Command:
		result, refusal, missing := s.queues.Missing(c)
		return outcomeOf(result, refusal), missing
	case sns.Command:
		result, refusal, missing := s.topics.Missing(c)
		return outcomeOf(result, refusal), missing
	}
	return Outcome{}, false
}

func outcomeOf[E interface {
	*sqs.Error | *sns.Error
	error
}](result Result, refusal E) Outcome {
	if refusal != nil {
		return Outcome{Err: refusal}
	}
	return Outcome{Result: result}
}
