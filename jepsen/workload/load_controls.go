package workload

import (
	"context"
	"fmt"
	"net/http"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

const (
	// controlsVersion is the state version that added queue controls and event source mappings.
	controlsVersion = 5
	// maxControlsRate caps the request rate. Pauses and parks get shorter as the rate rises, and must last long enough
	// to span faults.
	maxControlsRate = 20
	// parkedGroups is the number of message groups in the controlled FIFO queue.
	parkedGroups = 4
)

// controlsLoad pauses queues, defers messages, and parks FIFO groups.
type controlsLoad struct {
	queueLoad
	fifo     *ownQueue
	operator *Client // client that uses the admin port
}

func newControlsLoad(env *Env) Load {
	l := &controlsLoad{queueLoad: queueLoad{env: env, minima: checker.ControlMinima()}}
	l.operator = env.client(int(env.processes.Add(1)), history.Direct)
	standard := l.addQueue("controlled", checker.Queue{})
	l.fifo = l.addQueue("controlled", checker.Queue{FIFO: true, ParkAfterReceives: 2})
	l.addRole(1, 0.06, produceOnce, standard)
	l.addRole(1, 0.1, produceFewGroups, l.fifo)
	l.addRole(2, 0.15, consumeWithControls, standard)
	l.addRole(3, 0.25, consumeWithControls, l.fifo)
	l.addRole(1, 0.08, l.parkOrUnpark)
	l.addPauses(0.03, standard)
	l.addPauses(0.03, l.fifo)
	return l
}

// addPauses adds a client that keeps a queue paused for about a third of the time.
func (l *queueLoad) addPauses(share float64, q *ownQueue) {
	paused := false // true if the queue is, or may be, paused
	l.addRole(1, share, func(ctx context.Context, a *actor) {
		if paused {
			paused = a.client.setPaused(ctx, q.Queue, false).Outcome != history.OK
		} else if a.random.IntN(2) == 0 {
			paused = a.client.setPaused(ctx, q.Queue, true).Outcome != history.Fail
		}
	})
}

func parkedGroup(i int) string { return fmt.Sprint("g", i) }

func produceFewGroups(ctx context.Context, a *actor) {
	messages, group := a.neighbours(), parkedGroup(a.random.IntN(parkedGroups))
	for i := range messages {
		messages[i].Group = group
	}
	a.client.SendFIFO(ctx, a.queue(), messages...)
}

// consumeWithControls deletes the first messages that it receives, and defers, parks or abandons the others.
func consumeWithControls(ctx context.Context, a *actor) {
	q := a.queue()
	messages := a.client.Receive(ctx, q, 2+a.random.IntN(5), history.QueueDefault, a.seconds(0, 1)).Messages
	done := min(a.random.IntN(2*len(messages)+1), len(messages))
	a.client.DeleteBatch(ctx, q, handlesOf(messages[:done]))
	rest := messages[done:]
	switch choice := a.random.IntN(8); {
	case len(rest) == 0, choice == 0:
	case choice >= 5 && rest[0].Group != "":
		a.client.control(ctx, history.Park, q, rest[0], 0)
	default:
		if choice == 2 { // defer one message twice: the repeat must not undo another receive
			rest = append(rest, rest[0])
		}
		delay := a.seconds(0, 3)
		for _, m := range rest {
			a.client.control(ctx, history.Defer, q, m, delay)
		}
	}
}

func (l *controlsLoad) parkOrUnpark(ctx context.Context, a *actor) {
	kind := history.Unpark
	if a.random.IntN(4) == 0 {
		kind = history.Park
	}
	l.operator.operate(ctx, kind, l.fifo.Queue, parkedGroup(a.random.IntN(parkedGroups)))
}

func (l *controlsLoad) Setup(ctx context.Context, options *checker.Options) ([]checker.Minimum, error) {
	options.Controlled = map[string]checker.Queue{}
	return l.queueLoad.Setup(ctx, &checker.Options{Queues: options.Controlled})
}

func (l *controlsLoad) Run(ctx context.Context, rate float64) {
	l.queueLoad.Run(ctx, min(rate, maxControlsRate))
}

// Drain resumes the queues and unparks all groups before it drains the queues.
func (l *controlsLoad) Drain(ctx context.Context) error {
	if err := l.resumeAll(ctx); err != nil {
		return err
	}
	c := l.operator
	c.Phase = history.Drain
	err := untilResponse(ctx, func() error {
		return c.Call(ctx, "SetQueueAttributes", map[string]any{"QueueUrl": l.fifo.URL, "Attributes": map[string]string{"ParkAfterReceives": "0"}}, nil)
	})
	for i := 0; i < parkedGroups && err == nil; i++ {
		err = untilResponse(ctx, func() error {
			if o := c.operate(ctx, history.Unpark, l.fifo.Queue, parkedGroup(i)); o.Status != http.StatusNotFound { // 404 means that the group is not parked
				return errorOf(o)
			}
			return nil
		})
	}
	if err != nil {
		return fmt.Errorf("unpark the groups of queue %s: %w", l.fifo.Name, err)
	}
	return l.queueLoad.Drain(ctx)
}

func (l *queueLoad) resumeAll(ctx context.Context) error {
	c := l.env.NewClient()
	c.Phase = history.Drain
	for _, q := range l.queues {
		if err := untilResponse(ctx, func() error { return errorOf(c.setPaused(ctx, q.Queue, false)) }); err != nil {
			return fmt.Errorf("resume queue %s: %w", q.Name, err)
		}
	}
	return nil
}

// errorOf returns nil if a recorded operation succeeded, and otherwise a *RefusedError.
func errorOf(o history.Operation) error {
	return response{outcome: o.Outcome, status: o.Status, code: o.Error}.err(string(o.Kind))
}
