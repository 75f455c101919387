package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/cluster/snsworker"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/cloudwatch/cloudwatchworker"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/timerworker"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// simServices are the services of every simulated node.
var simServices = func() *raftfsm.Registry {
	services, err := raftfsm.NewRegistry(raftfsm.SQS, raftfsm.SNS, raftfsm.IAM, lambda.Service, cloudwatch.Service, events.Service, scheduler.Service)
	if err != nil {
		panic(err)
	}
	return services
}()

const (
	// simFunction is the Lambda function of all mappings. Each mapping uses its UUID as the function's qualifier.
	simFunction        = "function"
	simFunctionTimeout = 4 * time.Second

	// simFilter excludes one message in 16, anywhere in a batch or group.
	simFilter = `{"messageId":[{"anything-but":{"prefix":"0"}}]}`
)

func (p simConsumerPlan) excludes(messageID string) bool { return p.filter && messageID[0] == '0' }

// simWorkers returns a node's leader workers. adapt connects all but the SNS workers to the simulation.
func simWorkers(adapt func(*worker.Node)) []worker.Factory {
	workers := snsworker.All()
	for _, create := range []worker.Factory{lambdaworker.New, cloudwatchworker.New, timerworker.For(events.Name), timerworker.For(scheduler.Name)} {
		workers = append(workers, func(node worker.Node) worker.Worker {
			adapt(&node)
			return create(node)
		})
	}
	return workers
}

// adaptWorker adds random pauses around a worker's commands, and cancels its function calls when the process crashes.
func (p *simProcess) adaptWorker(node *worker.Node) {
	for _, execute := range []*func(context.Context, raftfsm.Command) (raftfsm.Outcome, error){&node.Do, &node.Propose} {
		original := *execute
		*execute = func(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) {
			p.pause()
			defer p.pause()
			return original(ctx, c)
		}
	}
	propose := node.ProposeWithBodies
	node.ProposeWithBodies = func(ctx context.Context, c raftfsm.Command, bodies [][]byte) (raftfsm.Outcome, error) {
		p.pause()
		defer p.pause()
		if delay, ok := p.w.lateProposal(); ok {
			time.AfterFunc(delay, func() { propose(ctx, c, bodies) })
			return raftfsm.Outcome{}, context.DeadlineExceeded
		}
		return propose(ctx, c, bodies)
	}
	node.InvokeFunction = func(ctx context.Context, in delivery.Invocation) delivery.InvokeResult {
		if p.crashed() {
			return delivery.InvokeResult{Outcome: delivery.NotReached}
		}
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(p.ctx, cancel)()
		result := p.w.clients.consumers.invoke(ctx, in)
		switch {
		case p.crashed():
			p.w.reach("function call during a crash")
		case ctx.Err() != nil:
			p.w.reach("function call during a shutdown")
		case !node.MayAct():
			p.w.reach("function call during a loss of leadership")
		}
		return result
	}
}

// lateProposal decides at random whether a proposal times out but still reaches the log after delay, by which time the
// worker may have repeated it. Other faults almost never cause that within one term.
func (w *simWorld) lateProposal() (delay time.Duration, ok bool) {
	w.locked(func() { delay, ok = between(w.dice, 0, 300*time.Millisecond), w.storm != nil && w.dice.IntN(10) == 0 })
	if ok {
		w.reach("proposal made after its timeout")
	}
	return delay, ok
}

// simCall records one invocation of the simulated Lambda function.
type simCall struct {
	records []simRecord
	began   time.Time
	ended   time.Time // when the function finished, which may be after its caller disconnected
}

type simRecord struct {
	MessageID  string
	Attributes struct {
		Count int    `json:"ApproximateReceiveCount,string"`
		Group string `json:"MessageGroupId"`
	}
}

