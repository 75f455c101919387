package lambdaadmin

import (
	"maps"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
)

// other is the label value that aggregates all series beyond Scrape.Limit, as in the queue metrics.
const other = "~other"

var (
	eventsMetric = prometheus.NewDesc("holdfast_lambda_events_total",
		"Messages of event source mappings by outcome: polled, filtered, invoked, failed or deleted. The source is the queue.",
		[]string{"account", "source", "function", "outcome"}, nil)
	callsMetric = prometheus.NewDesc("holdfast_lambda_call_seconds",
		"Duration of calls by event source mappings, by outcome: success, failure, throttled or unreachable.",
		[]string{"function", "outcome"}, nil)
	runningMetric = prometheus.NewDesc("holdfast_lambda_running_calls",
		"Calls by event source mappings that are in progress.", []string{"function"}, nil)
)

func (s *service) collect(out chan<- prometheus.Metric, scrape adminapi.Scrape) {
	if scrape.Leader {
		stats := s.poller.Stats()
		collectMappings(out, s.mappings(), stats.Mappings, scrape.Limit)
		collectFunctions(out, stats.Functions, scrape.Limit)
	}
}

// collectMappings exports the first limit mappings by name, not by traffic, so that counters stay in one series.
func collectMappings(out chan<- prometheus.Metric, mappings []lambda.Mapping, stats statsByUUID, limit int) {
	type series struct{ account, source, function, outcome string }
	counts := map[series]uint64{}
	slices.SortFunc(mappings, byName)
	for i, m := range mappings {
		key, s := series{account: m.Account, source: m.QueueName, function: m.Function}, stats[m.UUID]
		if i >= limit {
			key = series{source: other, function: other}
		}
		for outcome, n := range map[string]uint64{"polled": s.Polled, "filtered": s.Filtered, "invoked": s.Invoked, "failed": s.Failed, "deleted": s.Deleted} {
			key.outcome = outcome
			counts[key] += n
		}
	}
	for key, n := range counts {
		out <- prometheus.MustNewConstMetric(eventsMetric, prometheus.CounterValue, float64(n), key.account, key.source, key.function, key.outcome)
	}
}

func collectFunctions(out chan<- prometheus.Metric, functions map[string]lambdaworker.FunctionStats, limit int) {
	type series struct{ function, outcome string }
	running, calls := map[string]int{}, map[series]*lambdaworker.CallStats{}
	for i, name := range slices.Sorted(maps.Keys(functions)) {
		f := functions[name]
		if i >= limit {
			name = other
		}
		running[name] += f.Running
		for outcome, h := range f.Calls {
			key := series{name, outcome}
			if calls[key] == nil {
				calls[key] = &lambdaworker.CallStats{Buckets: map[float64]uint64{}}
			}
			calls[key].Count += h.Count
			calls[key].Seconds += h.Seconds
			for bound, n := range h.Buckets {
				calls[key].Buckets[bound] += n
			}
		}
	}
	for name, n := range running {
		out <- prometheus.MustNewConstMetric(runningMetric, prometheus.GaugeValue, float64(n), name)
	}
	for key, h := range calls {
		out <- prometheus.MustNewConstHistogram(callsMetric, h.Count, h.Seconds, h.Buckets, key.function, key.outcome)
	}
}
