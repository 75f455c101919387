package snsworker

import (
	"cmp"
	"context"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// Node is what the operations in this file need of a node, which need not be the leader.
type Node interface {
	Do(ctx context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error)
	CatchUp(ctx context.Context) error
	View(func(raftfsm.View))
}

// RetryDeliveries makes all pending deliveries of a subscription due now, and returns how many it rescheduled.
func RetryDeliveries(ctx context.Context, n Node, key sns.SubscriptionKey) (retried int, err error) {
	for c := (sns.RetryJobs{Subscription: key}); ; {
		outcome, err := n.Do(ctx, c)
		if err = cmp.Or(err, outcome.Err); err != nil {
			return retried, err
		}
		result := outcome.Result.(sns.RetryJobsResult)
		retried += result.Retried
		if c.After = result.Next; c.After == 0 {
			return retried, nil
		}
	}
}

// ResumeAll resumes every subscription that was paused before the call, and returns how many.
func ResumeAll(ctx context.Context, n Node) (resumed int, err error) {
	if err := n.CatchUp(ctx); err != nil {
		return 0, err
	}
	var paused []sns.SubscriptionKey
	n.View(func(v raftfsm.View) { paused = v.Topics().Paused() })
	for _, key := range paused {
		outcome, err := n.Do(ctx, sns.PauseSubscription{Subscription: key})
		if err != nil {
			return resumed, err
		}
		if outcome.Err == nil { // an error means that the subscription was deleted meanwhile
			resumed++
		}
	}
	return resumed, nil
}
