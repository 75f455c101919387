package workload

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

// fifoGroups is the number of message groups in each FIFO queue.
const fifoGroups = 12

// fifoLoad tests the edge cases of the guarantees of FIFO queues.
type fifoLoad struct {
	queueLoad

	mu       sync.Mutex
	repeats  []plannedRepeat
	outdated map[string]string // receipt handles from earlier receives, by message ID
}

// plannedRepeat is a send that will be repeated at the time due, to test deduplication.
type plannedRepeat struct {
	keptSend
	due time.Time
}

func newFIFOLoad(env *Env) Load {
	l := &fifoLoad{queueLoad: queueLoad{env: env}, outdated: map[string]string{}}
	l.addQueue("by-queue", checker.Queue{FIFO: true})
	l.addQueue("by-group", checker.Queue{FIFO: true, DedupByGroup: true})
	l.addRole(3, 0.1, l.produce, l.queues...)
	l.addRole(3, 0.3, l.repeat)
	l.addRole(6, 0.35, l.consume, l.queues...)
	l.require(20, checker.InOrder)
	l.require(5, checker.Duplicates)
	l.require(2, checker.OutdatedHandles)
	l.requireWithFaults(1, checker.DuplicatesAcross)
	if l.window() <= 20*time.Second {
		l.require(1, checker.Renewals)
	}
	return l
}

func (l *fifoLoad) window() time.Duration { return l.queues[0].settings.DedupWindow }

func (a *actor) anyGroup() string { return fmt.Sprint("g", a.random.IntN(fifoGroups)) }

// neighbours returns up to three new messages of the same message group.
func (a *actor) neighbours() []FIFOMessage {
	group := a.anyGroup()
	messages := make([]FIFOMessage, 1+a.random.IntN(3))
	for i := range messages {
		body := a.body()
		messages[i] = FIFOMessage{Body: body, Group: group, DedupID: fmt.Sprintf("%d-%d", a.client.Process, a.sends)}
	}
	return messages
}

// produce sends new messages and schedules a repeat of each. If a send did not succeed, the repeat is immediate.
// Otherwise it comes within seconds, just before the deduplication window ends, or after the window.
func (l *fifoLoad) produce(ctx context.Context, a *actor) {
	q, messages := a.queue(), a.neighbours()
	responses := a.client.SendFIFO(ctx, q, messages...)
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, m := range messages {
		var after time.Duration
		if responses[i].Outcome == history.OK {
			ages := []time.Duration{a.seconds(0, 3), a.seconds(3, 8), l.window() * 82 / 100, l.window() + a.seconds(0, 5)}
			after = ages[a.random.IntN(len(ages))]
		}
		l.repeats = append(l.repeats, plannedRepeat{keptSend{q, m}, time.Now().Add(after)})
	}
}

// repeat resends a message that is due, with the same deduplication ID, a new body and sometimes another group.
func (l *fifoLoad) repeat(ctx context.Context, a *actor) {
	k, ok := l.dueRepeat()
	if !ok {
		return
	}
	k.message.Body = a.body()
	if a.random.IntN(6) == 0 {
		k.message.Group = a.anyGroup()
	}
	a.client.SendFIFO(ctx, k.queue, k.message)
}

// dueRepeat removes and returns the newest repeat that is due. After an outage, the newest is the most likely to be
// within its deduplication window.
func (l *fifoLoad) dueRepeat() (keptSend, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	for i, r := range slices.Backward(l.repeats) {
		if !r.due.After(now) {
			l.repeats = slices.Delete(l.repeats, i, i+1)
			return r.keptSend, true
		}
	}
	return keptSend{}, false
}

// consume receives messages and tries to delete them with outdated receipt handles. It then deletes all of them, or
// makes one message's visibility timeout end before or after those of the others in the batch.
func (l *fifoLoad) consume(ctx context.Context, a *actor) {
	q := a.queue()
	messages := a.receiveAttempt(ctx, q, demand{limit: 1 + a.random.IntN(maxEntries), visibility: a.seconds(2, 4), wait: a.seconds(0, 1)})
	if len(messages) == 0 {
		return
	}
	for _, m := range messages {
		if handle := l.takeOutdated(m.MessageID); handle != "" {
			a.client.Delete(ctx, q, handle)
		}
	}
	i := a.random.IntN(len(messages))
	switch a.random.IntN(10) {
	case 0:
		a.client.Change(ctx, q, messages[i].Handle, a.seconds(5, longest))
	case 1:
		a.client.Change(ctx, q, messages[i].Handle, 0)
	case 2:
		a.client.Change(ctx, q, messages[0].Handle, 0)
	case 3:
		a.remove(ctx, q, handlesOf(messages[:i]))
	default:
		a.remove(ctx, q, handlesOf(messages))
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.outdated[messages[i].MessageID] = messages[i].Handle
}

func (l *fifoLoad) takeOutdated(id string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	handle := l.outdated[id]
	delete(l.outdated, id)
	return handle
}
