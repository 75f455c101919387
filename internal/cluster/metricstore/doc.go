// Package metricstore is a node's metric history: single minutes for three hours, and five-minute
// blocks for a day. Charts, metric queries and alarms all read it. It is not replicated.
//
// Every minute of a metric either has data, is missing (known to have no data), or is unknown:
// the node was down, new or behind, or had no space for the series. Alarms depend on an unknown
// minute never being reported as missing or as zero.
//
// Sampled metrics are declared by a [Schema] and added once a minute. Each schema has a table
// (table.go) that tracks which series exist, and keeps a history (history.go) of the busiest and of
// the pinned ones. Zeros take no space. Custom metrics (custom.go) are added from log entries.
//
// The optional file (file.go) is a checkpoint followed by the updates of each later minute.
//
// The package has no clock and starts no goroutine.
package metricstore
