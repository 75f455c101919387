package workload

import (
	"context"

	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

func newMoveLoad(env *Env) Load {
	l := &queueLoad{env: env}
	target := l.addQueue("move-target", checker.Queue{})
	dead := l.addQueue("move-dead", checker.Queue{MovesTo: target.Name})
	source := l.addQueue("move-source", checker.Queue{MovesTo: dead.Name, MaxReceiveCount: 1})
	l.addRole(2, 0.2, produceOnce, source)
	l.addRole(2, 0.3, failMostly, source)
	l.addRole(1, 0.1, glance, dead)
	l.addRole(2, 0.1, func(ctx context.Context, a *actor) { a.move(ctx, dead, target) })
	l.addRole(2, 0.15, collect, target)
	l.require(5, checker.MovedByTasks)
	return l
}

// glance receives one message and lets its visibility timeout expire.
func glance(ctx context.Context, a *actor) {
	a.client.Receive(ctx, a.queue(), 1, history.QueueDefault, 0)
}

// move starts a message move task that is slow enough to overlap with faults, and cancels one task in three.
func (a *actor) move(ctx context.Context, from, to *ownQueue) {
	var task *string
	start := history.Operation{Kind: history.StartMove, Queue: from.Name}
	a.client.recordSQS(ctx, start, func(ctx context.Context, api *sqs.Client, _ *history.Operation) error {
		out, err := api.StartMessageMoveTask(ctx, &sqs.StartMessageMoveTaskInput{
			SourceArn: &from.arn, DestinationArn: &to.arn, MaxNumberOfMessagesPerSecond: new(5 + a.random.Int32N(50)),
		})
		if err == nil {
			task = out.TaskHandle
		}
		return err
	})
	if task == nil || a.random.IntN(3) > 0 {
		return
	}
	ctxtime.Sleep(ctx, a.seconds(0, 3)/10)
	cancel := history.Operation{Kind: history.CancelMove, Queue: from.Name}
	a.client.recordSQS(ctx, cancel, func(ctx context.Context, api *sqs.Client, _ *history.Operation) error {
		_, err := api.CancelMessageMoveTask(ctx, &sqs.CancelMessageMoveTaskInput{TaskHandle: task})
		return err
	})
}
