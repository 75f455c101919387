package admin

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/trouble"
)

// collectFindings exports the problems that `holdfast doctor queues` reports, so that alerts use the same rules. For
// each kind of problem, up to limit resources get their own series. They are not ranked by traffic, because dead-letter
// queues usually have little traffic.
func (s *server) collectFindings(out chan<- prometheus.Metric, limit int) {
	type series struct {
		kind string
		trouble.Subject
	}
	counts, subjects := map[series]int{}, map[string]int{}
	for kind, subject := range trouble.Examine(s.stateFacts(s.Node.Now()), nil).Trouble() {
		if s.resourceTypes[subject.Type].Metric == "" {
			continue
		}
		key := series{kind, subject}
		if counts[key] == 0 {
			if subjects[kind]++; subjects[kind] > limit {
				key.Account, key.Name = "", otherQueues
			}
		}
		counts[key]++
	}
	for key, count := range counts {
		t := s.resourceTypes[key.Type]
		desc := prometheus.NewDesc(t.Metric, t.MetricHelp+" Only the leader reports this metric, and only while a problem exists.",
			[]string{"account", cmp.Or(t.MetricLabel, string(t.Type)), "kind"}, nil)
		out <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(count), key.Account, key.Name, key.kind)
	}
}
