package lambdaworker

import (
	"sync"
	"sync/atomic"
	"time"

	"holdfast.internal/sqs"
)

// mapping is the local state of a mapping. It outlives revisions and terms, as batches do, so
// the batches of an earlier revision count against the concurrency of the current one.
type mapping struct {
	wake              chan struct{} // capacity 1: tells the dispatcher that the fields have changed
	earlierCallsUntil atomic.Int64  // by Node.Elapsed; see Poller.assumeEarlierCalls

	mu          sync.Mutex
	batches     int    // from before the receive until after the delete
	collecting  int    // batches that are still receiving
	functionARN string // to which ramp, backoff and stats.Stall apply
	ramp        ramp
	backoff     backoff
	stats       MappingStats

	// When each warning may be logged again, by Node.Elapsed.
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

// setStall keeps the start of a stall that continues. The caller holds mu.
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
