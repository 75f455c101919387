package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// simSource is a queue on which the queue controls (pause, park, defer) are tested. It has a dead-letter queue.
type simSource struct {
	name   string
	mapped bool // consumed by event source mappings instead of clients
}

var simSources = []simSource{{"mapped", true}, {"mapped.fifo", true}, {"controlled", false}, {"controlled.fifo", false}}

func (s simSource) key() sqs.QueueKey   { return simQueueKey(s.name) }
func (s simSource) deadLetters() string { return "dead-" + s.name }

const (
	simMaxReceiveCount = 3
	simSourceGroups    = 3
)

// simConsumerPlan holds a run's random choices for queue controls and event source mappings.
type simConsumerPlan struct {
	sources      []simSource
	parkAfter    int // value of the ParkAfterReceives attribute
	concurrency  int // value of the lambda-concurrency setting
	itemFailures bool
	filter       bool
}

// newSimConsumerPlan derives a plan from the seed. The plan has no source queues if the state version lacks queue
// controls, and in a third of the other runs.
func newSimConsumerPlan(seed uint64, version uint32) (plan simConsumerPlan) {
	r := simLoadRandom(seed, "consumers", 0)
	if version < sqs.ControlsVersion || r.IntN(3) == 0 {
		return plan
	}
	for _, i := range r.Perm(len(simSources))[:2] {
		plan.sources = append(plan.sources, simSources[i])
	}
	plan.parkAfter, plan.concurrency = oneOf(r, 0, 2), oneOf(r, 1, 32, 32)
	plan.itemFailures, plan.filter = oneOf(r, false, true, true), oneOf(r, false, true)
	return plan
}

// simConsumers drives the clients of queue controls and event source mappings on one cluster. The history checkers
// cannot handle receive counts that decrease, so a simLedger checks these clients instead.
type simConsumers struct {
	simConsumerPlan
	load    *simLoad
	reach   func(state string)
	elected chan struct{} // signaled by noteElection after each leader election

	mu       sync.Mutex
	handled  map[string]time.Time // time at which each message ID was first processed successfully
	calls    []*simCall
	mappings map[string]*simMapping // mappings that a read has returned, by UUID
	healthy  bool                   // when set, calls of the Lambda function always succeed
	paused   bool                   // a restore has paused the mappings
	err      error                  // first violation found without the ledger
}

func newSimConsumers(plan simConsumerPlan, load *simLoad, reach func(string)) *simConsumers {
	return &simConsumers{
		simConsumerPlan: plan, load: load, reach: reach, elected: make(chan struct{}),
		handled: map[string]time.Time{}, mappings: map[string]*simMapping{},
	}
}

func (s *simConsumers) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// markHandled records that a message was processed successfully, so that deleting it is valid from now on.
func (s *simConsumers) markHandled(id string) {
	s.locked(func() { s.handled[id] = cmp.Or(s.handled[id], time.Now()) })
}

func (s *simConsumers) setUp() error {
	if len(s.sources) == 0 {
		return nil
	}
	commands := []raftfsm.Command{
		raftfsm.SetSetting{Name: "lambda", Value: simFunction + "=" + simEndpointURL + simFunction},
		raftfsm.SetSetting{Name: "lambda-timeout", Value: simFunctionTimeout.String()},
		raftfsm.SetSetting{Name: "lambda-concurrency", Value: fmt.Sprint(s.concurrency)},
	}
	for _, source := range s.sources {
		fifo := sqs.IsFIFO(source.name)
		attributes := []sqs.Attribute{{Name: sqs.VisibilityTimeout, Value: "5"}}
		if fifo {
			attributes = append(attributes, sqs.Attribute{Name: sqs.ParkAfterReceives, Value: fmt.Sprint(s.parkAfter)})
		}
		commands = append(commands,
			simQueue{source.deadLetters(), checker.Queue{FIFO: fifo}}.create(),
			simQueue{source.name, checker.Queue{FIFO: fifo, MovesTo: source.deadLetters(), MaxReceiveCount: simMaxReceiveCount}}.create(),
			sqs.SetQueueAttributes{Queue: source.key(), Attributes: attributes},
		)
	}
	c := s.load.newClient()
	if err := c.runAll(commands...); err != nil {
		return err
	}
	for _, source := range s.sources {
		if source.mapped {
			s.createMapping(c, source)
		}
	}
	return nil
}

