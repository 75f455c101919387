package cluster

import (
	"cmp"
	"context"

	"holdfast.internal/cluster/courier"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// Jobs lists jobs of topics as of now. Only the leader knows which are running.
func (n *Node) Jobs(q sns.JobQuery) (page sns.JobPage) {
	running, now := n.courier.Running(), n.clock.Now()
	n.machine.View(func(v raftfsm.View) { page = v.Topics().Jobs(now, q, running) })
	for i := range page.Jobs {
		j := &page.Jobs[i]
		j.BreakerOpen = n.courier.BreakerOpen(j.Subscription, j.Health)
	}
	return page
}

// Deliveries describes those to one subscription; false if there is no such subscription.
func (n *Node) Deliveries(key sns.SubscriptionKey) (d sns.Deliveries, ok bool) {
	now := n.clock.Now()
	n.machine.View(func(v raftfsm.View) { d, ok = v.Topics().Deliveries(now, key) })
	return d, ok
}

// JobCensus describes the jobs by topic and protocol.
func (n *Node) JobCensus() (census []sns.JobCensus) {
	n.machine.View(func(v raftfsm.View) { census = v.Topics().JobCensus() })
	return census
}

// CourierStats tell of the attempts of this node.
func (n *Node) CourierStats() courier.Stats { return n.courier.Stats() }

// RetryJobs makes all jobs of a subscription due, and returns how many were not. The error
// is that of Do, or an *sns.Error.
func (n *Node) RetryJobs(ctx context.Context, key sns.SubscriptionKey) (retried int, err error) {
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

// ResumeAll resumes every subscription that was paused before the call, and returns how
// many. The error is that of Do.
func (n *Node) ResumeAll(ctx context.Context) (resumed int, err error) {
	if err := n.CatchUp(ctx); err != nil {
		return 0, err
	}
	var paused []sns.SubscriptionKey
	n.machine.View(func(v raftfsm.View) { paused = v.Topics().Paused() })
	for _, key := range paused {
		outcome, err := n.Do(ctx, sns.PauseSubscription{Subscription: key})
		if err != nil {
			return resumed, err
		}
		if outcome.Err == nil { // else it has gone meanwhile
			resumed++
		}
	}
	return resumed, nil
}
