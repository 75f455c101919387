// Package worker defines leader workers: the work of a service that must not happen in the state
// machine, such as calling endpoints or reading from disk. A service lists a Factory for each of its
// workers, and package cluster runs them in every term in which the node leads (cluster.Config.Workers).
//
// A worker keeps nothing that a later leader needs. It finds its work in the replicated state, and
// records its progress by proposing commands, so a failover repeats only what was not yet committed.
package worker

import (
	"context"
	"log/slog"
	"time"

	"holdfast.internal/cluster/line"
	"holdfast.internal/delivery"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/lib/semaphore"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// Worker is the part of a service that runs on the leader.
type Worker interface {
	// Serve works for one term of leadership. All entries of earlier terms have been applied when it
	// is called, and ctx is canceled when the term ends or the node closes. Serve must then return
	// promptly, and leave no goroutine behind except in Node.Tasks: the node's next term waits for it.
	Serve(ctx context.Context)
}

// Factory creates a worker. A node calls it once at startup, whether or not it ever leads.
type Factory func(Node) Worker

// Find returns the first worker of type W, for example to read the statistics of one of cluster.Node.Workers.
func Find[W Worker](workers []Worker) (found W, ok bool) {
	for _, w := range workers {
		if found, ok = w.(W); ok {
			break
		}
	}
	return found, ok
}

// Node is the part of a cluster node that a worker may use. All its fields are safe for concurrent use.
type Node struct {
	// Machine gives read access to the state. Workers change the state only through Propose and Do.
	Machine *raftfsm.Machine
	// Propose commits a command and returns once this node has applied it. It never forwards to another leader. The
	// command may still be applied after an error, so it must be idempotent.
	Propose func(context.Context, raftfsm.Command) (raftfsm.Outcome, error)
	// ProposeWithBodies is Propose for a command that has bodies.
	ProposeWithBodies func(context.Context, raftfsm.Command, [][]byte) (raftfsm.Outcome, error)
	// Do executes a command like a client request: on whichever node is the leader, and at most once.
	Do func(context.Context, raftfsm.Command) (raftfsm.Outcome, error)
	// LongPolls is the long-poll queue in which AwaitMessages waits.
	LongPolls *line.Line
	// Tasks runs work that may outlive the term.
	Tasks *Tasks
	// MayAct reports whether an external side effect may begin now: the leader lease is valid, and
	// the node is not draining. A deposed leader can learn this before the context is canceled.
	MayAct func() bool
	// CallEndpoint makes one delivery attempt, under the cluster's rules for destinations.
	CallEndpoint func(context.Context, delivery.Request) delivery.Result
	// InvokeFunction calls a Lambda function synchronously, under the cluster's rules for destinations.
	InvokeFunction func(context.Context, delivery.Invocation) delivery.InvokeResult
	// FunctionSlots enforces the lambda-concurrency setting across workers. Hold a slot of FunctionLimits.Group during
	// every invocation. For fairness, each caller waits for only one slot at a time.
	FunctionSlots *semaphore.Keyed
	// ReportUnreadable is called by Read, so that a message that is damaged on all members is dropped.
	ReportUnreadable func(context.Context, sqs.QueueKey, sqs.Received, error)
	// IsBodyLost reports whether all members confirm that they cannot read a stored body.
	IsBodyLost func(ctx context.Context, body uint64) bool
	// Metrics is this node's metric history.
	Metrics *metricstore.Store
	// AwaitMinute waits until this node has closed a minute of Metrics that is later than after, and
	// returns the newest one. It reports false if the context ends first.
	AwaitMinute func(ctx context.Context, after metricstore.Minute) (metricstore.Minute, bool)
	// Now returns cluster time.
	Now func() sqs.Time
	// Elapsed is a monotonic clock.
	Elapsed func() time.Duration
	// Memory is the heap size at which the node throttles sends. Workers size their buffers by it.
	Memory int64
	Logger *slog.Logger
}
