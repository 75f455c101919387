package metricrecorder

import (
	"context"
	"slices"

	"holdfast.internal/cluster/line"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// Part is what one service adds to the metric history. Every field is optional.
type Part struct {
	Sources []Source
	// Pins returns the metrics whose history must be kept even if they have little activity. Every node calls it before
	// it samples a minute.
	Pins func(Node) []metricstore.Metric
}

// Source supplies the series of one schema, such as those of all queues.
type Source struct {
	// Schema describes the series. If it is OnDemand, Read is called only while one of its metrics is pinned.
	Schema *metricstore.Schema
	// Read may be nil. The source's series are then unknown until Recorder.SetReader is called.
	Read Reader
	// TakeLocal, which may be nil, returns the events counted since its last call that exist only in this process, not
	// in the replicated state. Such events occur on the current or a former leader. The recorder sums them over all
	// members and adds the sums to the readings from Read.
	TakeLocal func(Node) []Count
}

// Reader returns a reading of every series that exists. It must hold the state machine's lock only
// briefly, and return when ctx ends. After an error, the minute is unknown for these series.
type Reader func(ctx context.Context, node Node) ([]metricstore.Reading, error)

// Count is a number of events in a column of kind Increment or SizeIncrement.
type Count struct {
	Account    string   `json:"a"`
	Dimensions []string `json:"d"`
	Column     int      `json:"c"`
	Value      uint64   `json:"v"`
}

// Node is the part of a cluster node that a Source may use.
type Node struct {
	Machine   *raftfsm.Machine
	Now       func() sqs.Time
	LongPolls *line.Line
	// Workers lists the leader workers, for use with worker.Find. They also exist on a follower.
	Workers []worker.Worker
}

// Schemas returns the schemas that a store needs for these parts.
func Schemas(parts []Part) (schemas []*metricstore.Schema) {
	for _, p := range parts {
		for _, s := range p.Sources {
			schemas = append(schemas, s.Schema)
		}
	}
	return schemas
}

func (s *Source) isWanted(pins []metricstore.Metric) bool {
	return !s.Schema.OnDemand || slices.ContainsFunc(pins, func(m metricstore.Metric) bool {
		return slices.ContainsFunc(s.Schema.Columns, func(c metricstore.Column) bool { return c.Namespace == m.Namespace && c.Name == m.Name })
	})
}

// localColumns returns a bitmask of the columns that TakeLocal supplies.
func (s *Source) localColumns() (mask uint32) {
	for i, c := range s.Schema.Columns {
		if s.TakeLocal != nil && (c.Kind == metricstore.Increment || c.Kind == metricstore.SizeIncrement) {
			mask |= 1 << i
		}
	}
	return mask
}
