package jepsen_test

import (
	"fmt"
	"io"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/bench"
)

// postLoads has two loads: 100 subscriptions, which share each message's signature, and a single subscription.
var postLoads = []struct{ subscriptions, connections int }{{100, 8}, {1, 64}}

// A three-node cluster delivers published messages to a fast HTTP endpoint.
func TestClusterPosts(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	c := startTrio(t)
	for _, load := range postLoads {
		c.post(load.subscriptions, load.connections, 200*time.Millisecond)
	}
}

// BenchmarkPostRate measures HTTP delivery throughput on three nodes. The targets are 5,000 deliveries per second with
// 100 subscriptions, and 1,000 with one.
func BenchmarkPostRate(b *testing.B) {
	for _, load := range postLoads {
		b.Run(fmt.Sprint("subscriptions=", load.subscriptions), func(b *testing.B) {
			c := startTrio(b)
			cpu := func() float64 { return sumMetric(b, "process_cpu_seconds_total", c.Nodes()...) }
			before := cpu()
			run := c.post(load.subscriptions, load.connections, time.Duration(b.N)*10*time.Second)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(run.Rate, "deliveries/s")
			b.ReportMetric(1e6*(cpu()-before)/float64(run.Messages), "cpu-µs/delivery")
		})
	}
}

// post publishes to a topic with HTTP subscriptions, and waits for the deliveries.
func (c *trio) post(subscriptions, connections int, duration time.Duration) bench.Measured {
	c.t.Helper()
	report, err := bench.Run(c.t.Context(), bench.Options{
		Endpoints: c.Endpoints(), Phases: []string{"post"}, Queues: subscriptions, Connections: connections, Duration: duration,
	}, io.Discard)
	testenv.Must(c.t, err)
	run := report.Runs[0]
	if run.Errors > 0 || run.Messages == 0 {
		c.t.Errorf("%d subscriptions: %d deliveries, %d errors: %s", subscriptions, run.Messages, run.Errors, run.FirstError)
	}
	return run
}
