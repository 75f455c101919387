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

// readLoad is the load of Register on nodes that may change.
type readLoad struct{ queueLoad }

func newReadLoad(env *Env) Load {
	l := &readLoad{queueLoad{env: env}}
	l.addQueue("reads", checker.Queue{})
	l.require(20, checker.TagReads)
	return l
}

// Run does not wait for one call before it makes the next: a node that hangs must hold
// reads that began after the others had moved on.
func (l *readLoad) Run(ctx context.Context, rate float64) {
	var calls sync.WaitGroup
	defer calls.Wait()
	q, uncut := l.queues[0].Queue, context.WithoutCancel(ctx)
	pause := time.Duration(float64(time.Second) / min(rate, maxReadRate))
	free := make(chan *Client, maxReadRate) // the others are dropped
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

// maxReadRate bounds the calls a second, and so those that a node which hangs can hold.
const maxReadRate = 100
