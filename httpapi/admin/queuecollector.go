package admin

import (
	"cmp"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/sqs"
)

// queueMetric is a per-queue metric. If CloudWatch has an equivalent in the AWS/SQS namespace, the name follows it.
type queueMetric struct {
	name, help string
	kind       prometheus.ValueType
	of         func(q *queueReading) float64
}

// queueReading holds the statistics of one queue, or the sum over many queues, at the time of a scrape.
type queueReading struct {
	sqs.QueueCensus
	emptyReceives uint64
	age           time.Duration // age of the oldest message; in a sum, the maximum
	quietAge      time.Duration // like age, excluding the messages of noisy groups
	poisonAge     time.Duration // age of the oldest message received at least three times
	lockAge       time.Duration // age of the oldest FIFO message group lock
	drainSeconds  float64       // estimated time until empty; +Inf if the backlog is not shrinking
	paused        int           // number of paused queues: 0 or 1, except in a sum
}

var queueMetrics = append([]queueMetric{
	{
		"number_of_messages_sent_total", "Messages sent to the queue, excluding messages moved from another queue.", prometheus.CounterValue,
		func(q *queueReading) float64 { return float64(q.Sent) },
	},
	{
		"number_of_messages_received_total", "Messages returned by ReceiveMessage, including redeliveries.", prometheus.CounterValue,
		func(q *queueReading) float64 { return float64(q.Received) },
	},
	{
		"number_of_messages_deleted_total", "Successful deletes, including repeated deletes of one message.", prometheus.CounterValue,
		func(q *queueReading) float64 { return float64(q.Deleted) },
	},
	{
		"number_of_empty_receives_total", "ReceiveMessage requests to this node that returned no message.", prometheus.CounterValue,
		func(q *queueReading) float64 { return float64(q.emptyReceives) },
	},
	{
		"dead_letter_moves_total", "Messages moved from this queue to its dead-letter queue.", prometheus.CounterValue,
		func(q *queueReading) float64 { return float64(q.Moved) },
	},
	{
		"dead_letter_target_missing_total", "Messages redelivered instead of dead-lettered because the dead-letter queue does not exist.",
		prometheus.CounterValue, func(q *queueReading) float64 { return float64(q.Stranded) },
	},
	{
		"expired_messages_total", "Messages deleted because their retention period expired.", prometheus.CounterValue,
		func(q *queueReading) float64 { return float64(q.Expired) },
	},
	{
		"purged_messages_total", "Messages deleted by purging the queue.", prometheus.CounterValue,
		func(q *queueReading) float64 { return float64(q.Purged) },
	},
	{
		"lost_messages_total", "Messages that cannot be delivered because their content is corrupt on every node.",
		prometheus.CounterValue, func(q *queueReading) float64 { return float64(q.Lost) },
	},
	{
		"approximate_number_of_messages_visible", "Messages available to consumers.", prometheus.GaugeValue,
		func(q *queueReading) float64 { return float64(q.Visible) },
	},
	{
		"approximate_number_of_messages_not_visible", "Messages in flight.", prometheus.GaugeValue,
		func(q *queueReading) float64 { return float64(q.InFlight) },
	},
	{
		"approximate_number_of_messages_delayed", "Messages whose delivery delay has not elapsed, or whose group is parked.", prometheus.GaugeValue,
		func(q *queueReading) float64 { return float64(q.Delayed) },
	},
	{
		"number_of_deduplicated_sent_messages_total", "Deduplicated sends: duplicates in a FIFO queue, or SDK retries in a standard queue.", prometheus.CounterValue,
		func(q *queueReading) float64 { return float64(q.Deduplicated) },
	},
	{
		"approximate_number_of_groups_with_inflight_messages", "FIFO message groups with messages in flight.", prometheus.GaugeValue,
		func(q *queueReading) float64 { return float64(q.GroupsInFlight) },
	},
	{
		"approximate_age_of_oldest_message_seconds",
		"Time since the oldest message was sent or moved to the queue, excluding messages received at least three times.",
		prometheus.GaugeValue, func(q *queueReading) float64 { return q.age.Seconds() },
	},
	{
		"approximate_number_of_noisy_groups", "Message groups of a standard queue that use more than their fair share.", prometheus.GaugeValue,
		func(q *queueReading) float64 { return float64(q.NoisyGroups) },
	},
	{
		"approximate_number_of_messages_visible_in_quiet_groups", "Messages available to consumers, excluding noisy message groups.", prometheus.GaugeValue,
		func(q *queueReading) float64 { return float64(q.Quiet.Visible) },
	},
	{
		"approximate_number_of_messages_not_visible_in_quiet_groups", "Messages in flight, excluding noisy message groups.", prometheus.GaugeValue,
		func(q *queueReading) float64 { return float64(q.Quiet.InFlight) },
	},
	{
		"approximate_number_of_messages_delayed_in_quiet_groups", "Delayed messages, excluding noisy message groups.", prometheus.GaugeValue,
		func(q *queueReading) float64 { return float64(q.Quiet.Delayed) },
	},
	{
		"approximate_age_of_oldest_message_in_quiet_groups_seconds", "Age of the oldest message, excluding noisy message groups.", prometheus.GaugeValue,
		func(q *queueReading) float64 { return q.quietAge.Seconds() },
	},
}, figureMetrics...)

