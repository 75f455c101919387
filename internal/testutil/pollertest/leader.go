// Package pollertest runs the poller of event source mappings in virtual time, on the real state
// machine and long-poll queue. Raft is replaced by a fixed commit delay, and functions by Go code.
package pollertest

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/lib/semaphore"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/internal/testutil/testmachine"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

const (
	// Account owns all queues and mappings.
	Account = "000000000000"
	// CommitTime is how long a command of the poller takes.
	CommitTime = 2 * time.Millisecond
)

// Options customize the simulated node. The zero value gives the defaults.
type Options struct {
	Memory int64 // node memory in bytes, like the --memory flag
	// Intercept sees each command of Node.Do before it is applied. It may sleep, and an error fails the command.
	Intercept func(raftfsm.Command) error
	// Node modifies the worker.Node that is passed to the poller.
	Node func(*worker.Node)
}

// Leader simulates a cluster's leader, running a Poller.
type Leader struct {
	Machine *raftfsm.Machine
	Poller  *lambdaworker.Poller
	// NoLease simulates a lost leader lease: while it is set, Node.MayAct returns false.
	NoLease atomic.Bool

	t         *testing.T
	options   Options
	state     *testmachine.Machine
	tasks     []*worker.Tasks // one per leader so far; the current leader's is last
	endTerm   func()
	functions sync.Map // *Function by name
	urls      []string
	ids       atomic.Uint64
}

// Run runs a test in a synctest bubble.
func Run(t *testing.T, options Options, test func(t *testing.T, l *Leader)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		services, err := raftfsm.NewRegistry(raftfsm.SQS, raftfsm.SNS, raftfsm.IAM, lambda.Service)
		if err != nil {
			t.Fatal(err)
		}
		state, err := testmachine.Start(services, CommitTime)
		if err != nil {
			t.Fatal(err)
		}
		defer state.Close()
		l := &Leader{Machine: state.Machine, t: t, options: options, state: state, endTerm: func() {}}
		l.TransferLeadership()
		defer func() {
			l.endTerm()
			for _, tasks := range l.tasks {
				tasks.Drain()
				tasks.Wait(time.Hour)
			}
		}()
		test(t, l)
	})
}

// Now returns the cluster time.
func Now() sqs.Time { return testmachine.Now() }

// TransferLeadership ends the term, and starts the next with the Poller of another node. The calls
// of the previous leader continue, and its commands are still applied.
func (l *Leader) TransferLeadership() {
	l.endTerm()
	term, cancel := context.WithCancel(l.t.Context())
	node := worker.Node{
		Machine: l.Machine, Propose: l.state.Commit, Do: l.forward, LongPolls: l.state.LongPolls, Tasks: new(worker.Tasks),
		MayAct:         func() bool { return term.Err() == nil && !l.NoLease.Load() },
		InvokeFunction: l.invoke, FunctionSlots: new(semaphore.Keyed),
		ReportUnreadable: func(context.Context, sqs.QueueKey, sqs.Received, error) {},
		Now:              Now, Elapsed: testmachine.Elapsed, Memory: cmp.Or(l.options.Memory, 4<<30), Logger: slog.New(slog.DiscardHandler),
	}
	if l.options.Node != nil {
		l.options.Node(&node)
	}
	poller := lambdaworker.New(node).(*lambdaworker.Poller)
	l.Poller, l.tasks = poller, append(l.tasks, node.Tasks)
	var serving sync.WaitGroup
	serving.Go(func() { poller.Serve(term) })
	l.endTerm = func() {
		cancel()
		serving.Wait()
	}
}

// Restart drains the leader, as in a rolling restart, and then transfers the leadership.
func (l *Leader) Restart() {
	tasks := l.tasks[len(l.tasks)-1]
	l.NoLease.Store(true)
	tasks.Drain()
	tasks.Wait(time.Second)
	l.TransferLeadership()
	l.NoLease.Store(false)
}

// Do applies a command immediately, and fails the test if the command fails.
func (l *Leader) Do(c raftfsm.Command, bodies ...[]byte) raftfsm.Outcome {
	l.t.Helper()
	outcome, err := l.state.Execute(c, bodies...)
	if err = cmp.Or(err, outcome.Err); err != nil {
		l.t.Errorf("%T: %v", c, err)
	}
	return outcome
}

func (l *Leader) forward(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) {
	if l.options.Intercept != nil {
		if err := l.options.Intercept(c); err != nil {
			return raftfsm.Outcome{}, err
		}
	}
	return l.state.Commit(ctx, c)
}
