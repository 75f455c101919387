package eventsadmin

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
)

// other is the bus label of the series that sums all buses beyond Scrape.Limit, as in the queue metrics.
const other = "~other"

type busMetric struct {
	desc  *prometheus.Desc
	kind  prometheus.ValueType
	value func(*bus) uint64
}

func describe(name, help string) *prometheus.Desc {
	return prometheus.NewDesc("holdfast_events_"+name, help, []string{"account", "bus"}, nil)
}

var busMetrics = []busMetric{
	{describe("put_total", "Events that a bus accepted, from PutEvents, schedules and other buses."), prometheus.CounterValue, func(b *bus) uint64 { return b.stats.Events }},
	{describe("unmatched_total", "Events that matched no target."), prometheus.CounterValue, func(b *bus) uint64 { return b.stats.Unmatched }},
	{describe("delivered_total", "Successful deliveries to the targets of rules."), prometheus.CounterValue, func(b *bus) uint64 { return b.stats.Delivered }},
	{describe("failed_total", "Deliveries to the targets of rules that failed permanently."), prometheus.CounterValue, func(b *bus) uint64 { return b.stats.Failed }},
	{describe("dead_lettered_total", "Failed deliveries that a dead-letter queue accepted."), prometheus.CounterValue, func(b *bus) uint64 { return b.stats.DeadLettered }},
	{describe("missed_total", "Occurrences of scheduled rules that were skipped because an earlier one fired late."), prometheus.CounterValue, func(b *bus) uint64 { return b.Missed }},
	{describe("pending_deliveries", "Pending deliveries to the targets of rules."), prometheus.GaugeValue, func(b *bus) uint64 { return uint64(b.stats.Pending) }},
	{describe("unfinished", "Accepted events that have not reached all targets yet."), prometheus.GaugeValue, func(b *bus) uint64 { return uint64(b.stats.Waiting) }},
}

// collect emits the Prometheus metrics of buses. The buses that get their own series are chosen by name, not by
// traffic, so that counts do not move between series.
func (s *service) collect(out chan<- prometheus.Metric, scrape adminapi.Scrape) {
	if !scrape.Leader {
		return
	}
	buses := allBuses(s.node)
	own := min(len(buses), scrape.Limit)
	for _, m := range busMetrics {
		var rest uint64
		for i, b := range buses {
			if i < own {
				out <- prometheus.MustNewConstMetric(m.desc, m.kind, float64(m.value(&b)), b.Account, b.Name)
			} else {
				rest += m.value(&b)
			}
		}
		if own < len(buses) {
			out <- prometheus.MustNewConstMetric(m.desc, m.kind, float64(rest), "", other)
		}
	}
}

var ruleSchema = &metricstore.Schema{
	Name: "rules", Dimensions: []string{"EventBusName", "RuleName"}, Keep: 200, MaxBytes: 2 << 20,
	Columns: []metricstore.Column{
		{Namespace: "AWS/Events", Name: "Invocations", Unit: "Count", Kind: metricstore.Counter},
		{Namespace: "AWS/Events", Name: "FailedInvocations", Unit: "Count", Kind: metricstore.Counter},
	},
}

// Metrics returns the CloudWatch metrics of rules. As in AWS, a rule's metrics appear at its first invocation, and
// rules on the default bus have no EventBusName dimension.
func Metrics() metricrecorder.Part {
	return metricrecorder.Part{Sources: []metricrecorder.Source{{Schema: ruleSchema, Read: readRules}}}
}

func readRules(ctx context.Context, node metricrecorder.Node) (readings []metricstore.Reading, _ error) {
	for _, b := range allBuses(node.Machine) {
		if b.stats.Delivered+b.stats.Failed == 0 {
			continue
		}
		busName := b.Name
		if b.Name == events.DefaultBus {
			busName = ""
		}
		for r := range scanRules(node.Machine, b.BusKey, "", "", targetadmin.Keep) {
			if r.Counters.Invocations > 0 {
				readings = append(readings, metricstore.Reading{
					Account: b.Account, Dimensions: []string{busName, r.Name}, Incarnation: uint64(r.Created),
					Values: []uint64{r.Counters.Invocations, r.Counters.FailedInvocations},
				})
			}
		}
		if err := ctx.Err(); err != nil {
			return nil, err
		}
	}
	return readings, nil
}
