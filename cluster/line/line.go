package line

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// Line is where receivers stand who wait for messages. A receive is proposed only if more messages
// are available than those already proposed can take; the rest wait
// here while they may, first come, first served, and one that came back empty keeps its place.
//
// A wake-up cannot be lost: a receiver joins and looks for messages under mu,
// and so does whoever hears of a change (notify, the ticker, the end of another
// receive), always after the change can be seen in the state.
//
// A parked receiver costs its caller's goroutine and nothing else: one ticker
// serves the ends of all waits, the looks at the clients, and the messages that
// become available by the clock.
type Line struct {
	Propose func(context.Context, raftfsm.Command) (raftfsm.Outcome, error)
	view    func(func(raftfsm.View))
	now     func() sqs.Time
	elapsed func() time.Duration
	Proven  func() bool // this node leads for certain, or did leaseLength ago
	Holds   func(*raftfsm.Premises) bool

	mu       sync.Mutex // taken before the machine's lock, never inside of it
	queues   map[sqs.QueueKey]*queueLine
	tickets  uint64
	wheel    wheel
	alarm    sqs.Time // no queue has an earlier one; 0: no queue has one
	draining bool     // the clients of this node are answered at once
	away     bool     // another node leads

	parked  atomic.Int64
	started chan struct{} // capacity 1: somebody parked while the ticker slept
	pool    sync.Pool     // of *waiter
}

// queueLine is the line of one queue. It exists from the first receive until the
// queue is deleted.
type queueLine struct {
	key     sqs.QueueKey
	waiters waiterList // parked, by ticket
	claimed int        // the sum of the claims of the receives that were let go and have not come back
	alarm   sqs.Time   // when the next hidden message becomes available; 0: never
	empty   uint64     // receives that were answered without a message
	taken   uint64     // of those, the ones that TakeEmptyReceives has returned
}

// demand is an upper bound of the claims of all receives, proposed or parked.
func (q *queueLine) demand() int { return q.claimed + q.waiters.len*sqs.MaxBatchEntries }

// waiter is one receiver. Its fields are guarded by line.mu.
type waiter struct {
	ticket uint64
	end    time.Duration // of the wait, by elapsed
	signal chan struct{} // capacity 1: look at the fields again
	parked bool          // in the waiters of queue
	turn   bool          // let go: counted in queue.claimed
	claim  int           // see claimOf
	remote bool          // its client is at another node
	queue  *queueLine
	due    int64 // tick of the wheel at which it is signalled

	prev, next *waiter
}

// New makes the line of a node that leads. Its ticker is Run.
func New(propose func(context.Context, raftfsm.Command) (raftfsm.Outcome, error), view func(func(raftfsm.View)),
	now func() sqs.Time, elapsed func() time.Duration,
) *Line {
	l := &Line{
		Propose: propose, view: view, now: now, elapsed: elapsed,
		Proven:  func() bool { return true },
		Holds:   func(*raftfsm.Premises) bool { return true },
		queues:  make(map[sqs.QueueKey]*queueLine),
		started: make(chan struct{}, 1),
	}
	l.pool.New = func() any { return &waiter{signal: make(chan struct{}, 1)} }
	return l
}

// ErrMoved says that this node does not lead any more: the receive has to wait at
// another one. Nothing was received.
var ErrMoved = errors.New("not the leader")

// Poll is a ReceiveMessage that may wait.
type Poll struct {
	Command  sqs.ReceiveMessage
	Premises raftfsm.Premises
	Wait     time.Duration // negative: the queue's own
	Waited   time.Duration // of it, before it came to this line
	Again    bool          // it may have been executed: only the log can answer
	Remote   bool          // its client is at another node, which may drain or not

	// Alive, which may be nil, is asked once a second whether the client is still
	// there, and once more when it has its turn.
	Alive func() bool
	// Turn, if it is not nil, is asked in place of alive when it has its turn.
	Turn func(context.Context) bool
	// Parked, if it is not nil, is told whenever nothing is available and the
	// receive begins to wait.
	Parked func()
	// Propose, if it is not nil, takes the place of the line's.
	Propose func(context.Context, raftfsm.Command) (raftfsm.Outcome, error)
	// Memory, if it is not nil, is asked before large contents are read.
	Memory Memory
}

