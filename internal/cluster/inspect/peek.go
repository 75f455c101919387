package inspect

import (
	"context"
	"fmt"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// maxPeekBytes ends a page once its message contents reach this size, even if the message limit is not reached.
const maxPeekBytes = 8 << 20

// Peek calls each for up to limit messages that follow the cursor after, oldest first, passing the content or the read
// error. It returns the cursor of the next page, and whether more messages may follow.
func Peek(
	ctx context.Context, n Node, queue sqs.QueueKey, state sqs.MessageState, after uint64, limit int, each func(sqs.Peeked, []byte, error),
) (next uint64, more bool, _ error) {
	size := 0
	for next, more = after, true; more && limit > 0; {
		if err := ctx.Err(); err != nil {
			return next, more, fmt.Errorf("peek: %w", err)
		}
		found, fetches, ok := peek(n, queue, state, next, limit)
		if !ok {
			return next, more, sqs.NoSuchQueue()
		}
		for i, m := range found.Messages {
			content, err := fetches[i]()
			each(m, content, err)
			if size += len(content); size >= maxPeekBytes {
				return m.Sequence, true, nil
			}
		}
		next, more, limit = found.Next, found.More, limit-len(found.Messages)
	}
	return next, more, nil
}

// peek reads one page under the state machine's lock, and pins the bodies so that they can be fetched afterwards.
func peek(n Node, queue sqs.QueueKey, state sqs.MessageState, after uint64, limit int) (page sqs.PeekResult, fetches []raftfsm.Fetch, ok bool) {
	now := n.Now()
	n.View(func(v raftfsm.View) {
		page, ok = v.Queues().Peek(queue, now, state, after, limit)
		for _, m := range page.Messages {
			fetch, found := v.Body(m.Body, m.Copy)
			if !found {
				fetch = func() ([]byte, error) { return nil, fmt.Errorf("read body %d: %w", m.Body, raftfsm.ErrNoBody) }
			}
			fetches = append(fetches, fetch)
		}
	})
	return page, fetches, ok
}
