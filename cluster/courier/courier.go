package courier

import (
	"context"
	"log/slog"
	"sync/atomic"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/lib/semaphore"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// Config holds the dependencies that the node supplies to a Courier.
type Config struct {
	Machine *raftfsm.Machine
	// Now returns cluster time.
	Now func() sns.Time
	// MayCall reports whether an attempt may start now, which requires a valid leader lease.
	MayCall func() bool
	// Send makes one delivery attempt, bounded by the timeout in the cluster's settings.
	Send func(context.Context, delivery.Request) delivery.Result
	// FunctionSlots limits concurrent function invocations per FunctionLimits.Group, across all workers. It may be nil
	// if no other worker invokes functions.
	FunctionSlots *semaphore.Keyed
	// Propose proposes a command and returns once this node has applied it.
	Propose func(context.Context, raftfsm.Command) (raftfsm.Outcome, error)
	// ProposeWithBodies is like Propose, for a command that has bodies. It is needed only if functions are called.
	ProposeWithBodies func(context.Context, raftfsm.Command, [][]byte) (raftfsm.Outcome, error)
	// LogStatus is called for each attempt whose topic is configured to log its delivery status.
	LogStatus func(*sns.DeliveryStatus)
	Logger    *slog.Logger
}

// Courier is the delivery worker. It attempts pending deliveries while Serve runs, and is safe for concurrent use.
type Courier struct {
	config  Config
	serving atomic.Pointer[dispatcher] // nil while Serve is not running
	refused atomic.Uint64
}

// New returns a Courier that is idle until Serve is called.
func New(c Config) *Courier {
	if c.FunctionSlots == nil {
		c.FunctionSlots = &semaphore.Keyed{}
	}
	return &Courier{config: c}
}

// Serve attempts deliveries for one term of leadership. The state machine must have applied all earlier entries. When
// ctx is done, Serve cancels the running attempts and waits for them.
func (c *Courier) Serve(ctx context.Context) {
	d := newDispatcher(c.config, &c.refused)
	c.serving.Store(d)
	defer c.serving.Store(nil)
	d.run(ctx)
}

// Stats describes a Courier's activity. All fields except RefusedAddresses are 0 while Serve is not running.
type Stats struct {
	Running          int    // attempts in progress
	FailingEndpoints int    // endpoints with a subscription that has not succeeded since a retryable failure
	OpenBreakers     int    // subscriptions whose circuit breaker is open
	RefusedAddresses uint64 // attempts blocked by the destination address rules since the process started
}

// Stats returns the current statistics.
func (c *Courier) Stats() Stats {
	s := Stats{RefusedAddresses: c.refused.Load()}
	d, now := c.serving.Load(), c.config.Now()
	if d == nil {
		return s
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	s.Running = d.endpoints.running()
	failing := map[*endpoint]struct{}{}
	for _, l := range d.lanes {
		if l.failing() {
			failing[l.endpoint] = struct{}{}
		}
		if l.open(now) {
			s.OpenBreakers++
		}
	}
	s.FailingEndpoints = len(failing)
	return s
}

// Running returns the pending deliveries whose attempt has started and whose report is not yet applied.
func (c *Courier) Running() map[sns.JobPlace]bool {
	d := c.serving.Load()
	if d == nil {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	running := make(map[sns.JobPlace]bool, d.taken)
	for key, l := range d.lanes {
		for number := range l.taken {
			running[sns.JobPlace{Subscription: key, Job: number}] = true
		}
	}
	return running
}

// BreakerOpen reports whether a subscription's circuit breaker is open. While Serve is not running, it uses h, the
// failures in the replicated state, as a new leader would.
func (c *Courier) BreakerOpen(key sns.SubscriptionKey, h sns.Health) bool {
	b, now := breakerOf(h), c.config.Now()
	if d := c.serving.Load(); d != nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		if l := d.lanes[key]; l != nil {
			b = l.breaker
		}
	}
	return b.open(now)
}