// invoke implements worker.Node.InvokeFunction. It records each call and returns a result derived from the seed.
func (s *simConsumers) invoke(ctx context.Context, in delivery.Invocation) delivery.InvokeResult {
	var event struct{ Records []simRecord }
	if err := json.Unmarshal(in.Event, &event); err != nil {
		panic(err)
	}
	_, uuid, _ := strings.Cut(in.Function, ":function:"+simFunction+":")
	call := &simCall{records: event.Records, began: time.Now()}
	var r *rand.Rand
	var healthy bool
	s.locked(func() {
		r, healthy = simLoadRandom(s.load.seed, "function", len(s.calls)), s.healthy
		s.calls = append(s.calls, call)
		s.checkMayCall(uuid)
	})
	took := oneOf(r, time.Millisecond, 20*time.Millisecond)
	result := delivery.InvokeResult{Outcome: delivery.Succeeded}
	handled := call.records
	if !healthy {
		took = oneOf(r, took, took, between(r, 0, simFunctionTimeout*5/4))
		result, handled = s.respond(r, call.records)
	}
	if result.Outcome == delivery.Throttled || result.Outcome == delivery.NotReached {
		s.reach("function call rejected")
		return result
	}
	if took >= in.Timeout {
		took, result, handled = in.Timeout, delivery.InvokeResult{Outcome: delivery.Failed}, nil
	}
	s.locked(func() { call.ended = call.began.Add(took) })
	if !ctxtime.Sleep(ctx, took) {
		return delivery.InvokeResult{Outcome: delivery.Failed}
	}
	s.locked(func() { s.checkMayCall(uuid) })
	for _, record := range handled {
		s.markHandled(record.MessageID)
	}
	return result
}

// respond returns a random result, and the records for which it reports success.
func (s *simConsumers) respond(r *rand.Rand, records []simRecord) (_ delivery.InvokeResult, handled []simRecord) {
	switch n := r.IntN(20); {
	case n == 0:
		return delivery.InvokeResult{Outcome: delivery.NotReached}, nil
	case n == 1:
		return delivery.InvokeResult{Outcome: delivery.Throttled, RetryAfter: oneOf(r, 0, time.Second)}, nil
	case n < 5:
		return delivery.InvokeResult{Outcome: delivery.Failed}, nil
	case !s.itemFailures:
		return delivery.InvokeResult{Outcome: delivery.Succeeded}, records
	case n == 5:
		return delivery.InvokeResult{Outcome: delivery.Succeeded, Response: []byte(`{"batchItemFailures":[{"itemIdentifier":"unknown"}]}`)}, nil
	}
	var failures []string
	failedGroups := map[string]bool{} // a FIFO handler stops processing a group at its first failure
	for _, record := range records {
		if group := record.Attributes.Group; failedGroups[group] || r.IntN(5) == 0 {
			failedGroups[group] = group != ""
			failures = append(failures, fmt.Sprintf(`{"itemIdentifier":%q}`, record.MessageID))
		} else {
			handled = append(handled, record)
		}
	}
	response := fmt.Appendf(nil, `{"batchItemFailures":[%s]}`, strings.Join(failures, ","))
	return delivery.InvokeResult{Outcome: delivery.Succeeded, Response: response}, handled
}

// simMapping is what the clients have observed of an event source mapping.
type simMapping struct {
	source simSource
	// stopped is set to "Disabled" or "gone" when a read shows that state, and cleared when a client tries to enable
	// the mapping.
	stopped string
	// enabledFrom is the latest revision that a client has tried to enable. Whatever its response was, that request can
	// still take effect while the mapping has this revision.
	enabledFrom uint64
}

// checkMayCall records a violation if a paused or stopped mapping is calling the function. It runs when a call starts,
// and when it ends unless the caller has disconnected. The caller must hold s.mu.
func (s *simConsumers) checkMayCall(uuid string) {
	if s.paused {
		s.err = cmp.Or(s.err, fmt.Errorf("stopped-mapping: %s calls the function after a restore, before it is resumed", uuid))
	} else if m := s.mappings[uuid]; m != nil && m.stopped != "" {
		s.err = cmp.Or(s.err, fmt.Errorf("stopped-mapping: %s has a call at %v, after a read has shown it %s", uuid, s.load.recorder.Now(), m.stopped))
	}
}

