package workload

import (
	"context"
	"slices"

	"holdfast.internal/jepsen/checker"
)

// Workload is one way to use a broker. Any of them can run side by side in one Env.
type Workload struct {
	Name    string
	Text    string // what it does, in a line
	Topics  bool   // it needs SNS
	Listens bool   // it needs Env.Listen
	Weight  int    // its share of the rate of a mixed run; 0 counts as 1
	New     func(*Env) Load

	Admin        bool // it needs Node.Admin or Env.SetSetting
	Events       bool // it needs EventBridge or its Scheduler, on nodes with this machine's clock
	StateVersion int  // the lowest that it works with
}

// Load is a workload in one run. Its methods are called one after the other.
type Load interface {
	// Setup makes its queues and topics, tells the checks about them, and returns what
	// a run must cover.
	Setup(ctx context.Context, options *checker.Options) ([]checker.Minimum, error)
	// Run makes about rate calls a second until ctx ends. Calls under way are not cut short.
	Run(ctx context.Context, rate float64)
	// Drain collects what is left after the last fault. If it fails, the history must
	// not be judged as drained.
	Drain(ctx context.Context) error
	// Remove deletes what it has made, also after a Setup that failed.
	Remove(ctx context.Context) error
}

// Catalogue returns all workloads.
func Catalogue() []Workload {
	return slices.Concat(
		queueWorkloads(),
		topicWorkloads(),
		eventWorkloads(),
	)
}
