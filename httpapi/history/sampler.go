package history

import (
	"slices"
	"sync"
	"time"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/services/sns/snsmetrics"
	"holdfast.internal/internal/services/sqs/sqsmetrics"
)

// retryAfter is the delay before sampling is retried on a node that was not ready.
const retryAfter = 2 * time.Second

// sampler holds the state of a Recorder that fills its own private store.
type sampler struct {
	mu      sync.Mutex
	samples metricstore.Minute // samples taken; each is stored as the next minute, regardless of the actual time
}

// NewRecorder returns a Recorder with a private in-memory store, which Run or Sample fills.
func NewRecorder(node Node) *Recorder {
	r := NewView(node, metricstore.New(sqsmetrics.Schema, snsmetrics.Schema))
	r.sampler = &sampler{}
	return r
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

// Sample records the current values and reports whether the node is ready. If it is not, nothing is recorded, because
// stale state would look like inactivity. A Recorder from NewView never records anything.
func (r *Recorder) Sample() bool {
	ready, _ := r.node.Ready()
	s := r.sampler
	if !ready || s == nil {
		return ready
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	now, queues, topics := r.node.Now(), r.node.Queues(), snsmetrics.Readings(r.node.Topics(), r.node.JobCensus())
	s.samples++
	r.store.Add(metricstore.Sample{Minute: s.samples, At: now, Late: true, Batches: []metricstore.Batch{
		{Schema: sqsmetrics.Schema, Readings: queueReadings(now, queues)},
		{Schema: snsmetrics.Schema, Readings: slices.Values(topics)},
	}})
	return true
}
