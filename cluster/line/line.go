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

// Line is the long-poll queue. A receive changes the state, so each one that is proposed costs space in the log. Line
// parks receives until they are likely to find messages: 1,000 polls competing for one message cause one proposal.
//
// For each SQS queue, Line keeps the parked receives in arrival order, and the number of messages that receives in
// progress can take (their claims). A receive gets its turn, the permission to propose, when more messages are
// available than are claimed. If it still finds nothing, it is parked again in its original position.
//
// Invariants:
//
//   - A receive is proposed without an unclaimed message only if the log must decide its result: the queue is missing
//     or may be at its in-flight limit, the receive may be a repeat, its preconditions seem outdated, its wait ends
//     while a claimed message is still available, or the leader lease is invalid. Without that last rule, a deposed
//     leader could return empty responses forever.
//   - No wake-up is lost. A receive checks the state and parks under mu. Notify, the ticker and each completing receive
//     recheck the state under mu, always after their change is visible in it. A claim is held until its receive returns
//     or leaves, and that receive then checks the queue on behalf of the next one.
//   - A receive whose client is known to have disconnected proposes nothing, because it would hide messages for a whole
//     visibility timeout. The next receive gets its turn.
//
// A parked receive costs only its caller's goroutine. One ticker (Run) ends all waits, prompts the checks of client
// connections, and detects messages that become visible over time.
//
// Lock order: mu, then the state machine's lock. Line must never be called with the state machine's lock held. Proven
// and Holds are called with mu held; Propose and the callbacks of Poll are called without it.
type Line struct {
	Propose func(context.Context, raftfsm.Command) (raftfsm.Outcome, error)
	view    func(func(raftfsm.View))
	now     func() sqs.Time
	elapsed func() time.Duration
	Proven  func() bool // reports whether the leader lease is valid: this node led at most 300 ms ago
	Holds   func(*raftfsm.Premises) bool

	mu       sync.Mutex // guards the fields below; taken before the state machine's lock
	queues   map[sqs.QueueKey]*queueLine
	tickets  uint64
	wheel    wheel
	alarm    sqs.Time // lower bound on the alarms of all queues; 0 if no queue has one
	draining bool     // set by Drain: receives of this node's own clients no longer wait
	away     bool     // this node is not the leader

	parked  atomic.Int64
	started chan struct{} // capacity 1; wakes the sleeping ticker when the first receive parks
	pool    sync.Pool     // pool of *waiter
}

// queueLine holds the waiting receives of one SQS queue. It exists from the first receive until the queue is deleted.
type queueLine struct {
	key     sqs.QueueKey
	waiters waiterList // parked receives, in arrival order
	claimed int        // sum of the claims of the receives that have their turn
	alarm   sqs.Time   // when the next invisible message becomes available; 0 if none will
	empty   uint64     // receives that returned no message
	taken   uint64     // how many of the empty receives TakeEmptyReceives has already reported
}

// demand returns an upper bound on the messages that all proposed and parked receives can take.
func (q *queueLine) demand() int { return q.claimed + q.waiters.len*sqs.MaxBatchEntries }

// waiter is the state of one receive. Its fields are guarded by Line.mu.
type waiter struct {
	ticket uint64
	end    time.Duration // when the wait ends, on the Line.elapsed clock
	signal chan struct{} // capacity 1; wakes the receive to recheck these fields
	parked bool          // the waiter is in queue.waiters
	turn   bool          // the waiter may propose, and its claim is counted in queue.claimed
	claim  int           // how many messages the receive can take; see claimOf
	remote bool          // the client is connected to another node
	queue  *queueLine
	due    int64 // tick of the timer wheel at which the waiter is signaled; 0 if disarmed

	prev, next *waiter
}

// New returns a Line that assumes that this node is the leader. The caller must start its ticker by calling Run.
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

// ErrMoved means that this node is no longer the leader, so the receive must wait elsewhere. No message was received.
var ErrMoved = errors.New("not the leader")

