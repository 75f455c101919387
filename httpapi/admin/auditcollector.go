package admin

import (
	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/httpapi/audit"
)

// auditMetrics returns the collectors for the audit log, or nil if auditing is disabled.
func auditMetrics(log *audit.Log) []prometheus.Collector {
	if log == nil {
		return nil
	}
	events := func(outcome string, count func() uint64) prometheus.Collector {
		return prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "holdfast_audit_events_total", Help: "Audit events by outcome: written, lost or suppressed.",
			ConstLabels: prometheus.Labels{"outcome": outcome},
		}, func() float64 { return float64(count()) })
	}
	return []prometheus.Collector{
		events("written", func() uint64 { return log.Status().Written }),
		events("lost", func() uint64 { return log.Status().Lost }),
		events("suppressed", func() uint64 { return log.Status().Suppressed }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "holdfast_audit_failing", Help: "1 while the audit log cannot be written.",
		}, func() float64 {
			if log.Status().Error != "" {
				return 1
			}
			return 0
		}),
	}
}
