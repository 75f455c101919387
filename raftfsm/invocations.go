package raftfsm

import (
	"strings"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/servicerole"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// functionSenderID is the SenderId of the messages in a function's failure queue.
const functionSenderID = "AIDAHOLDFASTLAMBDA000"

// isFromFunction reports whether a record was sent to a function's failure queue.
func isFromFunction(m *sns.Message) bool { return strings.Contains(m.TopicARN, ":function:") }

// failureOutlet is the sns.Outlet and the sns.FailureOutlet of an sns.EndInvocation.
type failureOutlet struct {
	outlet
	event sns.MessageID
}

// Store also tells a trace of the failed event about the record.
func (o failureOutlet) Store(record []byte) uint64 {
	body := o.outlet.Store(record)
	if w := o.watching(o.index); w != nil {
		w.step(Step{Kind: stepStored, Body: body, MessageID: sqs.MessageID(o.event)})
	}
	return body
}

func (o failureOutlet) Region() string { return o.state.settings.Region }

func (o failureOutlet) Allows(from sns.FailureSender, to target.Destination) (allowed bool, steps int) {
	if o.state.settings.Access != PoliciesEnforce {
		return true, 0
	}
	key := ResourceKey{Account: to.Account, Name: to.Name, Topic: to.Kind == target.Topic}
	resource := o.resourceLocked(key)
	result := o.permissions.roles.Decide(servicerole.Assumption{
		RoleARN: from.RoleARN, SourceARN: from.FunctionARN, Identities: o.state.identities.State, Scope: o.state.settings.ARNs(), Now: o.state.now,
	}, resource.Parsed(), nil, sendAction(key.ID()))
	return result.Denial == "", result.Steps + len(resource.text)/policyBytesPerStep
}

func (o failureOutlet) Exists(queue sns.QueueARN) bool { return o.state.queues.Has(queueKeyOf(queue)) }

// Send leaves the copy's receiver empty, so that no subscription's redrive takes the message for its own dead letter.
func (o failureOutlet) Send(queue sns.QueueARN, body uint64, size int) sns.Outcome {
	return o.send(sqs.CopyEntry{Queue: queueKeyOf(queue), Body: body, Size: size, Copy: sqs.Copy{Shape: uint8(sns.Raw)}})
}

func endInvocationFields(f *fields.Walk, c sns.EndInvocation) sns.EndInvocation {
	const maxMessages = 2 // for OnFailure and DeadLetterConfig
	c.Report.Subscription = subscriptionKeyFields(f, c.Report.Subscription)
	c.Report.Job = f.U64(c.Report.Job)
	c.Report.Attempt = f.U32(c.Report.Attempt)
	c.Report.Verdict = sns.Verdict(f.Byte(byte(c.Report.Verdict)))
	c.Report.Status = fields.UpTo(f, c.Report.Status, 1<<16-1)
	c.Report.Detail = f.Text(c.Report.Detail)
	f.Fixed(c.Event[:])
	c.OfFailure = f.Bool(c.OfFailure)
	c.Sender = sns.FailureSender{FunctionARN: f.Text(c.Sender.FunctionARN), RoleARN: f.Text(c.Sender.RoleARN)}
	c.Messages = fields.List(f, c.Messages, maxMessages, func(f *fields.Walk, m sns.FailureMessage) sns.FailureMessage {
		m.Destination = f.Text(m.Destination)
		return m
	})
	return c
}