// Poll is a ReceiveMessage that may wait.
type Poll struct {
	Command  sqs.ReceiveMessage
	Premises raftfsm.Premises
	Wait     time.Duration // how long to wait for messages; negative selects the queue's default
	Waited   time.Duration // part of Wait that had already passed before the poll reached this Line
	Again    bool          // an earlier attempt may have executed, so the poll must be proposed
	Remote   bool          // the client is connected to another node, so Drain does not end the poll

	// Alive, if not nil, reports whether the client is still connected. It is called once per second while the poll
	// waits, and again before a poll that has waited is proposed.
	Alive func() bool
	// Turn, if not nil, is called instead of Alive before a waiting poll is proposed. False fails the poll with
	// ErrMoved.
	Turn func(context.Context) bool
	// Parked, if not nil, is called each time the poll finds no message and starts to wait.
	Parked func()
	// Propose, if not nil, is used instead of Line.Propose.
	Propose func(context.Context, raftfsm.Command) (raftfsm.Outcome, error)
	// Memory, if not nil, is asked to reserve memory before large message bodies are read.
	Memory Memory
}

// Memory limits how many large messages a node holds for its clients.
type Memory interface {
	// Reserve waits until there is memory for message contents of the given size. If it returns an error, the receive
	// fails, and its messages become visible again without an increase in their receive count.
	Reserve(queue sqs.QueueKey, bytes int) error
}

// Guarded returns the poll's command together with its preconditions.
func (p *Poll) Guarded() raftfsm.Command {
	return &raftfsm.Guarded{Premises: p.Premises, Command: p.Command}
}

// Receive executes a poll. It waits until messages are available, the wait time ends, ctx is done, or the client
// disconnects. It returns the zero Outcome if nothing was proposed.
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

// claimOf returns how many of the available messages a receive can take. For a FIFO queue, availability is counted in
// message groups, and the claim is 1 because a receive may fill its batch from a single group.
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

// entrance is the decision about a newly arrived receive. If no field other than short is set, the response is empty.
type entrance struct {
	short  bool // the receive is a short poll
	moved  bool // this node is not the leader
	ask    bool // propose immediately, without a claim, because only the log can decide
	turn   bool // propose immediately, with a claim on available messages
	parked bool
}

// enter decides whether a new receive is proposed immediately, parked, or given an empty response. A receive is always
// proposed if the leader lease is invalid or its preconditions seem outdated, because only the log can decide those
// cases.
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
	l.letGo(q, sight) // receives that are already parked go first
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

// await blocks until the parked waiter w gets its turn, and then returns true with w's claim counted. If it returns
// false, w has been removed: the wait is over, the client is gone, or this node is no longer the leader.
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

// news returns whether a signaled waiter has its turn or its wait is over. If neither, it schedules the next signal.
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

// hasLastChance reports whether w's wait is over while a message is available but claimed by another receive. That
// receive may fail, or may already have its messages, so only the log can confirm that the queue is empty. The caller
// holds mu.
func (l *Line) hasLastChance(w *waiter) bool {
	return w.queue.claimed > 0 && l.elapsed() >= w.end && l.look(w.queue.key, 1).available > 0
}

// ends reports whether w must stop waiting and return an empty response. The caller holds mu.
func (l *Line) ends(w *waiter) bool {
	return l.draining && !w.remote || l.elapsed() >= w.end
}

// Drain ends the waits of this node's own clients, and keeps their later receives from waiting.
func (l *Line) Drain() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.draining = true
	l.wakeAll()
}

// Lead sets whether this node is the leader. While it is not, waiting and new receives fail with ErrMoved. A single
// node never calls Lead, and its Line always acts as the leader's.
func (l *Line) Lead(leads bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.away = !leads
	if l.away {
		l.wakeAll()
	}
}

// wakeAll signals every parked receive to recheck its state. The caller holds mu.
func (l *Line) wakeAll() {
	for _, q := range l.queues {
		for w := q.waiters.first; w != nil; w = w.next {
			w.wake()
		}
	}
}

// countEmpty counts an empty response to a receive that was proposed without a claim.
func (l *Line) countEmpty(key sqs.QueueKey) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if q := l.queues[key]; q != nil {
		q.empty++
	}
}

// EmptyReceives returns the number of empty receives for each queue.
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

// park inserts w among its queue's waiters in arrival order, and schedules its next signal. The caller holds mu.
func (l *Line) park(w *waiter) {
	select {
	case <-w.signal: // discard a stale signal from an earlier wait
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

// unpark removes w from its queue's waiters. The caller holds mu.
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

// Parked returns the number of receives that are waiting for messages.
func (l *Line) Parked() int64 { return l.parked.Load() }
