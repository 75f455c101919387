package workload

import (
	"context"
	"slices"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

func newBatchLoad(env *Env) Load {
	l := &queueLoad{env: env}
	q := l.addQueue("batch", checker.Queue{})
	l.addRole(2, 0.2, sendFlawed, q)
	l.addRole(3, 0.4, consumeInBatches, q)
	l.require(2, checker.PartialBatches)
	return l
}

// sendFlawed sends a batch. Half of the batches contain an invalid entry that the broker must reject.
func sendFlawed(ctx context.Context, a *actor) {
	bodies := a.bodies(2 + a.random.IntN(maxEntries-1))
	if a.random.IntN(2) == 0 {
		bodies[a.random.IntN(len(bodies))] += history.Forbidden
	}
	a.client.SendBatch(ctx, a.queue(), bodies)
}

// consumeInBatches receives messages and extends or deletes them all in one batch. Half of the batches also contain an
// invalid receipt handle.
func consumeInBatches(ctx context.Context, a *actor) {
	q := a.queue()
	handles := handlesOf(a.client.Receive(ctx, q, maxEntries-1, history.QueueDefault, time.Second).Messages)
	if len(handles) > 0 && a.random.IntN(2) == 0 {
		handles = slices.Insert(handles, a.random.IntN(len(handles)+1), "no-handle")
	}
	if a.random.IntN(4) == 0 {
		a.client.changeBatch(ctx, q, handles, a.seconds(1, 5))
	} else {
		a.client.DeleteBatch(ctx, q, handles)
	}
}
