package admin

import (
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/sqs"
)

// figureMetrics exports the queue statistics of QueueFigures. Rates are omitted because Prometheus can compute them.
var figureMetrics = []queueMetric{
	{
		"poison_messages", "Messages in the queue that have been received at least three times.",
		prometheus.GaugeValue, func(q *queueReading) float64 { return float64(q.Poison.Count) },
	},
	{
		"age_of_oldest_poison_message_seconds", "Age of the oldest message that has been received at least three times.",
		prometheus.GaugeValue, func(q *queueReading) float64 { return q.poisonAge.Seconds() },
	},
	{
		"locked_groups", "FIFO message groups whose first message has been received but not deleted.",
		prometheus.GaugeValue, func(q *queueReading) float64 { return float64(q.LockedGroups) },
	},
	{
		"longest_group_lock_seconds", "Longest time for which a message has been blocking its FIFO message group.",
		prometheus.GaugeValue, func(q *queueReading) float64 { return q.lockAge.Seconds() },
	},
	{
		"parked_groups", "FIFO message groups that are parked.",
		prometheus.GaugeValue, func(q *queueReading) float64 { return float64(q.ParkedGroups) },
	},
	{
		"paused", "1 if the queue is paused, otherwise 0.",
		prometheus.GaugeValue, func(q *queueReading) float64 { return float64(q.paused) },
	},
	{
		"time_to_drain_seconds", "Estimated time until the queue is empty at current rates; +Inf if the backlog is not shrinking.",
		prometheus.GaugeValue, func(q *queueReading) float64 { return q.drainSeconds },
	},
	{
		"processing_time_p99_seconds", "99th percentile of the time between receiving and deleting recent messages.",
		prometheus.GaugeValue, func(q *queueReading) float64 { return q.Activity.Processing.P99.Seconds() },
	},
	{
		"lapsed_leases_total", "Visibility timeouts that expired before the message was deleted.",
		prometheus.CounterValue, func(q *queueReading) float64 { return float64(q.Activity.LapsedLeases) },
	},
	{
		"outdated_deletes_total", "Deletes with a receipt handle whose visibility timeout had expired.",
		prometheus.CounterValue, func(q *queueReading) float64 { return float64(q.Activity.OutdatedDeletes) },
	},
	{
		"outdated_visibility_changes_total", "Visibility changes with a receipt handle whose visibility timeout had expired.",
		prometheus.CounterValue, func(q *queueReading) float64 { return float64(q.Activity.OutdatedChanges) },
	},
}

func drainSeconds(q *sqs.QueueCensus) float64 {
	if d, ok := q.TimeToDrain(); ok {
		return d.Seconds()
	}
	return math.Inf(1)
}

// addFigures adds the statistics of queue q to r, a sum over many queues. The sum has no message group names.
func (r *queueReading) addFigures(q *queueReading) {
	r.Poison.Count += q.Poison.Count
	r.poisonAge = max(r.poisonAge, q.poisonAge)
	r.LockedGroups += q.LockedGroups
	r.ParkedGroups += q.ParkedGroups
	r.paused += q.paused
	r.lockAge = max(r.lockAge, q.lockAge)
	r.drainSeconds = max(r.drainSeconds, q.drainSeconds)
	sum, a := &r.Activity, &q.Activity
	sum.Processing.P99 = max(sum.Processing.P99, a.Processing.P99)
	sum.LapsedLeases += a.LapsedLeases
	sum.OutdatedDeletes += a.OutdatedDeletes
	sum.OutdatedChanges += a.OutdatedChanges
}

// namedLockAge is how long a FIFO message group must be locked before its name is used as a label value. In a healthy
// queue, every scrape would otherwise find a different group and start a new series.
const namedLockAge = time.Minute

// groupDescriptions describes the metrics that have a message group label. Each has at most one series per queue.
type groupDescriptions struct{ locked, noisy *prometheus.Desc }

func newGroupDescriptions(fixed prometheus.Labels) groupDescriptions {
	labels := []string{"account", "queue", "group"}
	return groupDescriptions{
		locked: prometheus.NewDesc("holdfast_sqs_longest_locked_group_waiting_messages",
			"Messages waiting in the longest-blocked FIFO message group, once it has been blocked for a minute.", labels, fixed),
		noisy: prometheus.NewDesc("holdfast_sqs_noisiest_group_messages", "Messages in the largest noisy message group.", labels, fixed),
	}
}

func (d groupDescriptions) collect(out chan<- prometheus.Metric, q *queueReading) {
	if g := q.LongestLock; g.Name != "" && q.lockAge >= namedLockAge {
		out <- prometheus.MustNewConstMetric(d.locked, prometheus.GaugeValue, float64(g.Waiting), q.Queue.Account, q.Queue.Name, g.Name)
	}
	if g := q.Noisiest; g.Name != "" {
		out <- prometheus.MustNewConstMetric(d.noisy, prometheus.GaugeValue, float64(g.Messages), q.Queue.Account, q.Queue.Name, g.Name)
	}
}
