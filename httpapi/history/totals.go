package history

import (
	"time"

	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sqs"
)

// maxAccounts is the number of totals that are kept: the busiest accounts, and the whole cluster.
const maxAccounts = 100

// Adding up the present reads every queue of the cluster, and each open overview page polls for it. All callers share
// the result for a millisecond per queuesPerMillisecond queues, up to longestReuse.
const (
	queuesPerMillisecond = 20
	longestReuse         = 5 * time.Second
)

// totals is the history of the queues added up by account.
type totals struct {
	*ring
	last map[string]reading // the latest round

	current            map[string]reading // newer than last, or nil
	currentAt, expires clustertime.Time
}

// Total returns the history of an account's queues added up. An empty account means all accounts.
func (r *Recorder) Total(account string) Record {
	r.mu.Lock()
	defer r.mu.Unlock()
	t := r.totals
	if now := r.node.Now(); t.current == nil || now >= t.expires {
		queues := r.node.Queues()
		reuse := min(time.Duration(len(queues)/queuesPerMillisecond)*time.Millisecond, longestReuse)
		t.current, t.currentAt, t.expires = r.sum(queues), now, now.Add(reuse)
	}
	present := t.current[account]
	present.account = account
	return r.record(t.ring, queueMetrics, t.currentAt, present, 0)
}

// sum adds up the queues by account, and all of them under "". It must run before the queues' ring gets the round.
// The counters of a total grow by the increments of the queues, so deleting a queue does not decrease them.
func (r *Recorder) sum(queues []sqs.QueueCensus) map[string]reading {
	now, sums := r.node.Now(), map[string]reading{}
	for account, last := range r.totals.last {
		sums[account] = reading{subject: last.subject, counters: last.counters}
	}
	for i := range queues {
		q := queueReading(now, &queues[i])
		increments := r.queues.candidateOf(q).sample.counts
		if increments == unknownCounts {
			increments = [counters]uint32{}
		}
		sums[""] = sums[""].plus("", q, increments)
		if q.account != "" {
			sums[q.account] = sums[q.account].plus(q.account, q, increments)
		}
	}
	return sums
}

func (r reading) plus(account string, q reading, increments [counters]uint32) reading {
	const visible, inFlight, oldest = 0, 1, 2
	r.account = account
	r.backlog += q.backlog
	r.gauges[visible] += q.gauges[visible]
	r.gauges[inFlight] += q.gauges[inFlight]
	r.gauges[oldest] = max(r.gauges[oldest], q.gauges[oldest])
	for i, n := range increments {
		r.counters[i] += n
	}
	return r
}