// run runs the clients until ctx is done, then waits for their outstanding requests.
func (s *simConsumers) run(ctx context.Context) {
	var roles []simRole
	var operators sync.WaitGroup
	defer operators.Wait()
	for _, source := range s.sources {
		add := func(weight int, role func(*simClient, simSource)) {
			roles = append(roles, slices.Repeat([]simRole{func(c *simClient) { role(c, source) }}, weight)...)
		}
		add(6, s.produce)
		add(1, s.pauseQueue)
		if sqs.IsFIFO(source.name) {
			add(3, s.parkOrUnpark)
		}
		if source.mapped {
			add(2, s.changeMapping)
			operators.Go(func() { s.disableAfterElections(ctx, source) })
		} else {
			add(8, s.consume)
		}
	}
	if len(roles) > 0 {
		s.load.play(ctx, roles, 6*time.Second/time.Duration(len(roles))) // a role with weight 6 runs once a second
	}
}

func (s *simConsumers) produce(c *simClient, source simSource) {
	drafts := slices.Repeat([]simDraft{{delay: sqs.QueueDefault}}, 1+c.random.IntN(3))
	for i := range drafts {
		if sqs.IsFIFO(source.name) {
			drafts[i].group, drafts[i].dedupID = c.sourceGroup(), fmt.Sprint(c.load.name, "-", c.process, "-", i)
		}
	}
	c.send(source.name, drafts...)
}

func (c *simClient) sourceGroup() string { return fmt.Sprint("g", c.random.IntN(simSourceGroups)) }

// do makes one request without recording it in the history, and reports whether it succeeded.
func (c *simClient) do(request simRequest) bool {
	return c.call(request, make([]history.Operation, 1))[0].Outcome == history.OK
}

// pauseQueue pauses a queue for a few seconds, or resumes it.
func (s *simConsumers) pauseQueue(c *simClient, source simSource) {
	until := fmt.Sprint(time.Now().Add(c.seconds(1, 4)).Unix())
	c.do(simPause(source, oneOf(c.random, until, until, "0")))
}

func simPause(source simSource, until string) simRequest {
	return simCommand(sqs.SetQueueAttributes{Queue: source.key(), Attributes: []sqs.Attribute{{Name: sqs.PausedUntil, Value: until}}})
}

func (s *simConsumers) parkOrUnpark(c *simClient, source simSource) {
	head := oneOf(c.random, sqs.HeadRetry, sqs.HeadRetry, sqs.HeadDeadLetter, sqs.HeadDelete)
	if source.mapped && head == sqs.HeadDelete { // on a mapped queue, only the poller may delete
		head = sqs.HeadRetry
	}
	c.do(simCommand(oneOf[raftfsm.Command](c.random,
		sqs.ParkGroup{Queue: source.key(), GroupID: c.sourceGroup()},
		sqs.UnparkGroup{Queue: source.key(), GroupID: c.sourceGroup(), Head: head},
		sqs.UnparkGroups{Queue: source.key(), Head: head},
	)))
}

// consume receives once. It deletes, defers, dead-letters, parks or abandons each message.
func (s *simConsumers) consume(c *simClient, source simSource) {
	received := c.receive(history.Operation{
		Kind: history.Receive, Queue: source.name, Max: 1 + c.random.IntN(5), Visibility: c.seconds(1, 3), Wait: c.seconds(0, 3),
	})
	for _, m := range received.Messages {
		switch n := c.random.IntN(20); {
		case n < 9:
			s.markHandled(m.MessageID)
			c.delete(source.name, m.Handle)
		case n < 15:
			c.control(source, history.Defer, sqs.ActionDefer, m.Handle)
			if c.random.IntN(2) == 0 { // defer again, at once or when another consumer may have the message
				time.Sleep(oneOf(c.random, 0, c.seconds(1, 3)))
				c.control(source, history.Defer, sqs.ActionDefer, m.Handle)
			}
		case n == 15:
			c.control(source, history.Change, sqs.ActionDeadLetter, m.Handle)
		case n == 16 && sqs.IsFIFO(source.name):
			c.control(source, history.Change, sqs.ActionPark, m.Handle)
		}
	}
}

