package cluster

import (
	"context"
	"errors"
	"fmt"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// Delivery is the result of a receive.
type Delivery struct {
	Index    uint64 // log index of the receive; 0 for an empty result without a log entry
	Messages []Message
}

// Message is one message as delivered to a consumer.
type Message struct {
	sqs.Received
	Handle  string // the receipt handle
	Content []byte // the body passed to Do, in the format of sqs.ParseContent; must not be modified
}

// deliver reads the bodies of the received messages and issues their receipt handles. A message with a damaged body is
// omitted, so that it does not block the others. For the same reason, an unreadable message is not released: its
// receive count rises until it reaches the dead-letter queue.
func (n *Node) deliver(ctx context.Context, c sqs.ReceiveMessage, o raftfsm.Outcome) (Delivery, error) {
	d, messages := Delivery{Index: o.Index}, receivedIn(&o)
	if o.Err != nil || len(messages) == 0 {
		return d, o.Err
	}
	settings := n.machine.Settings()
	d.Messages = make([]Message, 0, len(messages))
	var unreadable []sqs.Received
	for i, received := range messages {
		switch content, err := o.Bodies[i](); {
		case err == nil:
			d.Messages = append(d.Messages, Message{Received: received, Handle: settings.MintHandle(received.Receipt), Content: content})
		case errors.Is(err, wal.ErrDamagedBody):
			n.damage.withheld(context.WithoutCancel(ctx), c.Queue, received, err)
			unreadable = append(unreadable, received)
		default:
			n.release(ctx, c, o.Index, receiptsExcept(messages, append(unreadable, received)))
			return Delivery{Index: o.Index}, fmt.Errorf("read body %d: %w", received.Body, err)
		}
	}
	return d, nil
}
