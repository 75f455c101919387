package workload

import (
	"context"
	"slices"

	"holdfast.internal/jepsen/checker"
)

// Workload describes one pattern of using a broker. Any combination of workloads can run concurrently in one Env.
type Workload struct {
	Name    string
	Text    string // one-line description
	Topics  bool   // the workload needs SNS
	Listens bool   // the workload needs Env.Listen
	Weight  int    // relative share of the request rate in a mixed run; 0 counts as 1
	New     func(*Env) Load

	Admin        bool // the workload needs Node.Admin or Env.SetSetting
	Events       bool // the workload needs EventBridge or Scheduler, on nodes that share this machine's clock
	StateVersion int  // lowest state version that the workload supports
}

// Load is the instance of a workload in one run. Its methods are called sequentially.
type Load interface {
	// Setup creates the workload's queues and topics, registers them in options for the checker, and returns the
	// coverage minimums of a run.
	Setup(ctx context.Context, options *checker.Options) ([]checker.Minimum, error)
	// Run makes about rate requests per second until ctx is done. Requests in progress are not canceled.
	Run(ctx context.Context, rate float64)
	// Drain receives the messages that remain after the last fault. If it fails, the checker must not treat the queues
	// as drained.
	Drain(ctx context.Context) error
	// Remove deletes the resources that the workload created, even after a failed Setup.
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

// eventsVersion is the state version that added event buses and schedules.
const eventsVersion = 5

// targetRole is the IAM role given to targets so that their queues need no policy. Holdfast never assumes the role.
const targetRole = "arn:aws:iam::000000000000:role/jepsen"

func eventWorkloads() []Workload {
	return []Workload{
		{Name: "buses", Events: true, StateVersion: eventsVersion, New: newBusLoad, Text: "an event bus routes events to the queues of overlapping rules"},
		{Name: "schedules", Events: true, StateVersion: eventsVersion, New: newScheduleLoad, Text: "one-time and recurring schedules send to a queue"},
	}
}

func queueWorkloads() []Workload {
	return []Workload{
		{Name: "standard", Weight: 4, New: newStandardLoad, Text: "consumers of a standard queue delete, extend, release and abandon messages, and use old handles"},
		{Name: "fifo", Weight: 5, New: newFIFOLoad, Text: "FIFO groups, duplicates inside and outside the deduplication window, and stale receipt handles"},
		{Name: "delay", Weight: 1, New: newDelayLoad, Text: "queue delays and per-message delays that are long enough to span a fault"},
		{Name: "dlq", Weight: 3, New: newDeadLetterLoad, Text: "consumers fail until messages move to dead-letter queues, standard and FIFO"},
		{Name: "move", Weight: 2, New: newMoveLoad, Text: "redrives from a dead-letter queue are started and canceled"},
		{Name: "registry", Weight: 2, New: newRegistryLoad, Text: "queues are created, updated, read, listed and deleted concurrently"},
		{Name: "purge", Weight: 2, New: newPurgeLoad, Text: "active queues are purged, or deleted and recreated"},
		{Name: "limits", Weight: 1, New: newLimitLoad, Text: "consumers reach the in-flight limit, and long polls time out"},
		{Name: "batch", Weight: 1, New: newBatchLoad, Text: "batches of sends, visibility changes and deletes, some with an invalid entry"},
		{Name: "reads", Weight: 2, New: newReadLoad, Text: "a tag is written and read through every node, including unresponsive nodes"},
		{
			Name: "controls", Weight: 3, Admin: true, StateVersion: controlsVersion, New: newControlsLoad,
			Text: "queues are paused, messages are deferred, and FIFO groups are parked and unparked",
		},
		{
			Name: "mappings", Weight: 1, Admin: true, Listens: true, StateVersion: controlsVersion, New: newMappingLoad,
			Text: "event source mappings invoke a function that succeeds, fails in part or in full, throttles and hangs",
		},
	}
}

func topicWorkloads() []Workload {
	return []Workload{
		{Name: "sns-sqs", Weight: 2, Topics: true, New: newFanOutLoad, Text: "a topic fans out to queues while filters change and subscriptions are added and removed"},
		{Name: "sns-http", Weight: 2, Topics: true, Listens: true, New: newEndpointLoad, Text: "a topic posts to endpoints that fail, reject, flap, hang and respond slowly"},
		{Name: "sns-fifo", Weight: 2, Topics: true, New: newFIFOTopicLoad, Text: "a FIFO topic with duplicates, and a subscriber that lags"},
		{Name: "sns-registry", Weight: 2, Topics: true, New: newTopicRegistryLoad, Text: "topics and subscriptions are created, updated, read, listed and deleted"},
	}
}
