package lambdaworker

import (
	"maps"
	"strings"
	"sync"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/sqs"
)

// Stats holds one node's statistics for the mappings that existed when it was last leader, and for their functions.
type Stats struct {
	Mappings  map[string]MappingStats  // keyed by mapping UUID
	Functions map[string]FunctionStats // keyed by invocation.Directory.Label
}

// MappingStats are the statistics of one mapping.
type MappingStats struct {
	// Message counts since the node started. Deleted does not include Filtered.
	Polled, Filtered, Invoked, Failed, Deleted uint64

	Running     int // function calls in progress
	Concurrency int // current limit; 0 while this node does not poll the mapping

	// LastFailure is a call outcome (see outcomeNames), or "response", "receive", "read", "filter" or "settle".
	LastFailure       string
	LastFailureDetail string // may quote the function's response, and therefore message content
	LastFailureAt     sqs.Time
	Failing           bool // the function processed none of the messages of the latest call that it accepted

	Stall        Stall // empty while this node does not poll the mapping
	StalledSince sqs.Time
}

// Stall is why a mapping makes no progress.
type Stall string

// The reasons for a stall.
const (
	StallNoURL       Stall = "no-url"
	StallUnreachable Stall = "unreachable"
	StallNoQueue     Stall = "no-queue"
	StallDenied      Stall = "denied"
	StallThrottled   Stall = "throttled" // the function's reserved concurrency is zero
)

const (
	failedInResponse = "response"
	failedToReceive  = "receive"
	failedToRead     = "read"
	failedToFilter   = "filter"
	failedToSettle   = "settle" // deleting or deferring messages failed
)

// FunctionStats are the statistics of the calls that mappings made to one function.
type FunctionStats struct {
	Running int
	Calls   map[string]CallStats // by outcome: "success", "failure", "throttled" or "unreachable"
}

// CallStats is a histogram of the durations of calls.
type CallStats struct {
	Count   uint64
	Seconds float64
	Buckets map[float64]uint64 // cumulative counts, keyed by upper bound in seconds
}

var (
	outcomeNames = map[delivery.InvokeOutcome]string{
		delivery.Succeeded: "success", delivery.Failed: "failure", delivery.Throttled: "throttled", delivery.NotReached: "unreachable",
	}
	bucketBounds = []float64{0.005, 0.025, 0.1, 0.25, 1, 2.5, 10, 30, 120, 900}
)

// Stats returns a copy of the statistics.
func (p *Poller) Stats() Stats {
	p.mu.Lock()
	defer p.mu.Unlock()
	stats := Stats{Mappings: map[string]MappingStats{}, Functions: map[string]FunctionStats{}}
	for key, m := range p.mappings {
		m.mu.Lock()
		s := m.stats
		m.mu.Unlock()
		if s.Concurrency == 0 {
			s.Stall, s.StalledSince = "", 0
		}
		stats.Mappings[key.UUID] = s
	}
	for name, calls := range p.functions {
		stats.Functions[name] = calls.read()
	}
	return stats
}

func (c *config) functionName() string {
	name, _, _ := strings.Cut(c.Function, ":")
	return name
}

// callStats collects FunctionStats.
type callStats struct {
	mu    sync.Mutex
	stats FunctionStats
}

func newCallStats() *callStats {
	return &callStats{stats: FunctionStats{Calls: map[string]CallStats{}}}
}

func (s *callStats) begin() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stats.Running++
}

func (s *callStats) end(outcome string, took time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stats.Running--
	h, ok := s.stats.Calls[outcome]
	if !ok {
		h.Buckets = map[float64]uint64{}
	}
	h.Count++
	h.Seconds += took.Seconds()
	for _, bound := range bucketBounds {
		count := h.Buckets[bound]
		if took.Seconds() <= bound {
			count++
		}
		h.Buckets[bound] = count
	}
	s.stats.Calls[outcome] = h
}

func (s *callStats) read() FunctionStats {
	s.mu.Lock()
	defer s.mu.Unlock()
	stats := FunctionStats{Running: s.stats.Running, Calls: map[string]CallStats{}}
	for outcome, h := range s.stats.Calls {
		h.Buckets = maps.Clone(h.Buckets)
		stats.Calls[outcome] = h
	}
	return stats
}
