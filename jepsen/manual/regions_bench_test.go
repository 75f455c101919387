package manual_test

import (
	"flag"
	"slices"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/bench"
	"holdfast.internal/jepsen/bench/turn"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/manual"
)

var (
	regionsTurn  = flag.Duration("regions-turn", 4*time.Second, "length of each of the 16 turns of BenchmarkRegions")
	regionsQuota = flag.Int("regions-quota", 15, "CPU quota of each node in BenchmarkRegions, in percent of a core")
)

// BenchmarkRegions compares the send throughput of two regions behind HAProxy with that of one. Equal CPU quotas
// simulate a machine for each node. The turns alternate, so that changes in the host's speed affect both equally.
func BenchmarkRegions(b *testing.B) {
	r := startRegions(b, manual.Open(b, "../../docs/regions.md", broker(b)))
	mainLoad, bulkLoad := r.load(b, r.main), r.load(b, r.bulk)
	t := turn.Turn{Duration: *regionsTurn}
	for _, n := range slices.Concat(r.main.nodes, r.bulk.nodes) {
		machine, err := fault.NewCgroup(fault.CPUQuota(*regionsQuota))
		testenv.Must(b, err)
		b.Cleanup(func() { testenv.Must(b, machine.Close()) })
		testenv.Must(b, machine.AddProcess(n.PID()))
		t.PIDs = append(t.PIDs, n.PID())
	}
	var one, two, quotaOne, quotaTwo, hostBusy []float64
	// run also returns the percentage of its quota that the busiest node of each region used.
	run := func(steps []bench.Step) (result turn.Result, mainQuota, bulkQuota float64) {
		result, err := t.Run(b.Context(), steps)
		testenv.Must(b, err)
		percent := result.Elapsed.Seconds() * float64(*regionsQuota) / 100 / 100
		nodes := len(r.main.nodes)
		return result, slices.Max(result.CPU[:nodes]).Seconds() / percent, slices.Max(result.CPU[nodes:]).Seconds() / percent
	}
	alone := func(steps []bench.Step) {
		result, mainQuota, bulkQuota := run(steps)
		one, quotaOne = append(one, result.Rate()), append(quotaOne, max(mainQuota, bulkQuota))
	}
	for b.Loop() {
		for range 4 {
			alone(mainLoad)
			for range 2 {
				both, mainQuota, bulkQuota := run(slices.Concat(mainLoad, bulkLoad))
				two, hostBusy = append(two, both.Rate()), append(hostBusy, 100*both.Busy)
				quotaTwo = append(quotaTwo, min(mainQuota, bulkQuota)) // the quota must bind in both regions
			}
			alone(bulkLoad)
		}
	}
	median := turn.InterpolatedMedian
	b.Logf("simulated machines: %d%% of a core for each node; messages/s in each turn:\none region  %.0f\ntwo regions %.0f", *regionsQuota, one, two)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(median(one), "messages/s-one")
	b.ReportMetric(median(two), "messages/s-two")
	b.ReportMetric(median(two)/median(one), "two/one")
	b.ReportMetric(median(quotaOne), "%-of-quota-one")
	b.ReportMetric(median(quotaTwo), "%-of-quota-two")
	b.ReportMetric(median(hostBusy), "%-host-busy")
}

// load prepares connections that send batches to a region through HAProxy.
func (r *regions) load(b *testing.B, in *region) []bench.Step {
	load, err := bench.NewLoad(b.Context(), bench.Options{
		Endpoints: []string{"https://" + r.balancer}, TLS: r.tls, Signer: in.sign,
		Client: bench.Raw, Connections: 64, Body: 256, Duration: 10 * time.Minute,
	}, "batch")
	testenv.Must(b, err)
	b.Cleanup(load.Close)
	return load.Steps
}
