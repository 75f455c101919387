package workload

import (
	"context"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/history"
)

const (
	// maxKept is how many receipt handles a consumer keeps for later use. With more, other consumers would delete most
	// of those messages before the handles are used.
	maxKept = 40
	// drainQuiet is how many receives in a row have to find nothing before a
	// queue counts as empty.
	drainQuiet = 2
	// drainWait is the long-poll wait time of receives during a drain.
	drainWait = time.Second
)

// Standard is a load on standard queues.
type Standard struct {
	Endpoint  string
	Transport http.RoundTripper // shared by all clients; if nil, each has its own connection
	Recorder  *history.Recorder
	Queues    []Queue
	Run       string // run ID included in message bodies; letters and digits only
	Producers int
	Consumers int
	// Pause is the mean time between two calls of a client. It keeps the load from starving the broker of CPU time.
	Pause   time.Duration
	Timeout time.Duration // per call, plus a receive's wait time; 0 means DefaultTimeout
	Seed    uint64
}

// Drive runs the producers and consumers until ctx ends. Calls in progress are allowed to finish.
func (s Standard) Drive(ctx context.Context) {
	s.drive(ctx, habits{produce: (*actor).produce, receive: (*actor).receive})
}

// habits holds the client behavior that differs between loads: how to produce and how to receive.
type habits struct {
	produce func(*actor, context.Context)
	receive receiver
}

// receiver receives messages from a queue on behalf of an actor.
type receiver func(*actor, context.Context, Queue, demand) []history.Delivery

// demand holds the parameters of a ReceiveMessage call.
type demand struct {
	limit            int
	visibility, wait time.Duration
}

func (s Standard) drive(ctx context.Context, h habits) {
	var clients sync.WaitGroup
	for i := range s.Producers + s.Consumers {
		c := s.client(i+1, "")
		random := rand.New(rand.NewPCG(s.Seed, uint64(i)))
		clients.Go(func() {
			defer c.client.HTTP.CloseIdleConnections()
			c.random = random
			if i < s.Producers {
				h.produce(c, ctx)
			} else {
				c.consume(ctx, h.receive)
			}
		})
	}
	clients.Wait()
}

// actor is one simulated producer or consumer, with its own client and random source.
type actor struct {
	load   Standard
	client *Client
	random *rand.Rand
	sends  int
	asked  int // number of FIFO receives, used to build unique attempt IDs
	kept   []keptHandle
}

// keptHandle is a receipt handle that a consumer keeps for later use.
type keptHandle struct {
	queue  Queue
	handle string
}

func (s Standard) client(process int, phase string) *actor {
	transport := s.Transport
	if transport == nil {
		transport = &http.Transport{MaxIdleConnsPerHost: 1}
	}
	return &actor{load: s, client: &Client{
		Endpoint: s.Endpoint, Recorder: s.Recorder, Process: process, Phase: phase, Timeout: s.Timeout,
		HTTP: &http.Client{Transport: transport},
	}}
}

func (a *actor) queue() Queue { return a.load.Queues[a.random.IntN(len(a.load.Queues))] }

// seconds returns a random whole number of seconds from low to high, inclusive.
func (a *actor) seconds(low, high int) time.Duration {
	return time.Duration(low+a.random.IntN(high-low+1)) * time.Second
}

// rest sleeps for a random time with mean load.Pause, or until ctx ends.
func (a *actor) rest(ctx context.Context) {
	ctxtime.Sleep(ctx, time.Duration(a.random.ExpFloat64()*float64(a.load.Pause)))
}

func (a *actor) body() string {
	a.sends++
	size := 60 + a.random.IntN(300)
	if a.random.IntN(200) == 0 {
		size = 64 << 10
	}
	return history.Body(history.Name{Run: a.load.Run, Process: a.client.Process, Counter: a.sends}, size)
}

func (a *actor) produce(ctx context.Context) {
	call := context.WithoutCancel(ctx)
	for ; ctx.Err() == nil; a.rest(ctx) {
		produceOnce(call, a)
	}
}

func produceOnce(ctx context.Context, a *actor) {
	switch a.random.IntN(10) {
	case 0, 1:
		a.client.SendBatch(ctx, a.queue(), a.bodies(2+a.random.IntN(9)))
	case 2:
		a.client.Send(ctx, a.queue(), a.body(), a.seconds(1, 3))
	default:
		a.client.Send(ctx, a.queue(), a.body(), history.QueueDefault)
	}
}

