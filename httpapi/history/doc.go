// Package history provides the last three hours of queue and topic metrics, for charts.
//
// A Recorder reads a metric store and appends a point for the current time. The broker uses its node's store.
// [NewRecorder] keeps a private store in memory instead.
package history
