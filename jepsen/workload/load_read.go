package workload

import (
	"context"
	"strconv"
	"sync"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

// readLoad is like Register, which writes and reads a queue tag, but allows the set of nodes to change.
type readLoad struct{ queueLoad }

func newReadLoad(env *Env) Load {
	l := &readLoad{queueLoad{env: env}}
	l.addQueue("reads", checker.Queue{})
	l.require(20, checker.TagReads)
	return l
}

// Run starts each call without waiting for the previous one. Only a read that reaches a hung node after the other nodes
// have accepted newer writes can reveal a stale response.
func (l *readLoad) Run(ctx context.Context, rate float64) {
	var calls sync.WaitGroup
	defer calls.Wait()
	q, uncut := l.queues[0].Queue, context.WithoutCancel(ctx)
	pause := time.Duration(float64(time.Second) / min(rate, maxReadRate))
	free := make(chan *Client, maxReadRate) // idle clients; any beyond the capacity are dropped
	for i := 0; ctxtime.Sleep(ctx, pause); i++ {
		var c *Client
		select {
		case c = <-free:
		default:
			c = l.env.client(int(l.env.processes.Add(1)), history.Direct)
		}
		calls.Go(func() {
			if i%4 == 0 {
				c.Tag(uncut, q, strconv.Itoa(i))
			} else {
				c.ReadTag(uncut, q)
			}
			select {
			case free <- c:
			default:
			}
		})
	}
}

// maxReadRate limits the calls per second, and therefore how many can pile up on a hung node.
const maxReadRate = 100
