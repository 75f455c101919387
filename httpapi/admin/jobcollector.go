package admin

import (
	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/cluster/courier"
	"holdfast.internal/sns"
)

// jobMetric is a delivery metric per topic and protocol, for protocols other than sqs. Subscriptions and endpoints are
// not used as labels, because their number is unbounded.
type jobMetric struct {
	name, help string
	kind       prometheus.ValueType
	of         func(c *sns.JobCensus) uint64
}

var jobMetrics = []jobMetric{
	{"number_of_notifications_delivered_total", helpDelivered, prometheus.CounterValue, func(c *sns.JobCensus) uint64 { return c.Delivered }},
	{"number_of_notifications_failed_total", helpFailed, prometheus.CounterValue, func(c *sns.JobCensus) uint64 { return c.Failed }},
	{"number_of_notifications_redriven_to_dlq_total", helpRedriven, prometheus.CounterValue, func(c *sns.JobCensus) uint64 { return c.Redriven }},
	{"number_of_notifications_failed_to_redrive_to_dlq_total", helpRedriveFailed, prometheus.CounterValue, func(c *sns.JobCensus) uint64 { return c.RedriveFailed }},
	{"attempts_total", "Delivery attempts to endpoints.", prometheus.CounterValue, func(c *sns.JobCensus) uint64 { return c.Attempts }},
	{"failed_attempts_total", "Failed delivery attempts to endpoints.", prometheus.CounterValue, func(c *sns.JobCensus) uint64 { return c.FailedAttempts }},
	{"dropped_jobs_total", "Pending deliveries dropped by an operator or because their subscription was deleted.", prometheus.CounterValue, func(c *sns.JobCensus) uint64 { return c.Dropped }},
	{"jobs", "Pending deliveries to endpoints.", prometheus.GaugeValue, func(c *sns.JobCensus) uint64 { return uint64(c.Jobs) }},
	{"subscriptions_paused", "Subscriptions whose deliveries are paused.", prometheus.GaugeValue, func(c *sns.JobCensus) uint64 { return uint64(c.Paused) }},
}

// jobDescriptions holds the Prometheus descriptions of jobMetrics and of the metric for the most overdue delivery.
type jobDescriptions struct {
	metrics   []*prometheus.Desc
	oldestDue *prometheus.Desc
}

func newJobDescriptions(fixed prometheus.Labels) (d jobDescriptions) {
	labels := []string{"account", "topic", "protocol"}
	for _, m := range jobMetrics {
		d.metrics = append(d.metrics, prometheus.NewDesc("holdfast_sns_"+m.name, m.help, labels, fixed))
	}
	d.oldestDue = prometheus.NewDesc("holdfast_sns_oldest_due_job_seconds", "Time for which the most overdue pending delivery has been due.", labels, fixed)
	return d
}

var (
	leaderJobs   = newJobDescriptions(nil)
	followerJobs = newJobDescriptions(prometheus.Labels{"role": "follower"})

	runningAttempts  = description("sns_running_attempts", "Delivery attempts in progress on this node.")
	failingEndpoints = description("sns_failing_endpoints", "Endpoints whose last delivery attempt from this node failed.")
	openBreakers     = description("sns_open_breakers", "Subscriptions with an open circuit breaker, which limits them to one attempt at a time.")
	refusedAddresses = description("sns_refused_addresses_total", "Delivery attempts that this node blocked because the address is not allowed.")
)

func collectJobs(out chan<- prometheus.Metric, census []sns.JobCensus, now sns.Time, leads bool) {
	descriptions := &followerJobs
	if leads {
		descriptions = &leaderJobs
	}
	for i := range census {
		c := &census[i]
		labels := []string{c.Topic.Account, c.Topic.Name, c.Protocol.String()}
		for j, m := range jobMetrics {
			out <- prometheus.MustNewConstMetric(descriptions.metrics[j], m.kind, float64(m.of(c)), labels...)
		}
		out <- prometheus.MustNewConstMetric(descriptions.oldestDue, prometheus.GaugeValue, float64(overdueMS(c.OldestDue, now))/1000, labels...)
	}
}

func collectCourier(out chan<- prometheus.Metric, s courier.Stats) {
	out <- prometheus.MustNewConstMetric(runningAttempts, prometheus.GaugeValue, float64(s.Running))
	out <- prometheus.MustNewConstMetric(failingEndpoints, prometheus.GaugeValue, float64(s.FailingEndpoints))
	out <- prometheus.MustNewConstMetric(openBreakers, prometheus.GaugeValue, float64(s.OpenBreakers))
	out <- prometheus.MustNewConstMetric(refusedAddresses, prometheus.CounterValue, float64(s.RefusedAddresses))
}

// overdueMS returns the milliseconds by which now is past due. A zero due time is never overdue.
func overdueMS(due, now sns.Time) int64 {
	if due == 0 {
		return 0
	}
	return int64(max(now-due, 0))
}

// capJobs limits the number of series: it keeps the rows of the given topics, which have their own series, and sums the
// other rows by protocol.
func capJobs(census []sns.JobCensus, topics []sns.TopicCensus) (capped []sns.JobCensus) {
	own := make(map[sns.TopicKey]bool, len(topics))
	for i := range topics {
		own[topics[i].Topic] = true
	}
	sums := map[sns.Protocol]int{} // index in capped of each protocol's sum
	for _, c := range census {
		if !own[c.Topic] {
			if i, ok := sums[c.Protocol]; ok {
				addJobs(&capped[i], &c)
				continue
			}
			c.Topic, sums[c.Protocol] = sns.TopicKey{Name: otherQueues}, len(capped)
		}
		capped = append(capped, c)
	}
	return capped
}

func addJobs(sum, c *sns.JobCensus) {
	sum.Jobs += c.Jobs
	sum.Paused += c.Paused
	sum.Attempts += c.Attempts
	sum.FailedAttempts += c.FailedAttempts
	sum.Delivered += c.Delivered
	sum.Failed += c.Failed
	sum.Redriven += c.Redriven
	sum.RedriveFailed += c.RedriveFailed
	sum.Dropped += c.Dropped
	if sum.OldestDue == 0 || c.OldestDue != 0 && c.OldestDue < sum.OldestDue {
		sum.OldestDue = c.OldestDue
	}
}
