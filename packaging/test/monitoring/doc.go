// Package monitoring has Prometheus itself test the alert rules, the queries of the
// dashboard, and docs/metrics.md.
package monitoring
