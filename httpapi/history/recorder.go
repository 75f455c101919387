package history

import (
	"iter"
	"slices"
	"strings"
	"sync"
	"time"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/services/sns/snsmetrics"
	"holdfast.internal/internal/services/sqs/sqsmetrics"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// The sampling interval and the retention limits.
const (
	Every     = time.Minute
	Span      = 3 * time.Hour
	MaxQueues = 1000
	MaxTopics = 500
)

// A Point has this many gauges, followed by this many counters.
const (
	gauges   = 3
	counters = 4
)

// Metrics names the values of a Point. An empty name marks an unused value.
type Metrics [gauges + counters]string

var (
	queueMetrics = Metrics{"visible", "in_flight", "oldest_seconds", "sent_per_second", "received_per_second", "deleted_per_second", "moved_per_second"}
	topicMetrics = Metrics{"jobs", "", "", "published_per_second", "delivered_per_second", "filtered_per_second", "failed_per_second"}
)

// Point holds the gauges at one moment and the rates since the previous point. NaN means unknown.
type Point struct {
	At     clustertime.Time
	Values [gauges + counters]float64
}

// Record is the history of a queue or topic.
type Record struct {
	Metrics Metrics
	Points  []Point // oldest first; if the node is ready, the last point is for the current time
	Partial bool    // earlier points are missing because busier queues or topics were kept instead
}

// Node is what a Recorder reads.
type Node interface {
	Ready() (ready bool, reasons []string)
	Now() clustertime.Time
	Queues() []sqs.QueueCensus
	Queue(key sqs.QueueKey) (sqs.QueueDescription, bool)
	Topics() []sns.TopicCensus
	Topic(key sns.TopicKey, after sns.SubscriptionPlace, limit int) (sns.TopicCensus, sns.ListSubscriptionsResult, bool)
	JobCensus() []sns.JobCensus
}

// Recorder provides the metric history of a node. It is safe for concurrent use.
type Recorder struct {
	node           Node
	store          *metricstore.Store
	queues, topics *metricstore.Chart
	sampler        *sampler // nil if the node fills the store itself

	mu     sync.Mutex
	totals *presentTotals
}

// NewView returns a Recorder that reads the node's own store. The store must have the schemas of
// queues and topics. A view needs neither Run nor Sample.
func NewView(node Node, store *metricstore.Store) *Recorder {
	return &Recorder{
		node: node, store: store,
		queues: new(store.Chart(sqsmetrics.Schema, queueMetrics.chartNames()...)),
		topics: new(store.Chart(snsmetrics.Schema, topicMetrics.chartNames()...)),
	}
}

// chartNames returns the store's column names, which lack the suffix _per_second because it stores counts.
func (m Metrics) chartNames() []string {
	for i, name := range m {
		m[i] = strings.TrimSuffix(name, "_per_second")
	}
	return m[:]
}

// Queue returns the history of a queue, or false if the queue does not exist.
func (r *Recorder) Queue(key sqs.QueueKey) (Record, bool) {
	q, ok := r.node.Queue(key)
	if !ok {
		return Record{}, false
	}
	now := r.node.Now()
	past := r.queues.Past(max(q.CreatedAt, now.Add(-Span)), key.Account, key.Name)
	return r.record(queueMetrics, past, r.queues.Present(now, sqsmetrics.Reading(&q.QueueCensus, now))), true
}

// Topic returns the history of a topic, or false if the topic does not exist.
func (r *Recorder) Topic(key sns.TopicKey) (Record, bool) {
	t, _, ok := r.node.Topic(key, sns.SubscriptionPlace{}, 1)
	if !ok {
		return Record{}, false
	}
	now := r.node.Now()
	past := r.topics.Past(max(t.CreatedAt, now.Add(-Span)), key.Account, key.Name)
	present := snsmetrics.Readings([]sns.TopicCensus{t}, r.node.JobCensus())[0]
	return r.record(topicMetrics, past, r.topics.Present(now, present)), true
}

func (r *Recorder) record(metrics Metrics, past metricstore.ChartRows, present metricstore.ChartRow) Record {
	// Drop any sample that was added after the current values were read.
	rows := slices.DeleteFunc(past.Rows, func(row metricstore.ChartRow) bool { return row.At > present.At })
	if ready, _ := r.node.Ready(); ready {
		rows = append(rows, present)
	}
	record := Record{Metrics: metrics, Partial: past.Partial}
	for _, row := range rows {
		record.Points = append(record.Points, Point{row.At, [gauges + counters]float64(row.Values)})
	}
	return record
}

func queueReadings(now clustertime.Time, queues []sqs.QueueCensus) iter.Seq[metricstore.Reading] {
	return func(yield func(metricstore.Reading) bool) {
		for i := range queues {
			if !yield(sqsmetrics.Reading(&queues[i], now)) {
				return
			}
		}
	}
}
