package workload

import (
	"context"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

func newStandardLoad(env *Env) Load {
	l := &queueLoad{env: env}
	q := l.addQueue("standard", checker.Queue{})
	l.addRole(3, 0.15, produceOnce, q)
	l.addRole(6, 0.4, work, q)
	l.require(30, checker.MessagesSent)
	l.require(10, checker.Redeliveries)
	l.require(10, checker.VisibilityChanges)
	if len(env.Nodes()) > 1 {
		l.require(5, checker.HandlesAcrossNodes)
	}
	l.requireWithFaults(3, checker.LeasesAcrossFaults)
	l.requireWithFaults(1, checker.HandlesAcrossFaults)
	return l
}

// work consumes messages. One time in six, it instead receives with a visibility timeout that outlasts a node restart,
// and lets the timeout expire.
func work(ctx context.Context, a *actor) {
	if a.random.IntN(6) == 0 {
		a.client.Receive(ctx, a.queue(), 2, a.seconds(longest/2, longest), time.Second)
		return
	}
	a.consumeOnce(ctx, (*actor).receive)
}

// collect deletes whatever it receives.
func collect(ctx context.Context, a *actor) {
	q := a.queue()
	a.client.DeleteBatch(ctx, q, handlesOf(a.client.Receive(ctx, q, maxEntries, history.QueueDefault, time.Second).Messages))
}
