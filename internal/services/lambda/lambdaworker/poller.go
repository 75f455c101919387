// Package lambdaworker runs event source mappings on the leader: it receives messages, passes them to functions in
// batches, and deletes those that were processed.
//
// Three kinds of goroutines do the work:
//
//   - Poller.Serve watches the replicated mappings for one Raft term, and completes their transitions.
//   - One dispatcher per active mapping starts a batch whenever messages, memory and one of the function's concurrency
//     slots are available. The dispatcher is replaced when the mapping changes.
//   - A batch receives, calls the function, and deletes. It can outlive its dispatcher and the term.
//
// A received message has one of three outcomes. It is deleted if the function reported success or no filter matches. It
// stays in flight until its visibility timeout if the function failed or the message is unreadable. Otherwise it is
// deferred, which undoes the increment of its receive count. Messages never carry over to another batch, so the queue
// alone maintains FIFO order.
package lambdaworker

import (
	"context"
	"maps"
	"sync"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// transitionInterval is how often Serve rechecks a transition that is waiting for running calls to end.
const transitionInterval = 100 * time.Millisecond

// maxCommands limits the in-flight commands of all batches together. Batches share the node's session with API clients,
// which must wait once the session holds 16,384 operations.
const maxCommands = 2048

// Poller polls the queues of all event source mappings while its node leads.
type Poller struct {
	node       worker.Node
	memory     *memory
	authorizer invocation.Authorizer
	commands   chan struct{} // semaphore with capacity maxCommands

	mu        sync.Mutex
	mappings  map[lambda.Key]*mapping // written only by Serve
	functions map[string]*callStats   // written only by Serve; keyed like Stats.Functions

	recentCalls map[callKey]uint64 // call counts since takeCalls last ran
}

// New returns a Poller. It is a worker.Factory.
func New(node worker.Node) worker.Worker {
	return &Poller{
		node: node, memory: newMemory(node.Memory), commands: make(chan struct{}, maxCommands),
		mappings: map[lambda.Key]*mapping{}, functions: map[string]*callStats{}, recentCalls: map[callKey]uint64{},
	}
}

// Serve implements worker.Worker.
func (p *Poller) Serve(ctx context.Context) {
	dispatchers := map[lambda.Key]*dispatcher{}
	defer func() {
		for _, d := range dispatchers {
			d.stop()
		}
	}()
	changed := p.node.Machine.Changed(lambda.Name)
	for first := true; ctx.Err() == nil; first = false {
		configs := p.readConfigs()
		p.track(configs)
		if first {
			p.assumeEarlierCalls(configs)
		}
		p.reconcile(ctx, dispatchers, configs)
		var retry <-chan time.Time
		if p.completeTransitions(ctx, configs) {
			retry = time.After(transitionInterval)
		}
		select {
		case <-changed:
		case <-retry:
		case <-ctx.Done():
		}
	}
}

// config is one revision of a mapping, together with its function's limits.
type config struct {
	lambda.Mapping
	function function
}

type function struct {
	delivery.FunctionLimits
	callee            binding.Callee
	arn               string
	statsName         string // key in Stats.Functions
	hasURL, throttled bool
}

func (p *Poller) readConfigs() map[lambda.Key]config {
	var mappings []lambda.Mapping
	var directory *invocation.Directory
	p.node.Machine.View(func(v raftfsm.View) { mappings, directory = lambda.Mappings(v), invocation.DirectoryOf(v) })
	configs := make(map[lambda.Key]config, len(mappings))
	for _, m := range mappings {
		arn := m.FunctionARN(directory.Settings.ARNs())
		f := directory.Find(m.Invoker(), arn)
		configs[m.Key] = config{m, function{f.FunctionLimits, f.Callee, arn, directory.Label(&f), f.HasURL(), f.Throttled()}}
	}
	return configs
}

// track creates local state for new mappings and functions, and drops the state of removed ones.
func (p *Poller) track(configs map[lambda.Key]config) {
	p.mu.Lock()
	defer p.mu.Unlock()
	used := map[string]bool{}
	for key, c := range configs {
		if p.mappings[key] == nil {
			p.mappings[key] = newMapping()
		}
		name := c.function.statsName
		if used[name] = true; p.functions[name] == nil {
			p.functions[name] = newCallStats()
		}
	}
	maps.DeleteFunc(p.mappings, func(key lambda.Key, _ *mapping) bool { return configs[key].Key != key })
	maps.DeleteFunc(p.functions, func(name string, _ *callStats) bool { return !used[name] })
}

// reconcile starts and stops dispatchers until each active mapping has exactly one, with the current config.
func (p *Poller) reconcile(ctx context.Context, dispatchers map[lambda.Key]*dispatcher, configs map[lambda.Key]config) {
	for key, d := range dispatchers {
		if c := configs[key]; c.Revision != d.Revision || c.function != d.function {
			d.stop()
			delete(dispatchers, key)
		}
	}
	for key, c := range configs {
		if c.Active() && dispatchers[key] == nil {
			dispatchers[key] = p.startDispatcher(ctx, c)
		}
	}
}

// assumeEarlierCalls records, at the start of a term, until when calls by the previous leader may still be running.
// Such calls are not in the log, but each has messages in flight and ends within the function's timeout.
func (p *Poller) assumeEarlierCalls(configs map[lambda.Key]config) {
	for key, c := range configs {
		var until time.Duration
		if q, _ := p.readQueue(c.Queue()); q.InFlight > 0 && c.Status != lambda.Disabled {
			until = p.node.Elapsed() + c.function.InvokeTimeout
		}
		p.mappings[key].earlierCallsUntil.Store(int64(until))
	}
}

// mayHaveEarlierCalls reports whether a previous leader may still be calling the function.
func (p *Poller) mayHaveEarlierCalls(c *config, m *mapping) bool {
	if p.node.Elapsed() >= time.Duration(m.earlierCallsUntil.Load()) {
		return false
	}
	if q, _ := p.readQueue(c.Queue()); q.InFlight > 0 {
		return true
	}
	m.earlierCallsUntil.Store(0)
	return false
}

// completeTransitions proposes CompleteTransition for every mapping that is ready for it, and reports whether any
// mapping was in transition. The dispatchers must already be reconciled with the same configs.
func (p *Poller) completeTransitions(ctx context.Context, configs map[lambda.Key]config) (found bool) {
	var proposals sync.WaitGroup
	defer proposals.Wait()
	for key, c := range configs {
		if !c.InTransition() {
			continue
		}
		found = true
		if m := p.mappings[key]; !c.Active() && (m.hasBatches() || p.mayHaveEarlierCalls(&c, m)) {
			continue
		}
		proposals.Go(func() {
			_, _ = p.node.Propose(ctx, lambda.CompleteTransition{Key: key, Revision: c.Revision}) // on failure, Serve's next iteration retries
		})
	}
	return found
}

// concurrently runs command(0) to command(n-1) in parallel, limited by maxCommands, and waits for them. Callers acquire
// the semaphore one command at a time, so a small batch does not wait for the whole of a large one.
func (p *Poller) concurrently(n int, command func(i int)) {
	run := func(i int) {
		command(i)
		<-p.commands
	}
	var others sync.WaitGroup
	defer others.Wait()
	for i := range n {
		p.commands <- struct{}{}
		if i < n-1 {
			others.Go(func() { run(i) })
		} else {
			run(i)
		}
	}
}

// readQueue returns a queue's receive status. ok is false if the queue does not exist or is damaged.
func (p *Poller) readQueue(key sqs.QueueKey) (q sqs.ReceiveStatus, ok bool) {
	now := p.node.Now()
	p.node.Machine.View(func(v raftfsm.View) { q, ok = v.Queues().ReceiveStatus(key, now) })
	return q, ok
}

// visibilityTimeout returns the timeout with which a mapping receives from a queue.
func (c *config) visibilityTimeout(q sqs.ReceiveStatus) time.Duration {
	needed := c.BatchingWindow + c.function.InvokeTimeout
	switch {
	case c.BatchingWindow > 0 && needed > q.VisibilityTimeout:
		return needed + 30*time.Second // AWS adds the same margin
	case q.VisibilityTimeout == 0: // a zero timeout would leave no time for any call
		return needed
	}
	return q.VisibilityTimeout
}
