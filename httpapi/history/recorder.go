package history

import (
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// What is kept.
const (
	Every     = time.Minute
	Span      = 3 * time.Hour
	MaxQueues = 1000
	MaxTopics = 500
)

// retryAfter is how soon a node that was not ready is asked again.
const retryAfter = 2 * time.Second

// Metrics names the values of a Point. An empty name stands for none.
type Metrics [gauges + counters]string

var (
	queueMetrics = Metrics{"visible", "in_flight", "oldest_seconds", "sent_per_second", "received_per_second", "deleted_per_second", "moved_per_second"}
	topicMetrics = Metrics{"jobs", "", "", "published_per_second", "delivered_per_second", "filtered_per_second", "failed_per_second"}
)

// Point has gauges as of a moment, and rates since the point before. NaN is not known.
type Point struct {
	At     clustertime.Time
	Values [gauges + counters]float64
}

// Record is the history of a queue or topic.
type Record struct {
	Metrics Metrics
	Points  []Point // oldest first; on a node that is ready, the last is of now
	Partial bool    // earlier points are missing because others were busier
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

// Recorder keeps the history of a node. It is safe for concurrent use.
type Recorder struct {
	node Node

	// mu is held while the node is read: counters from before the latest round would seem to have wrapped.
	mu             sync.Mutex
	queues, topics *ring
	totals         *totals
}

// NewRecorder returns one that has recorded nothing yet.
func NewRecorder(node Node) *Recorder {
	return &Recorder{node: node, queues: newRing(MaxQueues), topics: newRing(MaxTopics), totals: &totals{ring: newRing(maxAccounts)}}
}

// Run samples until stop is closed.
func (r *Recorder) Run(stop <-chan struct{}) {
	for {
		wait := Every
		if !r.Sample() {
			wait = retryAfter
		}
		select {
		case <-stop:
			return
		case <-time.After(wait):
		}
	}
}

// Sample records the present, unless the node is not ready: an old state would look like a calm one.
func (r *Recorder) Sample() bool {
	if ready, _ := r.node.Ready(); !ready {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	now, queues := r.node.Now(), r.node.Queues()
	r.totals.last, r.totals.current = r.sum(queues), nil
	r.totals.add(now, maps.Values(r.totals.last))
	r.queues.add(now, func(yield func(reading) bool) {
		for _, q := range queues {
			if !yield(queueReading(now, &q)) {
				return
			}
		}
	})
	jobs := r.jobsByTopic()
	r.topics.add(now, func(yield func(reading) bool) {
		for _, t := range r.node.Topics() {
			if !yield(topicReading(&t, jobs[t.Topic])) {
				return
			}
		}
	})
	return true
}

// Queue returns the history of a queue; false if there is no such queue.
func (r *Recorder) Queue(key sqs.QueueKey) (Record, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	q, ok := r.node.Queue(key)
	if !ok {
		return Record{}, false
	}
	now := r.node.Now()
	return r.record(r.queues, queueMetrics, now, queueReading(now, &q.QueueCensus), q.CreatedAt), true
}

// Topic returns the history of a topic; false if there is no such topic.
func (r *Recorder) Topic(key sns.TopicKey) (Record, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	t, _, ok := r.node.Topic(key, sns.SubscriptionPlace{}, 1)
	if !ok {
		return Record{}, false
	}
	return r.record(r.topics, topicMetrics, r.node.Now(), topicReading(&t, r.jobsByTopic()[key]), t.CreatedAt), true
}

func (r *Recorder) record(ring *ring, metrics Metrics, now clustertime.Time, present reading, created clustertime.Time) Record {
	points, partial := ring.past(present.subject)
	if ready, _ := r.node.Ready(); ready {
		points = append(points, ring.present(now, present))
	}
	from := max(created, now.Add(-Span))
	return Record{metrics, slices.DeleteFunc(points, func(p Point) bool { return p.At < from }), partial}
}

func (r *Recorder) jobsByTopic() map[sns.TopicKey][]sns.JobCensus {
	jobs := map[sns.TopicKey][]sns.JobCensus{}
	for _, c := range r.node.JobCensus() {
		jobs[c.Topic] = append(jobs[c.Topic], c)
	}
	return jobs
}

func queueReading(now clustertime.Time, q *sqs.QueueCensus) reading {
	var age time.Duration
	if sent := q.EarliestSentAt(); sent != 0 {
		age = max(0, now.Sub(sent))
	}
	return reading{
		subject:  subject{q.Queue.Account, q.Queue.Name, q.Incarnation},
		backlog:  q.Visible + q.InFlight + q.Delayed,
		gauges:   [...]uint32{gauge(q.Visible), gauge(q.InFlight), gauge(int(age.Seconds()))},
		counters: [...]uint32{uint32(q.Sent), uint32(q.Received), uint32(q.Deleted), uint32(q.Moved)},
	}
}

func topicReading(t *sns.TopicCensus, byProtocol []sns.JobCensus) reading {
	jobs, delivered, failed := 0, t.Delivered, t.Failed
	for _, c := range byProtocol {
		jobs, delivered, failed = jobs+c.Jobs, delivered+c.Delivered, failed+c.Failed
	}
	return reading{
		subject:  subject{t.Topic.Account, t.Topic.Name, uint64(t.CreatedAt)},
		backlog:  jobs,
		gauges:   [gauges]uint32{gauge(jobs)},
		counters: [...]uint32{uint32(t.Published), uint32(delivered), uint32(t.Filtered), uint32(failed)},
	}
}

func gauge(n int) uint32 { return uint32(min(max(0, int64(n)), math.MaxUint32)) }
