// Package monitoring uses Prometheus to test the alert rules, the dashboard's queries and docs/metrics.md.
package monitoring
