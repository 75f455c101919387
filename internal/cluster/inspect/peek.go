package inspect

import (
	"context"
	"fmt"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// maxPeekBytes is where a page of messages ends, whatever its limit.
const maxPeekBytes = 8 << 20

// Peek calls each for up to limit messages behind the cursor after, oldest first, with the content
// or the error of reading it. It returns the cursor of the next page, and whether there may be one.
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

// peek is one look under the lock, contents pinned.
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
