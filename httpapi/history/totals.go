package history

import (
	"time"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/pure/clustertime"
)

// Computing the current totals reads every queue in the cluster, and each open overview page polls for them. So the
// result is cached for one millisecond per queuesPerMillisecond queues, up to longestReuse.
const (
	queuesPerMillisecond = 20
	longestReuse         = 5 * time.Second
)

// presentTotals caches the current totals. It is valid until it expires or the store receives another sample.
type presentTotals struct {
	of      func(account string) metricstore.ChartRow
	after   metricstore.Minute
	expires clustertime.Time
}

// Total returns the history of an account's queues added up. An empty account means all accounts.
func (r *Recorder) Total(account string) Record {
	r.mu.Lock()
	defer r.mu.Unlock()
	last, _ := r.store.Last()
	if now := r.node.Now(); r.totals == nil || now >= r.totals.expires || last != r.totals.after {
		queues := r.node.Queues()
		reuse := min(time.Duration(len(queues)/queuesPerMillisecond)*time.Millisecond, longestReuse)
		r.totals = &presentTotals{r.queues.PresentTotals(now, queueReadings(now, queues)), last, now.Add(reuse)}
	}
	present := r.totals.of(account)
	return r.record(queueMetrics, r.queues.PastTotal(present.At.Add(-Span), account), present)
}
