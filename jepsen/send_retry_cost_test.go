package jepsen_test

import (
	"flag"
	"fmt"
	"io"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/bench"
)

var retryCost = flag.Duration("retry-cost", 2*time.Second, "length of each run of BenchmarkSendRetryCost")

// BenchmarkSendRetryCost compares peak send throughput with and without a send retry window. The runs alternate, so
// that changes in machine speed affect both equally.
func BenchmarkSendRetryCost(b *testing.B) {
	for _, size := range []int{1, 3} {
		for _, phase := range []string{"send", "batch"} {
			b.Run(fmt.Sprintf("%s/nodes=%d", phase, size), func(b *testing.B) {
				rates := map[string]float64{}
				for b.Loop() {
					for _, window := range []string{"0s", "30s", "30s", "0s"} {
						rates[window] += rateWithWindow(b, size, phase, window)
					}
				}
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(rates["0s"]/float64(2*b.N), "messages/s-without")
				b.ReportMetric(100*(1-rates["30s"]/rates["0s"]), "%-cost")
			})
		}
	}
}

// rateWithWindow returns the throughput of a benchmark phase on new nodes with the given --send-retry-window.
func rateWithWindow(t testing.TB, size int, phase, window string) float64 {
	nodes := newNodes(t, size, "--send-retry-window", window)
	startAs(t, binary, nodes...)
	defer killAll(t, nodes...)
	o := bench.Options{Client: bench.Raw, SDKHeaders: true, Connections: 256, Body: 100, Phases: []string{phase}, Duration: *retryCost}
	for _, n := range nodes {
		o.Endpoints = append(o.Endpoints, n.Endpoint())
	}
	report, err := bench.Run(t.Context(), o, io.Discard)
	testenv.Must(t, err)
	run := report.Runs[0]
	if run.Errors > 0 {
		t.Errorf("%d requests failed: %s", run.Errors, run.FirstError)
	}
	return run.Rate
}