func (c *simClient) control(source simSource, kind history.Kind, action sqs.MessageAction, handle string) {
	o := history.Operation{Kind: kind, Queue: source.name, Visibility: c.seconds(0, 2)}
	c.useHandles(o, []string{handle}, func(receipts []sqs.Receipt) raftfsm.Command {
		return sqs.ControlMessages{Queue: source.key(), Entries: []sqs.ControlEntry{{Action: action, Receipt: receipts[0], Timeout: o.Visibility}}}
	})
}

// simProgressLimit covers the poller's longest backoff (30 s), a visibility timeout, and the backlog.
const simProgressLimit = time.Minute

// drain checks that the queues become empty, even after one more send, and that each mapping completes its state
// transition. All faults must have ended.
func (s *simConsumers) drain() error {
	s.locked(func() { s.healthy = true })
	for _, source := range s.sources {
		s.produce(s.load.newClient(), source)
	}
	for deadline := time.Now().Add(simProgressLimit); ; time.Sleep(500 * time.Millisecond) {
		var pending error
		for _, source := range s.sources {
			pending = errors.Join(pending, s.drainStep(s.load.newClient(), source))
		}
		if pending == nil {
			return nil
		} else if time.Now().After(deadline) {
			return fmt.Errorf("liveness: %v after the faults, %w", simProgressLimit, pending)
		}
	}
}

// drainStep returns an error that describes what is left to drain. It sends only commands that unblock messages,
// because any other command could wake a stuck poller and hide the bug.
func (s *simConsumers) drainStep(c *simClient, source simSource) error {
	var messages []sqs.Peeked
	var paused bool
	if !c.do(simView(func(v raftfsm.View) {
		messages = slices.Collect(v.Queues().PeekAll(source.key(), v.Now()))
		paused = v.Queues().Paused(source.key(), v.Now())
	})) {
		return fmt.Errorf("%s cannot be read", source.name)
	}
	if paused {
		c.do(simPause(source, "0"))
	}
	if slices.ContainsFunc(messages, func(m sqs.Peeked) bool { return m.Parked }) {
		c.do(simCommand(sqs.UnparkGroups{Queue: source.key()}))
	}
	if source.mapped {
		if err := s.ensureEnabled(c, source); err != nil {
			return err
		}
	}
	if len(messages) == 0 {
		return nil
	}
	for more := !source.mapped; more; {
		received := c.receive(history.Operation{Kind: history.Receive, Queue: source.name, Max: 10, Visibility: 3 * time.Second})
		for _, m := range received.Messages {
			s.markHandled(m.MessageID)
			c.delete(source.name, m.Handle)
		}
		more = len(received.Messages) > 0
	}
	return fmt.Errorf("%s still has %d messages", source.name, len(messages))
}

// simView returns a simRequest that waits for the node to catch up, and then calls f with its state.
func simView(f func(raftfsm.View)) simRequest {
	return func(ctx context.Context, n *Node, _ []history.Operation) error {
		err := n.CatchUp(ctx)
		if err == nil {
			n.machine.View(f)
		}
		return err
	}
}

// checkRestored checks a node restored from a backup whose contents ledger describes. The node's mappings must stay
// idle until they are resumed, and then process every message in the backup.
func (s *simConsumers) checkRestored(n *Node, ledger *simLedger) error {
	ledger.forgetRemoved()
	time.Sleep(time.Second)
	if err := cmp.Or(s.check(ledger), s.compareState(ledger)); err != nil {
		return err
	}
	var steps []raftfsm.Step
	var times []time.Time
	n.machine.Watch(func(step raftfsm.Step) {
		s.locked(func() { steps, times = append(steps, step), append(times, time.Now()) })
	})
	defer n.machine.Watch(nil)
	s.locked(func() { s.paused = false })
	s.load.newClient().retry(simCommand(lambda.ResumeMappings{}))
	stuck := s.drain()
	s.locked(func() {
		for i, step := range steps {
			ledger.apply(step, times[i])
		}
	})
	return cmp.Or(s.check(ledger), stuck, s.compareState(ledger))
}
