package metricdata

import "holdfast.internal/pure/clustertime"

// Batch is metric data of one account. If a service emits one (fsm.Entry.Emit), every node adds it
// to its metric history.
type Batch struct {
	Account string
	Data    []Datum
}

// Datum summarizes values of a metric at one time.
type Datum struct {
	Metric               Metric // with sorted dimensions
	Unit                 string
	At                   clustertime.Time // 0 for the time of the log entry
	Count, Sum, Min, Max float64
}
