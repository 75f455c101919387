package worker

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"holdfast.internal/cluster/line"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// errNotProposed ends the long poll of AwaitMessages at the point where it would propose a receive.
var errNotProposed = errors.New("the receive was not proposed")

// AwaitMessages long-polls a queue without receiving. It returns when a message may be available, after 20 seconds,
// when ctx is done, or when the node drains or loses leadership. Waiting writes no log entry.
//
// It is separate from Receive so that a worker need not reserve capacity while it waits, and never has to cancel a
// receive, which would leave messages in flight with no consumer.
func (n Node) AwaitMessages(ctx context.Context, queue sqs.QueueKey) {
	_, _ = n.LongPolls.Receive(ctx, &line.Poll{
		Command:  sqs.ReceiveMessage{Queue: queue},
		Premises: raftfsm.Premises{Enforced: n.Machine.Settings().Access == raftfsm.PoliciesEnforce},
		Wait:     sqs.MaxWaitTime,
		Propose: func(context.Context, raftfsm.Command) (raftfsm.Outcome, error) {
			return raftfsm.Outcome{}, errNotProposed
		},
	})
}

// Message is a received message. It takes little memory until Node.Read is called.
type Message struct {
	sqs.Received
	queue sqs.QueueKey
	fetch raftfsm.Fetch
}

// Receive receives the available messages without long polling. It always writes a log entry, even for an empty queue.
func (n Node) Receive(ctx context.Context, c sqs.ReceiveMessage) ([]Message, error) {
	outcome, err := n.Do(context.WithoutCancel(ctx), c)
	if err = cmp.Or(err, outcome.Err); err != nil {
		return nil, err
	}
	received := outcome.Result.(sqs.ReceiveMessageResult).Messages
	messages := make([]Message, len(received))
	for i, r := range received {
		messages[i] = Message{Received: r, queue: c.Queue, fetch: outcome.Bodies[i]}
	}
	return messages, nil
}

// Read returns a message's content as a client would receive it. For a message delivered by a topic, that is the SNS
// envelope or the raw message.
func (n Node) Read(ctx context.Context, m *Message) (sqs.Content, error) {
	stored, err := m.fetch()
	if err != nil {
		n.ReportUnreadable(ctx, m.queue, m.Received, err)
		return sqs.Content{}, fmt.Errorf("read body %d: %w", m.Body, err)
	}
	return sqs.ParseContent(stored)
}