// Memory limits how many large messages a node holds for its clients.
type Memory interface {
	// Reserve waits until there is memory for contents of so many bytes. After an error the receive
	// fails, and its messages become visible again without a receive counted.
	Reserve(queue sqs.QueueKey, bytes int) error
}

// Guarded is the command under its premises.
func (p *Poll) Guarded() raftfsm.Command {
	return &raftfsm.Guarded{Premises: p.Premises, Command: p.Command}
}

// Receive waits: until there are messages, until the wait is over, until ctx is
// done, or until the client has left. The outcome is the zero Outcome if nothing
// was proposed.
func (l *Line) Receive(ctx context.Context, p *Poll) (raftfsm.Outcome, error) {
	if p.Propose == nil {
		p.Propose = l.Propose
	}
	w := l.pool.Get().(*waiter)
	defer l.pool.Put(w)
	entry := l.enter(w, p)
	p.Command.Short = entry.short
	switch {
	case entry.moved:
		return raftfsm.Outcome{}, ErrMoved
	case entry.ask:
		outcome, err := p.Propose(ctx, p.Guarded())
		if isEmpty(outcome, err) {
			l.countEmpty(p.Command.Queue)
		}
		return outcome, err
	case entry.parked:
		if turn, err := l.await(ctx, w, p); !turn {
			return raftfsm.Outcome{}, err
		}
	case !entry.turn:
		return raftfsm.Outcome{}, nil
	}
	for {
		outcome, err := p.Propose(ctx, p.Guarded())
		if !l.comeBack(w, isEmpty(outcome, err)) {
			return outcome, err
		}
		if turn, err := l.await(ctx, w, p); !turn {
			return outcome, err
		}
	}
}

// claimOf is how many of the available messages a receive takes if there are enough. A FIFO queue
// counts its available groups instead, and a receive may fill its batch from a single one.
func claimOf(c sqs.ReceiveMessage) int {
	if sqs.IsFIFO(c.Queue.Name) {
		return 1
	}
	return min(max(c.MaxMessages, 1), sqs.MaxBatchEntries)
}

// isEmpty reports whether a receive that was proposed found no message.
func isEmpty(o raftfsm.Outcome, err error) bool {
	return err == nil && o.Err == nil && len(o.Result.(sqs.ReceiveMessageResult).Messages) == 0
}

// entrance is what becomes of a receiver that comes to the line. If all but
// short is false, it is answered empty.
type entrance struct {
	short  bool // the client does not wait
	moved  bool // another node leads
	ask    bool // only the log can answer, and at once
	turn   bool // it may propose at once
	parked bool
}

// enter lets a receiver go at once, or parks it if it waits. Without a fresh
// proof that this node leads, an empty answer has to come from the log, and so has
// the answer to premises that seem outdated.
func (l *Line) enter(w *waiter, p *Poll) entrance {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.away {
		return entrance{moved: true}
	}
	key, wait := p.Command.Queue, p.Wait
	q := l.queues[key]
	limit := 1
	if q != nil {
		limit += q.demand()
	}
	sight := l.look(key, limit)
	if wait < 0 {
		wait = sight.wait
	}
	short := wait == 0
	if !sight.open || p.Command.AttemptID != "" && l.repeats(p.Command) {
		return entrance{short: short, ask: true}
	}
	if q == nil {
		q = &queueLine{key: key}
		l.queues[key] = q
	}
	l.letGo(q, sight) // whoever stands here comes first
	l.tickets++
	w.queue, w.turn, w.ticket, w.end = q, false, l.tickets, l.elapsed()+wait-p.Waited
	w.remote, w.claim = p.Remote, claimOf(p.Command)
	proven := l.Proven()
	switch {
	case sight.available > q.claimed || p.Again || !proven && !short || !l.Holds(&p.Premises) || l.hasLastChance(w):
		q.claimed += w.claim
		w.turn = true
		return entrance{short: short, turn: true}
	case short && (sight.mayBeFull() || !proven):
		return entrance{short: short, ask: true}
	case short || l.ends(w):
		q.empty++
		return entrance{short: short}
	}
	l.park(w)
	l.setAlarm(q, sight.next)
	return entrance{parked: true}
}

