package lambdaworker

import (
	"sync"
	"sync/atomic"
	"time"

	"holdfast.internal/sqs"
)

// mapping is the node-local state of an event source mapping. It outlives revisions and Raft terms, as batches do, so
// batches started under an earlier revision count against the current concurrency limit.
type mapping struct {
	wake              chan struct{} // capacity 1; signals the dispatcher that the fields have changed
	earlierCallsUntil atomic.Int64  // Node.Elapsed time until which a previous leader's calls may be running

	mu          sync.Mutex
	batches     int    // batches in progress, from before their receive until after their delete
	collecting  int    // batches that are still receiving
	functionARN string // function that ramp, backoff and stats.Stall refer to
	ramp        ramp
	backoff     backoff
	stats       MappingStats

	// The Node.Elapsed times at which each rate-limited warning may next be logged.
	nextFiltered, nextFailed, nextIgnored time.Duration
}

func newMapping() *mapping { return &mapping{wake: make(chan struct{}, 1)} }

// update calls f under the lock, and wakes the dispatcher.
func (m *mapping) update(f func()) {
	m.mu.Lock()
	f()
	m.mu.Unlock()
	select {
	case m.wake <- struct{}{}:
	default:
	}
}

func (m *mapping) hasBatches() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.batches > 0
}

// setStall sets or clears the stall reason. An unchanged reason keeps its start time. The caller must hold mu.
func (m *mapping) setStall(stall Stall, now sqs.Time) {
	switch {
	case stall == "":
		m.stats.Stall, m.stats.StalledSince = "", 0
	case stall != m.stats.Stall:
		m.stats.Stall, m.stats.StalledSince = stall, now
	}
}

func (m *mapping) recordFailure(kind, detail string, now sqs.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.stats.LastFailure, m.stats.LastFailureDetail, m.stats.LastFailureAt = kind, detail, now
}
