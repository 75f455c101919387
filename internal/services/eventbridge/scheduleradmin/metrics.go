package scheduleradmin

import (
	"maps"

	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/raftfsm"
)

var (
	firedMetric  = prometheus.NewDesc("holdfast_scheduler_fired_total", "Occurrences of schedules that have fired.", []string{"account"}, nil)
	missedMetric = prometheus.NewDesc("holdfast_scheduler_missed_total",
		"Occurrences that were skipped because an earlier one fired late.", []string{"account"}, nil)
	failedMetric = prometheus.NewDesc("holdfast_scheduler_failed_total",
		"Occurrences that fired, and were dead-lettered or lost.", []string{"account"}, nil)
	schedulesMetric = prometheus.NewDesc("holdfast_scheduler_schedules", "Schedules in the cluster.", nil, nil)
)

func (s *service) collect(out chan<- prometheus.Metric, scrape adminapi.Scrape) {
	if !scrape.Leader {
		return
	}
	var (
		accounts  map[string]scheduler.Counters
		schedules int
	)
	s.node.View(func(v raftfsm.View) {
		accounts, schedules = maps.Collect(scheduler.AccountCounters(v)), scheduler.Count(v)
	})
	out <- prometheus.MustNewConstMetric(schedulesMetric, prometheus.GaugeValue, float64(schedules))
	for account, c := range accounts {
		out <- prometheus.MustNewConstMetric(firedMetric, prometheus.CounterValue, float64(c.Fired), account)
		out <- prometheus.MustNewConstMetric(missedMetric, prometheus.CounterValue, float64(c.Missed), account)
		out <- prometheus.MustNewConstMetric(failedMetric, prometheus.CounterValue, float64(c.Failed), account)
	}
}
