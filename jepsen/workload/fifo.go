package workload

import (
	"context"
	"fmt"

	"holdfast.internal/jepsen/history"
)

const (
	// keptIDs is the number of past sends that a producer remembers in order to send duplicates.
	keptIDs = 40
	// tries limits how often a client retries a request that did not succeed.
	tries = 20
)

// FIFO is the Standard load adapted to FIFO queues. A request without a response is retried with the same
// ReceiveRequestAttemptId or deduplication ID. Producers send to several message groups, and later reuse many
// deduplication IDs with a different body and occasionally a different group.
type FIFO struct {
	Standard
	Groups int // number of message groups per queue
}

// Drive generates load on the queues until ctx is done. Requests in progress are not canceled.
func (f FIFO) Drive(ctx context.Context) {
	f.drive(ctx, habits{
		produce: func(a *actor, ctx context.Context) { (&fifoProducer{actor: a, groups: f.Groups}).produce(ctx) },
		receive: (*actor).receiveAttempt,
	})
}

// receiveAttempt receives messages, retrying with the same ReceiveRequestAttemptId until it succeeds, so that it
// recovers the messages of a lost response.
func (a *actor) receiveAttempt(ctx context.Context, q Queue, d demand) []history.Delivery {
	a.asked++
	attempt := fmt.Sprintf("%d-%d", a.client.Process, a.asked)
	for range tries {
		o := a.client.ReceiveAttempt(ctx, q, attempt, d.limit, d.visibility, d.wait)
		if o.Outcome == history.OK || ctx.Err() != nil {
			return o.Messages
		}
		a.rest(ctx)
	}
	return nil
}

// fifoProducer is a producer that remembers past sends in order to send duplicates.
type fifoProducer struct {
	*actor
	groups int
	kept   []keptSend
}

type keptSend struct {
	queue   Queue
	message FIFOMessage
}

func (p *fifoProducer) produce(ctx context.Context) {
	call := context.WithoutCancel(ctx)
	for ; ctx.Err() == nil; p.rest(ctx) {
		switch n := p.random.IntN(10); {
		case n < 3 && len(p.kept) > 0:
			p.repeat(call)
		case n == 3:
			p.send(call, 2+p.random.IntN(9))
		default:
			p.send(call, 1)
		}
	}
}

func (p *fifoProducer) group() string { return fmt.Sprint("g", p.random.IntN(p.groups)) }

// send sends count new messages and retries each one that did not succeed.
func (p *fifoProducer) send(ctx context.Context, count int) {
	q := p.queue()
	messages := make([]FIFOMessage, count)
	for i := range messages {
		body := p.body()
		messages[i] = FIFOMessage{
			Body: body, Group: p.group(), DedupID: fmt.Sprintf("%s-%d-%d", p.load.Run, p.client.Process, p.sends),
		}
	}
	for i, o := range p.client.SendFIFO(ctx, q, messages...) {
		k := keptSend{q, messages[i]}
		for try := 0; o.Outcome != history.OK && try < tries; try++ {
			p.rest(ctx)
			o = p.again(ctx, k)
		}
		p.keep(k)
	}
}

// keep remembers a send. Once the list is full, the send replaces a random entry half of the time, so some entries last
// long enough to be resent after their deduplication window.
func (p *fifoProducer) keep(k keptSend) {
	if len(p.kept) < keptIDs {
		p.kept = append(p.kept, k)
		return
	}
	if p.random.IntN(2) == 0 {
		p.kept[p.random.IntN(keptIDs)] = k
	}
}

// repeat resends an earlier deduplication ID, one time in four to a random group. If deduplication is scoped to the
// message group, a different group makes it a new message.
func (p *fifoProducer) repeat(ctx context.Context) {
	k := p.kept[p.random.IntN(len(p.kept))]
	if p.random.IntN(4) == 0 {
		k.message.Group = p.group()
	}
	p.again(ctx, k)
}

func (p *fifoProducer) again(ctx context.Context, k keptSend) history.Operation {
	k.message.Body = p.body()
	return p.client.SendFIFO(ctx, k.queue, k.message)[0]
}