// await returns true when it is w's turn, with w counted as proposed. Else w
// stands nowhere any more: its wait is over, or this node does not lead.
func (l *Line) await(ctx context.Context, w *waiter, p *Poll) (turn bool, err error) {
	if p.Parked != nil {
		p.Parked()
	}
	for {
		select {
		case <-w.signal:
		case <-ctx.Done():
			l.leave(w)
			return false, nil
		}
		turn, over, err := l.news(w)
		if over {
			return false, err
		}
		if turn && p.Turn != nil {
			turn, err = p.Turn(ctx), ErrMoved
		} else if p.Alive != nil && !p.Alive() {
			turn, over = false, true
		}
		if turn {
			return true, nil
		}
		if over || err != nil {
			l.leave(w)
			return false, err
		}
	}
}

// news tells w why it was signalled, and sets the time of the next signal.
func (l *Line) news(w *waiter) (turn, over bool, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case w.turn:
		return true, false, nil
	case l.away:
		l.unpark(w)
		return false, true, ErrMoved
	case l.hasLastChance(w):
		l.giveTurn(w)
		return true, false, nil
	case l.ends(w):
		l.unpark(w)
		w.queue.empty++
		return false, true, nil
	}
	l.wheel.arm(w, l.elapsed())
	return false, false, nil
}

// hasLastChance reports whether w's wait is over while a message is available that was left
// to a proposed receive. That one may fail, or have its messages already, so only the log
// can say that the queue is empty. The caller holds mu.
func (l *Line) hasLastChance(w *waiter) bool {
	return w.queue.claimed > 0 && l.elapsed() >= w.end && l.look(w.queue.key, 1).available > 0
}

// ends reports whether w is answered empty now. The caller holds mu.
func (l *Line) ends(w *waiter) bool {
	return l.draining && !w.remote || l.elapsed() >= w.end
}

// Drain answers all who are parked, and lets nobody park from now on.
func (l *Line) Drain() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.draining = true
	l.wakeAll()
}

// Lead tells whether this node leads. If it does not, all who wait or come have to
// go elsewhere. A line that was never told belongs to a node that is alone.
func (l *Line) Lead(leads bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.away = !leads
	if l.away {
		l.wakeAll()
	}
}

// wakeAll has all who are parked look again. The caller holds mu.
func (l *Line) wakeAll() {
	for _, q := range l.queues {
		for w := q.waiters.first; w != nil; w = w.next {
			w.wake()
		}
	}
}

// countEmpty counts an empty answer that did not come from the line.
func (l *Line) countEmpty(key sqs.QueueKey) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if q := l.queues[key]; q != nil {
		q.empty++
	}
}

// EmptyReceives is the number of empty answers per queue.
func (l *Line) EmptyReceives() map[sqs.QueueKey]uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	counts := make(map[sqs.QueueKey]uint64, len(l.queues))
	for key, q := range l.queues {
		counts[key] = q.empty
	}
	return counts
}

// TakeEmptyReceives returns the queues that had empty receives since its last call, and how many.
func (l *Line) TakeEmptyReceives() map[sqs.QueueKey]uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	counts := map[sqs.QueueKey]uint64{}
	for key, q := range l.queues {
		if q.empty > q.taken {
			counts[key], q.taken = q.empty-q.taken, q.empty
		}
	}
	return counts
}

// park puts w into its queue's line, by its ticket. The caller holds mu.
func (l *Line) park(w *waiter) {
	select {
	case <-w.signal: // of an earlier wait
	default:
	}
	w.parked = true
	w.queue.waiters.insert(w)
	l.wheel.arm(w, l.elapsed())
	if l.away {
		w.wake()
	}
	if l.parked.Add(1) == 1 {
		select {
		case l.started <- struct{}{}:
		default:
		}
	}
}

// unpark takes w out of its queue's line. The caller holds mu.
func (l *Line) unpark(w *waiter) {
	w.parked = false
	w.queue.waiters.remove(w)
	l.wheel.disarm(w)
	l.parked.Add(-1)
}

func (w *waiter) wake() {
	select {
	case w.signal <- struct{}{}:
	default:
	}
}

// Parked is the number of receives that wait.
func (l *Line) Parked() int64 { return l.parked.Load() }
