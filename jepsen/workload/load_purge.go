package workload

import (
	"context"
	"fmt"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

func newPurgeLoad(env *Env) Load {
	l := &queueLoad{env: env}
	purged, renewed := l.addQueue("purged", checker.Queue{}), l.addQueue("renewed", checker.Queue{})
	l.addRole(2, 0.2, produceOnce, purged, renewed)
	l.addRole(3, 0.25, work, purged, renewed)
	l.addRole(1, 0.1, purge, purged)
	l.addRole(1, 0.1, renew, renewed)
	l.require(1, checker.Purges)
	return l
}

func purge(ctx context.Context, a *actor) {
	ctxtime.Sleep(ctx, time.Second) // let messages accumulate, even at a high call rate
	a.client.manage(ctx, history.Purge, a.queue(), "")
}

// renew creates the queue if it does not exist. One time in three, it deletes the queue first.
func renew(ctx context.Context, a *actor) {
	ctxtime.Sleep(ctx, time.Second)
	q := a.queue()
	if a.random.IntN(3) == 0 {
		a.client.manage(ctx, history.DeleteQueue, q, "")
	}
	a.client.manage(ctx, history.CreateQueue, q, fmt.Sprint(wholeSeconds(shortVisibility)))
}
