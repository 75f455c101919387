package lambdaadmin

import (
	"context"
	"fmt"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/jepsen/manual/table"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

func TestWhenAMappingIsStalled(t *testing.T) {
	const since = sqs.Time(1_000_000)
	for _, tt := range []struct {
		name   string
		paused bool
		stall  lambdaworker.Stall
		after  time.Duration
		want   string // empty if no finding is expected
	}{
		{"healthy", false, "", time.Hour, ""},
		{"restarting", false, lambdaworker.StallUnreachable, time.Minute - time.Millisecond, ""},
		{"unreachable", false, lambdaworker.StallUnreachable, time.Minute, "unreachable.* holdfast function list --account 1 --admin a$"},
		{"no URL", false, lambdaworker.StallNoURL, 0, "has no URL"},
		{"no queue", false, lambdaworker.StallNoQueue, 0, "queue does not exist"},
		{"restored", true, "", 0, "a restore has paused it.* holdfast topic resume --all --admin a$"},
	} {
		m := lambda.Mapping{Key: lambda.Key{Account: "1", UUID: "u"}, QueueName: "q", Paused: tt.paused}
		stats := lambdaworker.MappingStats{Stall: tt.stall, StalledSince: since, LastFailureDetail: "secret"}
		problem, found := stalled(m, stats, since.Add(tt.after))
		if found != (tt.want != "") {
			t.Errorf("%s: got a finding: %v", tt.name, found)
		}
		if !found {
			continue
		}
		text, command := problem.Describe(trouble.Site{Admin: "a"})
		if got := text + " " + command; !regexp.MustCompile(tt.want).MatchString(got) || strings.Contains(got, "secret") {
			t.Errorf("%s: got %s, want a match of %s, without the last error", tt.name, got, tt.want)
		}
	}
}

// scrape returns the metrics of count mappings, each with its own function and one successful call.
func scrape(count, limit int) string {
	var mappings []lambda.Mapping
	stats := lambdaworker.Stats{Mappings: statsByUUID{}, Functions: map[string]lambdaworker.FunctionStats{}}
	for i := range count {
		name := fmt.Sprintf("n%04d", count-i)
		mappings = append(mappings, lambda.Mapping{Key: lambda.Key{Account: "1", UUID: name}, QueueName: name, Config: lambda.Config{Function: name}})
		stats.Mappings[name] = lambdaworker.MappingStats{Polled: 1, Filtered: 2, Invoked: 3, Failed: 4, Deleted: 5}
		stats.Functions[name] = lambdaworker.FunctionStats{
			Running: 1, Calls: map[string]lambdaworker.CallStats{"success": {Count: 1, Seconds: 2, Buckets: map[float64]uint64{1: 0, 10: 1}}},
		}
	}
	registry, response := prometheus.NewRegistry(), httptest.NewRecorder()
	registry.MustRegister(prometheus.CollectorFunc(func(out chan<- prometheus.Metric) {
		collectMappings(out, mappings, stats.Mappings, limit)
		collectFunctions(out, stats.Functions, limit)
	}))
	promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP(response, httptest.NewRequest("GET", "/", nil))
	return response.Body.String()
}

func TestSeriesBeyondTheLimitAreSummed(t *testing.T) {
	text := scrape(1000, 2)
	if got, want := strings.Count(text, "\n"), strings.Count(scrape(3, 2), "\n"); got != want {
		t.Errorf("got %d lines for 1000 mappings, and %d for 3", got, want)
	}
	for _, want := range []string{
		`holdfast_lambda_events_total{account="1",function="n0002",outcome="filtered",source="n0002"} 2`,
		`holdfast_lambda_events_total{account="",function="~other",outcome="deleted",source="~other"} 4990`,
		`holdfast_lambda_running_calls{function="n0001"} 1`,
		`holdfast_lambda_running_calls{function="~other"} 998`,
		`holdfast_lambda_call_seconds_bucket{function="~other",outcome="success",le="10"} 998`,
		`holdfast_lambda_call_seconds_sum{function="~other",outcome="success"} 1996`,
	} {
		if !strings.Contains(text, want+"\n") {
			t.Errorf("got no line %s in\n%s", want, text)
		}
	}
}

func TestDocsMetrics(t *testing.T) {
	rows := [][]string{{"name", "type", "labels", "meaning"}}
	for _, family := range regexp.MustCompile(`# HELP (\w+) (.*)\n# TYPE \w+ (\w+)\n(.*)`).FindAllStringSubmatch(scrape(1, 1), -1) {
		var labels []string
		for _, label := range regexp.MustCompile(`(\w+)="`).FindAllStringSubmatch(family[4], -1) {
			labels = append(labels, label[1])
		}
		labels = slices.DeleteFunc(labels, func(name string) bool { return name == "le" })
		rows = append(rows, []string{table.Code(family[1]), family[3], strings.Join(labels, ", "), family[2]})
	}
	rows = append(rows, []string{table.Code(findingsMetric), "gauge", "account, kind, resource", findingsHelp + " Only the leader reports this metric."})
	table.Check(t, "../../../../docs/metrics.md", "holdfast_lambda", rows)
}

func TestFailedLeaderQueryIsAFinding(t *testing.T) {
	s := &service{leaderStats: func(context.Context, []string) (statsByUUID, error) { return nil, cluster.ErrNoLeader }}
	var got []string
	for _, p := range s.problems([]lambda.Mapping{{QueueName: "active"}, {QueueName: "restored", Paused: true}}, nil, 1) {
		got = append(got, p.Subject.Name+" "+p.Kind)
	}
	if want := []string{"active mapping-not-examined", "restored mapping-stalled"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
