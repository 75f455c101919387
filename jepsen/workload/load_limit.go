package workload

import (
	"context"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

func newLimitLoad(env *Env) Load {
	l := &queueLoad{env: env}
	l.addRole(2, 0.3, collect, l.addQueue("empty", checker.Queue{}))
	l.require(3, checker.EmptyPolls)
	if env.InFlightLimit > 0 {
		h := &hoarder{limit: env.InFlightLimit}
		l.addRole(1, 0.3, h.hoard, l.addQueue("full", checker.Queue{}))
		l.require(1, checker.LimitRefusals)
	}
	return l
}

// hoarder tests the in-flight limit. It fills a queue beyond the limit and receives without ever deleting.
type hoarder struct {
	limit    int
	sent     int
	refusals int       // OverLimit errors since the last pause
	resting  time.Time // end of the current pause
}

// hoard receives until the queue returns no more messages, and then tries a long poll. Because that takes many calls,
// it pauses for a minute after reaching the in-flight limit three times.
func (h *hoarder) hoard(ctx context.Context, a *actor) {
	q := a.queue()
	if time.Now().Before(h.resting) {
		return
	}
	for ; h.sent < h.limit+maxEntries; h.sent += maxEntries {
		if a.client.SendBatch(ctx, q, a.bodies(maxEntries))[0].Outcome != history.OK {
			return
		}
	}
	for taken := 0; taken <= h.limit; {
		o := a.client.Receive(ctx, q, maxEntries-a.random.IntN(2), longest*time.Second, 0)
		if o.Error == history.OverLimit {
			h.refusals++
		}
		if len(o.Messages) == 0 {
			break
		}
		taken += len(o.Messages)
	}
	a.client.Receive(ctx, q, 1, history.QueueDefault, time.Second)
	if h.refusals == 3 {
		h.refusals, h.resting = 0, time.Now().Add(time.Minute)
	}
}
