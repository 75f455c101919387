package history

import (
	"slices"
	"sync"
	"time"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/services/sns/snsmetrics"
	"holdfast.internal/internal/services/sqs/sqsmetrics"
)

// retryAfter is how soon a node that was not ready is asked again.
const retryAfter = 2 * time.Second

// sampler fills a private store.
type sampler struct {
	mu      sync.Mutex
	samples metricstore.Minute // each sample counts as the next minute, whenever it is taken
}

// NewRecorder returns one with a private store in memory, which Run or Sample fills.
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

// Sample records the present, unless the node is not ready: an old state would look like a calm one.
// A view records nothing.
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