// listMappings reads the mappings of a queue, and notes those that must not call the function.
func (s *simConsumers) listMappings(c *simClient, source simSource) (_ []lambda.Mapping, ok bool) {
	var missing map[string]*simMapping
	s.locked(func() { missing = maps.Clone(s.mappings) })
	var page lambda.Page
	if !c.do(func(ctx context.Context, n *Node, entries []history.Operation) (err error) {
		page, err = simDo[lambda.Page](ctx, n, entries, lambda.ListMappings{Account: simAccount, QueueName: source.name, Limit: lambda.MaxMappings})
		return err
	}) {
		return nil, false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range page.Mappings {
		delete(missing, m.UUID)
		known := cmp.Or(s.mappings[m.UUID], &simMapping{source: source})
		if s.mappings[m.UUID] = known; m.Status == lambda.Disabled && m.Revision > known.enabledFrom && known.stopped == "" {
			known.stopped = "Disabled"
			s.reach("mapping seen disabled")
		}
	}
	for _, known := range missing {
		if known.source == source && known.stopped != "gone" {
			known.stopped = "gone"
			s.reach("mapping seen gone")
		}
	}
	return page.Mappings, true
}

// changeMapping updates, disables, enables, deletes or creates a mapping. If the outcome of a
// creation is unknown, a queue may get several, which compete.
func (s *simConsumers) changeMapping(c *simClient, source simSource) {
	mappings, ok := s.listMappings(c, source)
	if !ok {
		return
	}
	if len(mappings) == 0 {
		s.createMapping(c, source)
		return
	}
	switch m, n := oneOf(c.random, mappings...), c.random.IntN(8); {
	case m.InTransition() && n > 0: // usually leave a transition alone, but sometimes interrupt it
	case !m.Enabled || n < 2:
		s.updateMapping(c, source, m, true)
	case n < 3:
		s.updateMapping(c, source, m, false)
		s.awaitTransitions(c, source)
	case n == 3:
		c.do(simCommand(lambda.DeleteMapping{Key: m.Key}))
		s.awaitTransitions(c, source)
	}
}

// noteElection wakes one goroutine of disableAfterElections, if any is idle.
func (s *simConsumers) noteElection() {
	select {
	case s.elected <- struct{}{}:
	default:
	}
}

// disableAfterElections disables a mapping while the previous leader may still be calling its
// function, which a change at a random time almost never does.
func (s *simConsumers) disableAfterElections(ctx context.Context, source simSource) {
	for c := s.load.newClient(); ; {
		select {
		case <-s.elected:
		case <-ctx.Done():
			return
		}
		if mappings, _ := s.listMappings(c, source); len(mappings) > 0 && mappings[0].Enabled && c.random.IntN(2) == 0 {
			s.updateMapping(c, source, mappings[0], false)
			s.awaitTransitions(c, source)
		}
	}
}

// awaitTransitions polls until no mapping is in transition, often enough to catch a transition that ends during a call.
func (s *simConsumers) awaitTransitions(c *simClient, source simSource) {
	for deadline := time.Now().Add(simFunctionTimeout + time.Second); time.Now().Before(deadline); time.Sleep(200 * time.Millisecond) {
		if mappings, ok := s.listMappings(c, source); ok && !slices.ContainsFunc(mappings, lambda.Mapping.InTransition) {
			return
		}
	}
}

// ensureEnabled returns nil if the queue has mappings and all are enabled. Otherwise it tries to create or enable them.
func (s *simConsumers) ensureEnabled(c *simClient, source simSource) error {
	mappings, ok := s.listMappings(c, source)
	if len(mappings) == 0 {
		if ok {
			s.createMapping(c, source)
		}
		return fmt.Errorf("%s has no mapping", source.name)
	}
	for _, m := range mappings {
		if m.Status == lambda.Disabled {
			s.updateMapping(c, source, m, true)
		}
		if m.Status != lambda.Enabled {
			return fmt.Errorf("mapping %s is %s", m.UUID, m.Status)
		}
	}
	return nil
}

func (s *simConsumers) createMapping(c *simClient, source simSource) {
	key := lambda.Key{Account: simAccount, UUID: fmt.Sprint(s.load.name, "-", c.process, "-", c.random.Uint32())}
	c.do(simCommand(lambda.CreateMapping{Key: key, QueueName: source.name, Config: s.newConfig(c.random, source, key, true)}))
}

func (s *simConsumers) updateMapping(c *simClient, source simSource, m lambda.Mapping, enabled bool) {
	s.locked(func() {
		if known := s.mappings[m.UUID]; enabled && m.Revision >= known.enabledFrom && known.stopped != "gone" {
			known.stopped, known.enabledFrom = "", m.Revision
		}
	})
	c.do(simCommand(lambda.UpdateMapping{Key: m.Key, Revision: m.Revision, Config: s.newConfig(c.random, source, m.Key, enabled)}))
}

func (s *simConsumers) newConfig(r *rand.Rand, source simSource, key lambda.Key, enabled bool) lambda.Config {
	c := lambda.Config{
		Function: simFunction + ":" + key.UUID, Enabled: enabled, BatchSize: oneOf(r, 1, 3, 10),
		MaximumConcurrency: oneOf(r, 0, 2), ReportBatchItemFailures: s.itemFailures,
	}
	if !sqs.IsFIFO(source.name) && r.IntN(2) == 0 {
		c.BatchSize, c.BatchingWindow = oneOf(r, 3, 25), time.Second
	}
	if s.filter {
		c.Filters = []string{simFilter}
	}
	return c
}
