package workload

import (
	"context"

	"holdfast.internal/jepsen/checker"
)

func newDeadLetterLoad(env *Env) Load {
	l := &queueLoad{env: env}
	dead := l.addQueue("dead", checker.Queue{})
	deadFIFO := l.addQueue("dead", checker.Queue{FIFO: true})
	failing := l.addQueue("failing", checker.Queue{MovesTo: dead.Name, MaxReceiveCount: 3})
	failingFIFO := l.addQueue("failing", checker.Queue{MovesTo: deadFIFO.Name, MaxReceiveCount: 2, FIFO: true})
	l.addRole(2, 0.08, produceOnce, failing)
	l.addRole(1, 0.04, func(ctx context.Context, a *actor) { a.client.SendFIFO(ctx, a.queue(), a.neighbours()...) }, failingFIFO)
	l.addRole(4, 0.4, failMostly, failing, failingFIFO)
	l.addRole(3, 0.15, collect, dead, deadFIFO)
	l.require(5, checker.DeadLetters)
	return l
}

// failMostly receives messages and lets most of their visibility timeouts expire. It never deletes a message after its
// timeout, because the checker could then not report a lost dead letter.
func failMostly(ctx context.Context, a *actor) {
	q := a.queue()
	for _, m := range a.client.Receive(ctx, q, maxEntries, a.seconds(1, 2), a.seconds(0, 1)).Messages {
		switch a.random.IntN(8) {
		case 0:
			a.client.Delete(ctx, q, m.Handle)
		case 1:
			a.client.Change(ctx, q, m.Handle, a.seconds(0, 3))
		}
	}
}
