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

// Config is what a Courier needs of its node.
type Config struct {
	Machine *raftfsm.Machine
	// Now is cluster time.
	Now func() sns.Time
	// MayCall reports whether an attempt may begin now: the leader's lease holds.
	MayCall func() bool
	// Send makes one attempt, within the timeout of the settings.
	Send func(context.Context, delivery.Request) delivery.Result
	// FunctionSlots limits the calls of functions, by FunctionLimits.Group, together with those
	// of other workers. It may be nil if there are none.
	FunctionSlots *semaphore.Keyed
	// Propose returns when this node has applied the command.
	Propose func(context.Context, raftfsm.Command) (raftfsm.Outcome, error)
	// LogStatus gets the deliveries whose topic asks for a line in the log.
	LogStatus func(*sns.DeliveryStatus)
	Logger    *slog.Logger
}

// Courier attempts jobs while Serve runs. It is safe for concurrent use.
type Courier struct {
	config  Config
	serving atomic.Pointer[dispatcher] // nil between leaderships
	refused atomic.Uint64
}

// New returns a Courier that does nothing yet.
func New(c Config) *Courier {
	if c.FunctionSlots == nil {
		c.FunctionSlots = &semaphore.Keyed{}
	}
	return &Courier{config: c}
}

// Serve works for one leadership, in which the machine has applied all earlier entries.
// When ctx is done it breaks off the attempts that run, and waits for them.
func (c *Courier) Serve(ctx context.Context) {
	d := newDispatcher(c.config, &c.refused)
	c.serving.Store(d)
	defer c.serving.Store(nil)
	d.run(ctx)
}

// Stats tell what a Courier does. All but the counter are 0 unless it serves.
type Stats struct {
	Running          int    // attempts
	FailingEndpoints int    // with a subscription that has had a retryable failure, and no success since
	OpenBreakers     int    // of subscriptions
	RefusedAddresses uint64 // attempts that the address rule stopped in this process
}

// Stats are as of now.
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

// Running returns the jobs whose attempt has begun and whose report is not applied yet.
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

// BreakerOpen reports whether that of a subscription is. A Courier that does not serve goes by
// the failures in the state, as it would if it took over.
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