func (a *actor) bodies(count int) []string {
	bodies := make([]string, count)
	for i := range bodies {
		bodies[i] = a.body()
	}
	return bodies
}

func (a *actor) receive(ctx context.Context, q Queue, d demand) []history.Delivery {
	return a.client.Receive(ctx, q, d.limit, d.visibility, d.wait).Messages
}

func (a *actor) consume(ctx context.Context, receive receiver) {
	call := context.WithoutCancel(ctx)
	for ; ctx.Err() == nil; a.rest(ctx) {
		a.consumeOnce(call, receive)
	}
}

func (a *actor) consumeOnce(ctx context.Context, receive receiver) {
	q := a.queue()
	d := demand{limit: 1 + a.random.IntN(10), visibility: history.QueueDefault, wait: a.seconds(0, 1)}
	if a.random.IntN(3) == 0 {
		d.visibility = a.seconds(1, 5)
	}
	var now []string
	for _, m := range receive(a, ctx, q, d) {
		if a.random.IntN(2) == 0 {
			now = append(now, m.Handle)
		} else {
			a.handle(ctx, keptHandle{q, m.Handle})
		}
	}
	a.remove(ctx, q, now)
	a.comeBack(ctx)
}

// remove deletes messages, randomly choosing between one batch and individual calls.
func (a *actor) remove(ctx context.Context, q Queue, handles []string) {
	if len(handles) > 1 && a.random.IntN(2) == 0 {
		a.client.DeleteBatch(ctx, q, handles)
		return
	}
	for _, h := range handles {
		a.client.Delete(ctx, q, h)
	}
}

// handle picks at random what happens to a message that is not deleted immediately: extend its visibility timeout and
// delete it later, make it visible again, delete it later without extending, or abandon it.
func (a *actor) handle(ctx context.Context, k keptHandle) {
	switch a.random.IntN(5) {
	case 0, 1:
		a.client.Change(ctx, k.queue, k.handle, a.seconds(2, 6))
		a.keep(k)
	case 2:
		a.client.Change(ctx, k.queue, k.handle, 0)
	case 3:
		a.keep(k)
	}
}

func (a *actor) keep(k keptHandle) {
	if len(a.kept) < maxKept {
		a.kept = append(a.kept, k)
	}
}

// comeBack picks a kept receipt handle, and deletes the message or extends its visibility timeout again. The timeout
// may have expired long ago, and the broker may have restarted since.
func (a *actor) comeBack(ctx context.Context) {
	if len(a.kept) == 0 || a.random.IntN(3) == 0 {
		return
	}
	i := a.random.IntN(len(a.kept))
	k := a.kept[i]
	if a.random.IntN(8) == 0 {
		a.client.Change(ctx, k.queue, k.handle, a.seconds(1, 4))
		return
	}
	a.kept[i] = a.kept[len(a.kept)-1]
	a.kept = a.kept[:len(a.kept)-1]
	a.client.Delete(ctx, k.queue, k.handle)
}

// Drain receives and deletes until every queue is empty or ctx ends, and records each queue's final message counts. It
// reports whether all queues became empty.
func (s Standard) Drain(ctx context.Context) bool {
	a := s.client(s.Producers+s.Consumers+1, history.Drain)
	defer a.client.HTTP.CloseIdleConnections()
	for _, q := range s.Queues {
		for quiet := 0; quiet < drainQuiet && ctx.Err() == nil; {
			if a.drainOnce(ctx, q) {
				quiet++
			} else {
				quiet = 0
			}
		}
		a.client.Count(context.WithoutCancel(ctx), q)
	}
	return ctx.Err() == nil
}

// drainOnce receives and deletes once and reports whether the queue seems empty.
func (a *actor) drainOnce(ctx context.Context, q Queue) bool {
	received := a.client.Receive(ctx, q, 10, history.QueueDefault, drainWait)
	if received.Outcome != history.OK {
		return false
	}
	if len(received.Messages) > 0 {
		a.client.DeleteBatch(ctx, q, handlesOf(received.Messages))
		return false
	}
	c := a.client.Count(ctx, q)
	return c.Outcome == history.OK && c.Visible+c.InFlight+c.Delayed == 0
}
