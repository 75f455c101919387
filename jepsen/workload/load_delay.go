package workload

import (
	"context"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

func newDelayLoad(env *Env) Load {
	l := &queueLoad{env: env}
	q := l.addQueue("delay", checker.Queue{Delay: 5 * time.Second})
	l.addRole(2, 0.4, sendDelayed, q)
	l.addRole(3, 0.5, collect, q)
	l.require(10, checker.DelayedMessages)
	l.requireWithFaults(2, checker.DelaysAcrossFaults)
	return l
}

func sendDelayed(ctx context.Context, a *actor) {
	delay := history.QueueDefault
	if a.random.IntN(4) > 0 {
		delay = a.seconds(3, longest)
	}
	a.client.Send(ctx, a.queue(), a.body(), delay)
}