// otherQueues is the queue label for the sum of the queues without their own series. It is not a valid queue name.
const otherQueues = "~other"

// queueDescriptions holds the Prometheus descriptions of queueMetrics, the message size summary and the group metrics.
type queueDescriptions struct {
	metrics []*prometheus.Desc
	sizes   *prometheus.Desc
	groups  groupDescriptions
}

func newQueueDescriptions(fixed prometheus.Labels) (d queueDescriptions) {
	describe := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc("holdfast_sqs_"+name, help, []string{"account", "queue"}, fixed)
	}
	for _, m := range queueMetrics {
		d.metrics = append(d.metrics, describe(m.name, m.help))
	}
	d.sizes = describe("sent_message_size_bytes", "Size of the messages sent.")
	d.groups = newGroupDescriptions(fixed)
	return d
}

// A follower's values duplicate the leader's. They carry the label role="follower", so that a query that sums over all
// nodes can exclude them.
var (
	leaderDescriptions   = newQueueDescriptions(nil)
	followerDescriptions = newQueueDescriptions(prometheus.Labels{"role": "follower"})

	queueCount        = description("sqs_queues", "Number of queues.")
	deletedWithQueues = description("sqs_deleted_queue_messages_total", "Messages discarded because their queue was deleted.")
)

func (s *server) collectSQS(out chan<- prometheus.Metric, scrape adminapi.Scrape) {
	out <- prometheus.MustNewConstMetric(queueCount, prometheus.GaugeValue, float64(scrape.Status.Totals.Queues))
	out <- prometheus.MustNewConstMetric(deletedWithQueues, prometheus.CounterValue, float64(scrape.Status.Totals.DeletedWithQueues))
	collectQueues(out, capQueues(readQueues(s.Node, scrape.Metrics), scrape.Limit), scrape.Leader)
}

func collectQueues(out chan<- prometheus.Metric, readings []queueReading, leads bool) {
	descriptions := &followerDescriptions
	if leads {
		descriptions = &leaderDescriptions
	}
	for i := range readings {
		q := &readings[i]
		for j, m := range queueMetrics {
			out <- prometheus.MustNewConstMetric(descriptions.metrics[j], m.kind, m.of(q), q.Queue.Account, q.Queue.Name)
		}
		descriptions.groups.collect(out, q)
		if q.Sent > 0 { // CloudWatch's SentMessageSize has no data until a message is sent
			out <- prometheus.MustNewConstSummary(descriptions.sizes, q.Sent, float64(q.SentBytes), nil, q.Queue.Account, q.Queue.Name)
		}
	}
}

func readQueues(node Node, metrics *cluster.Metrics) []queueReading {
	now := node.Now()
	return each(node.Queues(), func(q sqs.QueueCensus) queueReading { return newReading(q, metrics, now) })
}

func newReading(q sqs.QueueCensus, metrics *cluster.Metrics, now sqs.Time) queueReading {
	r := queueReading{
		QueueCensus:   q,
		emptyReceives: metrics.EmptyReceives[q.Queue],
		age:           ageAt(now, q.OldestSentAt),
		quietAge:      ageAt(now, q.Quiet.OldestSentAt),
		poisonAge:     ageAt(now, q.Poison.OldestSentAt),
		lockAge:       ageAt(now, q.LongestLock.Since),
		drainSeconds:  drainSeconds(&q),
	}
	if q.PausedUntil != 0 {
		r.paused = 1
	}
	return r
}

// capQueues limits the number of series: it keeps the limit busiest queues and sums the rest into one reading.
func capQueues(readings []queueReading, limit int) []queueReading {
	if len(readings) <= limit {
		return readings
	}
	slices.SortStableFunc(readings, func(a, b queueReading) int {
		return cmp.Compare(b.Sent+b.Received+b.Deleted, a.Sent+a.Received+a.Deleted)
	})
	var sum queueReading
	sum.Queue.Name = otherQueues
	for _, q := range readings[limit:] {
		sum.Sent += q.Sent
		sum.SentBytes += q.SentBytes
		sum.Received += q.Received
		sum.Deleted += q.Deleted
		sum.Moved += q.Moved
		sum.Stranded += q.Stranded
		sum.Expired += q.Expired
		sum.Purged += q.Purged
		sum.Lost += q.Lost
		sum.Deduplicated += q.Deduplicated
		sum.GroupsInFlight += q.GroupsInFlight
		sum.Visible += q.Visible
		sum.InFlight += q.InFlight
		sum.Delayed += q.Delayed
		sum.emptyReceives += q.emptyReceives
		sum.age = max(sum.age, q.age)
		sum.NoisyGroups += q.NoisyGroups
		sum.Quiet.Visible += q.Quiet.Visible
		sum.Quiet.InFlight += q.Quiet.InFlight
		sum.Quiet.Delayed += q.Quiet.Delayed
		sum.quietAge = max(sum.quietAge, q.quietAge)
		sum.addFigures(&q)
	}
	return append(readings[:limit:limit], sum)
}
