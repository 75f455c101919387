package lambdaworker

import (
	"cmp"
	"context"
	"math"
	"time"

	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	// recheckInterval is how often a dispatcher polls conditions for which there is no notification.
	recheckInterval = 250 * time.Millisecond
	// retryInterval is the delay after an error, such as a missing queue.
	retryInterval = time.Second

	// Sentinel results of dispatcher.delay: wait until messages arrive, or until the dispatcher is woken.
	untilMessages time.Duration = -1
	untilWoken    time.Duration = math.MaxInt64
)

// dispatcher starts the batches of one mapping. It is replaced whenever the mapping's config changes.
type dispatcher struct {
	config
	poller  *Poller
	state   *mapping
	calls   *callStats
	filters []*sns.EventPattern
	stop    func() // stops the dispatcher, and blocks until no further batch can start
}

func (p *Poller) startDispatcher(term context.Context, c config) *dispatcher {
	m := p.mappings[c.Key]
	d := &dispatcher{config: c, poller: p, state: m, calls: p.functions[c.function.statsName]}
	m.update(func() {
		if m.functionARN != c.function.arn {
			m.functionARN, m.ramp, m.backoff = c.function.arn, ramp{}, backoff{}
			m.setStall("", 0)
		}
	})
	ctx, cancel := context.WithCancel(term)
	done := make(chan struct{})
	go func() {
		defer close(done)
		d.run(ctx)
	}()
	d.stop = func() {
		cancel()
		<-done
		m.update(func() { m.stats.Concurrency = 0 })
	}
	return d
}

func (d *dispatcher) run(ctx context.Context) {
	node := &d.poller.node
	for _, text := range d.Filters {
		pattern, err := sns.ParseEventPattern(text)
		if err != nil { // the API validated the filter, but possibly in a different release
			d.state.recordFailure(failedToFilter, err.Error(), node.Now())
			node.Logger.Error("event source mapping is not polled: invalid filter", "uuid", d.UUID, "err", err)
			return
		}
		d.filters = append(d.filters, pattern)
	}
	for ctx.Err() == nil {
		switch delay, _ := d.delay(); delay {
		case 0:
			d.startBatch(ctx)
		case untilMessages:
			node.AwaitMessages(ctx, d.Queue())
		default:
			d.sleep(ctx, delay)
		}
	}
}

func (d *dispatcher) sleep(ctx context.Context, delay time.Duration) {
	var timeout <-chan time.Time
	if delay != untilWoken {
		timeout = time.After(delay)
	}
	select {
	case <-timeout:
	case <-d.state.wake:
	case <-ctx.Done():
	}
}

// delay returns 0 if a batch should start now, or else how long to wait before checking again.
func (d *dispatcher) delay() (time.Duration, sqs.ReceiveStatus) {
	node, m := &d.poller.node, d.state
	q, exists := d.poller.readQueue(d.Queue())
	// A function that handles one call at a time, such as the Lambda runtime interface emulator, may crash if it is
	// invoked while a call from the previous leader is still running.
	mayCall := d.mayCall() && (d.function.Concurrency > 1 || !d.poller.mayHaveEarlierCalls(&d.config, m))
	denied := !mayCall && d.isDenied()
	now := node.Elapsed()

	m.mu.Lock()
	defer m.mu.Unlock()
	ceiling := min(d.function.Concurrency, cmp.Or(d.MaximumConcurrency, math.MaxInt))
	limit := m.ramp.limit(now, max(ceiling, 1))
	if m.backoff.step > 0 {
		limit, ceiling = 1, 1
	}
	m.stats.Concurrency = limit

	switch {
	case !d.function.hasURL:
		m.setStall(StallNoURL, node.Now())
		return untilWoken, q
	case d.function.throttled:
		m.setStall(StallThrottled, node.Now())
		return untilWoken, q
	case !exists:
		m.setStall(StallNoQueue, node.Now())
		return retryInterval, q
	case denied:
		m.setStall(StallDenied, node.Now())
		return retryInterval, q
	case m.stats.Stall != StallUnreachable:
		m.setStall("", 0)
	}
	perBatch := d.BatchSize
	if sqs.IsFIFO(d.QueueName) {
		perBatch = 1 // for a FIFO queue, q.Available counts message groups
	}
	switch {
	case !mayCall:
		return recheckInterval, q
	case now < m.backoff.until:
		return m.backoff.until - now, q
	case m.collecting > 0 && q.Available <= m.collecting*perBatch:
		return untilWoken, q
	case q.Available == 0:
		return untilMessages, q
	case m.batches >= limit && m.batches >= m.ramp.grow(now, ceiling):
		return rampInterval, q
	}
	return 0, q
}

// startBatch acquires memory and a concurrency slot before starting a batch, so that received messages can go to the
// function immediately. An idle mapping holds neither.
func (d *dispatcher) startBatch(ctx context.Context) {
	node, m := &d.poller.node, d.state
	if !d.poller.memory.await(ctx, d.Account, d.function.Group) {
		return
	}
	release, err := node.FunctionSlots.Acquire(ctx, d.function.Group, d.function.Concurrency)
	if err != nil {
		return
	}
	delay, q := d.delay() // check again, because acquiring the slot may have taken a long time
	if delay != 0 {
		release()
		return
	}
	b := &batch{dispatcher: d, visibility: d.visibilityTimeout(q), releaseSlot: release}
	m.update(func() { m.batches++; m.collecting++ })
	if !node.Tasks.Go(func(draining context.Context) { b.run(ctx, draining) }) {
		m.update(func() { m.batches--; m.collecting-- })
		release()
	}
}

// mayCall reports whether a receive or call may start. It checks the replicated state, because an outdated
// dispatcher is stopped only some time after the client has received the response to its update.
func (d *dispatcher) mayCall() bool {
	var current lambda.Mapping
	var f invocation.Function
	d.poller.node.Machine.View(func(v raftfsm.View) {
		current, _ = lambda.Lookup(v, d.Key)
		f = invocation.DirectoryOf(v).Find(d.Invoker(), d.function.arn)
	})
	return current.Revision == d.Revision && f.Callee == d.function.callee && !f.Throttled() && d.poller.node.MayAct() && !d.isDenied()
}
