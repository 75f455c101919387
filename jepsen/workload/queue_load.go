package workload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

const (
	// shortVisibility is the VisibilityTimeout of the queues.
	shortVisibility = 2 * time.Second
	// longest is the longest visibility timeout or delay used, in seconds. It outlasts a node restart.
	longest = 12
	// drainTimeout is how long Drain polls a queue that reports messages but delivers none. After that, the remaining
	// messages are left for the checker to report.
	drainTimeout = 3 * longest * time.Second
)

// queueLoad is a Load made of queues and of roles, the groups of clients that use them.
type queueLoad struct {
	env    *Env
	queues []*ownQueue // each queue comes after the queues that its messages move to
	roles  []role
	minima []checker.Minimum
}

// ownQueue is a queue that a load creates. Setup fills in its URL and ARN.
type ownQueue struct {
	Queue
	arn      string
	settings checker.Queue
}

// role is a group of clients that all repeat the same step.
type role struct {
	clients int
	share   float64 // steps per second of the whole group, as a fraction of the load's rate
	queues  []*ownQueue
	step    func(context.Context, *actor)
}

// addQueue adds a queue for Setup to create. Its name gets the run's prefix.
func (l *queueLoad) addQueue(name string, settings checker.Queue) *ownQueue {
	settings.VisibilityTimeout, settings.PurgeWait = shortVisibility, l.env.PurgeWait
	if settings.FIFO {
		name += ".fifo"
		settings.DedupWindow = cmp.Or(l.env.DedupWindow, 5*time.Minute)
	} else {
		settings.InFlightLimit = l.env.InFlightLimit
	}
	q := &ownQueue{Queue: Queue{Name: l.env.Prefix + "-" + name}, settings: settings}
	l.queues = append(l.queues, q)
	return q
}

func (l *queueLoad) addRole(clients int, share float64, step func(context.Context, *actor), queues ...*ownQueue) {
	l.roles = append(l.roles, role{clients, share, queues, step})
}

func (l *queueLoad) require(count int, counter string) {
	l.minima = append(l.minima, checker.Minimum{Counter: counter, Count: count})
}

func (l *queueLoad) requireWithFaults(count int, counter string) {
	l.minima = append(l.minima, checker.Minimum{Counter: counter, Count: count, Faults: true})
}

func (l *queueLoad) Setup(ctx context.Context, options *checker.Options) ([]checker.Minimum, error) {
	c := l.env.NewClient()
	arns := map[string]string{}
	for _, q := range l.queues {
		err := untilResponse(ctx, func() (err error) {
			if q.Queue, err = c.CreateQueue(ctx, q.Name, q.attributes(arns)); err == nil {
				q.arn, err = c.ARN(ctx, q.Queue)
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("create queue %s: %w", q.Name, err)
		}
		arns[q.Name], options.Queues[q.Name] = q.arn, q.settings
	}
	return l.minima, nil
}

func (q *ownQueue) attributes(arns map[string]string) map[string]string {
	s := q.settings
	attributes := map[string]string{visibilityTimeout: fmt.Sprint(wholeSeconds(s.VisibilityTimeout))}
	if s.Delay > 0 {
		attributes["DelaySeconds"] = fmt.Sprint(wholeSeconds(s.Delay))
	}
	if s.FIFO {
		attributes["FifoQueue"] = "true"
	}
	if s.DedupByGroup {
		attributes["DeduplicationScope"] = "messageGroup"
	}
	if s.ParkAfterReceives > 0 {
		attributes["ParkAfterReceives"] = fmt.Sprint(s.ParkAfterReceives)
	}
	if s.MaxReceiveCount > 0 {
		attributes["RedrivePolicy"] = redrivePolicy(arns[s.MovesTo], s.MaxReceiveCount)
	}
	return attributes
}

// untilResponse retries call for a few seconds while the broker is unable to serve it.
func untilResponse(ctx context.Context, call func() error) error {
	for try := 1; ; try++ {
		err := call()
		refusal, ok := errors.AsType[*RefusedError](err)
		if !ok || refusal.Status/100 == 4 || try == tries || !ctxtime.Sleep(ctx, 250*time.Millisecond) {
			return err
		}
	}
}

func (l *queueLoad) Run(ctx context.Context, rate float64) {
	// After ctx ends, steps in progress get one call timeout to finish, even if they make many calls.
	calls, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	var clients sync.WaitGroup
	number := 0
	for _, r := range l.roles {
		load := Standard{Run: l.env.Prefix, Pause: time.Duration(float64(r.clients) / (r.share * rate) * float64(time.Second))}
		for _, q := range r.queues {
			load.Queues = append(load.Queues, q.Queue)
		}
		for range r.clients {
			number++
			a := &actor{load: load, client: l.env.NewClient(), random: l.env.Random(strings.TrimPrefix(l.queues[0].Name, l.env.Prefix), number)}
			clients.Go(func() {
				for a.rest(ctx); ctx.Err() == nil; a.rest(ctx) {
					r.step(calls, a)
				}
			})
		}
	}
	<-ctx.Done()
	defer time.AfterFunc(cmp.Or(l.env.Timeout, DefaultTimeout), cancel).Stop()
	clients.Wait()
}

func (l *queueLoad) Drain(ctx context.Context) error {
	c := l.env.NewClient()
	c.Phase = history.Drain
	for _, q := range slices.Backward(l.queues) {
		if err := c.emptyQueue(ctx, q.Queue); err != nil {
			return fmt.Errorf("drain queue %s: %w", q.Name, err)
		}
	}
	return nil
}

// emptyQueue receives and deletes until q is empty, no longer exists, or has reported messages without delivering any
// for drainTimeout.
func (c *Client) emptyQueue(ctx context.Context, q Queue) error {
	var inVain time.Duration // time spent polling since the last message arrived
	for ctx.Err() == nil {
		began := time.Now()
		o := c.Receive(ctx, q, maxEntries, longest*time.Second, drainWait)
		if len(o.Messages) > 0 {
			inVain = 0
			c.DeleteBatch(ctx, q, handlesOf(o.Messages))
			continue
		}
		if o.Outcome == history.OK {
			inVain += min(time.Since(began), drainWait)
			o = c.Count(ctx, q)
		}
		switch {
		case o.Error == history.NoSuchQueue:
			return nil
		case o.Outcome != history.OK:
			inVain = 0
			ctxtime.Sleep(ctx, drainWait/4)
		case o.Visible+o.InFlight+o.Delayed == 0, inVain >= drainTimeout:
			return nil
		}
	}
	return context.Cause(ctx)
}

func (l *queueLoad) Remove(ctx context.Context) error {
	var names []string
	for _, q := range slices.Backward(l.queues) {
		names = append(names, q.Name)
	}
	return l.env.NewClient().removeQueues(ctx, names)
}

func (c *Client) removeQueues(ctx context.Context, names []string) error {
	var errs []error
	for _, name := range names {
		if err := untilResponse(ctx, func() error { return c.removeQueue(ctx, name) }); err != nil {
			errs = append(errs, fmt.Errorf("delete queue %s: %w", name, err))
		}
	}
	return errors.Join(errs...)
}
