package cluster

import (
	"context"
	"errors"
	"fmt"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// Delivery is the answer to a receive.
type Delivery struct {
	Index    uint64 // of the entry that decided it; 0: an empty answer without proof
	Messages []Message
}

// Message is one message as it is handed out.
type Message struct {
	sqs.Received
	Handle  string // the receipt handle
	Content []byte // as given to Do (sqs.ParseContent reads it); must not be changed
}

// deliver fetches the contents of a receive's messages and mints their handles. A message whose body
// is damaged is left out, because it must not keep back the others. For the same reason the receive of
// a message that cannot be read counts, so that it reaches the dead-letter queue.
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
