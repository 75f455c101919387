package raftfsm

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	// ConfirmedVersion is the state version that introduced Confirmed.
	ConfirmedVersion = 4

	// confirmationWindow is how long the idempotency key of a Confirmed is remembered.
	confirmationWindow = time.Minute

	// maxConfirmations limits the remembered idempotency keys. Beyond it, the oldest are dropped early.
	maxConfirmations = 4_096
)

// Confirmed wraps a command that an operator has confirmed. It is executed only if the queue is still as the operator
// saw it, and only once, even if it is submitted repeatedly or to several nodes.
type Confirmed struct {
	// Key is the idempotency key, or zero for none. For a minute after a success, a command with the same key returns
	// the original result and index.
	Key     [16]byte
	Seen    sqs.Seen
	Command Command // one of confirmableKinds
}

// Unconfirm returns the wrapped command if c is a Confirmed, and otherwise c.
func Unconfirm(c Command) Command {
	if confirmed, ok := c.(Confirmed); ok {
		return confirmed.Command
	}
	return c
}

// confirmableKinds are the commands that a Confirmed may wrap.
var confirmableKinds = slices.DeleteFunc(slices.Concat(SQS.Commands, SNS.Commands), func(k fsm.Kind) bool {
	switch k.Zero.(type) {
	case sqs.SendMessageBatch, sqs.DeleteQueue, sqs.PurgeQueue, sqs.StartMessageMoveTask, sqs.StartCarefulMoveTask,
		sqs.RedriveMessage, sqs.DiscardMessage, sqs.ParkGroup, sqs.UnparkGroup, sqs.UnparkGroups, sns.PublishBatch:
		return false
	}
	return true
})

// confirmation is the cached outcome of a successful Confirmed.
type confirmation struct {
	key     [16]byte
	until   sqs.Time
	outcome Outcome
}

func (m *Machine) applyConfirmed(o *Outcome, c Confirmed, contents [][]byte) {
	s := &m.state
	s.confirmations = slices.DeleteFunc(s.confirmations, func(k confirmation) bool { return k.until <= s.now })
	if i := slices.IndexFunc(s.confirmations, func(k confirmation) bool { return k.key == c.Key }); i >= 0 {
		*o = s.confirmations[i].outcome
		return
	}
	if command, ok := c.Command.(sqs.Command); ok {
		check := func() *sqs.Error { return s.queues.CheckSeen(command.Target(), c.Seen, s.now) }
		if refusal := m.isolateQueue("Confirmed", command.Target(), check); refusal != nil {
			o.Err = refusal
			return
		}
	}
	inner := m.services.describe(c.Command)
	inner.bodies = contents
	m.applyToService(o, &inner)
	if o.Err != nil || c.Key == [16]byte{} {
		return
	}
	if len(s.confirmations) == maxConfirmations {
		s.confirmations = s.confirmations[1:]
	}
	s.confirmations = append(s.confirmations, confirmation{c.Key, s.now.WindowEnd(confirmationWindow), *o})
}

func confirmedFields(f *fields.Walk, c Confirmed) Confirmed {
	c = conditionFields(f, c)
	var number byte
	if f.Reading {
		number = f.Byte(0)
	}
	for _, k := range confirmableKinds {
		switch {
		case f.Reading && k.Number == number:
			c.Command = k.Read(f)
			return c
		case !f.Reading && reflect.TypeOf(k.Zero) == reflect.TypeOf(c.Command):
			f.Byte(k.Number)
			k.Write(f, c.Command)
			return c
		}
	}
	f.Fail(fmt.Errorf("%w of command to confirm", errKind))
	return c
}

// conditionFields walks the fields of a Confirmed that precede the wrapped command.
func conditionFields(f *fields.Walk, c Confirmed) Confirmed {
	f.Fixed(c.Key[:])
	c.Seen.Incarnation = f.U64(c.Seen.Incarnation)
	c.Seen.Messages = fields.List(f, c.Seen.Messages, sqs.MaxSeenMessages, seenMessageFields)
	return c
}

func seenMessageFields(f *fields.Walk, m sqs.SeenMessage) sqs.SeenMessage {
	m.Sequence = f.U64(m.Sequence)
	m.ReceiveCount = f.Int(m.ReceiveCount)
	return m
}

// skipConditions returns the encoded command that follows the conditions of a Confirmed.
func skipConditions(encoded []byte) []byte {
	f := fields.Walk{Data: encoded, Reading: true}
	conditionFields(&f, Confirmed{})
	return f.Data
}

func (r *Registry) confirmationFields(f *fields.Walk, k confirmation) confirmation {
	f.Fixed(k.key[:])
	k.until = fields.Time(f, k.until)
	k.outcome.Index = f.U64(k.outcome.Index)
	r.outcomeFields(f, &k.outcome)
	return k
}
