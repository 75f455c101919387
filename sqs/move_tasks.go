package sqs

import (
	"cmp"
	"math"
	"slices"
)

// TaskID identifies a message move task. The command's proposer generates it, and clients see it in an opaque handle.
type TaskID [16]byte

// MoveTaskStatus is the status of a message move task.
type MoveTaskStatus uint8

// The statuses of a message move task. Running and cancelling ones are active.
const (
	TaskRunning MoveTaskStatus = iota + 1
	TaskCompleted
	TaskCancelling
	TaskCancelled
	TaskFailed
)

func (s MoveTaskStatus) active() bool { return s == TaskRunning || s == TaskCancelling }

// moveTask is a redrive. It moves messages from its queue to other queues, one batch per tick.
type moveTask struct {
	id           TaskID
	status       MoveTaskStatus
	directed     bool     // the task has an explicit destination
	destination  QueueKey // valid only if directed is set
	toMove       uint64
	moved        uint64
	limit        uint64 // maximum number of messages to move; 0 means unlimited
	failure      Code
	startedAt    Time
	maxPerSecond int  // 0: no limit
	pace         pace // rate limiter, valid while the task is active; without a rate limit only pace.at is used
	careful      bool // started by StartCarefulMoveTask
	care         care // valid only if careful is set
}

// due returns when a tick should next run the task, which must be active.
func (t *moveTask) due() Time {
	if t.maxPerSecond == 0 || t.status == TaskCancelling {
		return t.pace.at
	}
	return t.pace.due()
}

// allowance advances the task's rate limiter and returns how many messages the task may move now.
func (t *moveTask) allowance(now Time) int {
	if t.maxPerSecond == 0 {
		t.pace.at = now
		return t.remaining()
	}
	return min(t.pace.advance(now), t.remaining())
}

// remaining returns how many more messages the task may move before it reaches its limit.
func (t *moveTask) remaining() int {
	if t.limit == 0 {
		return math.MaxInt
	}
	return int(min(t.limit-t.moved, math.MaxInt))
}

func (t *moveTask) spend(count int) {
	t.moved += uint64(count)
	if t.maxPerSecond != 0 {
		t.pace.spend(count)
	}
}

// moveTasks holds a queue's most recent move tasks, newest last. Most queues have none, so a queue stores a pointer.
type moveTasks []moveTask

func (q *queue) moveTasks() moveTasks {
	if q.tasks == nil {
		return nil
	}
	return *q.tasks
}

// task returns the queue's most recent move task, or nil. Only that task can be active.
func (q *queue) task() *moveTask {
	all := q.moveTasks()
	if len(all) == 0 {
		return nil
	}
	return &all[len(all)-1]
}

func (q *queue) isMoving() bool {
	t := q.task()
	return t != nil && t.status.active()
}

func (s *State) findMoving(key QueueKey) (int, bool) {
	return slices.BinarySearchFunc(s.moving, key, func(q *queue, k QueueKey) int { return q.key.compare(k) })
}

// addTask makes t the latest task of the queue.
func (s *State) addTask(q *queue, t moveTask) {
	all := q.moveTasks()
	if len(all) == MaxListedTasks {
		all = slices.Delete(all, 0, 1)
	}
	all = append(all, t)
	q.tasks = &all
	if t.status.active() {
		i, _ := s.findMoving(q.key)
		s.moving = slices.Insert(s.moving, i, q)
	}
}

// stopMoving removes the queue from s.moving, the list of queues with an active task.
func (s *State) stopMoving(q *queue) {
	if i, ok := s.findMoving(q.key); ok {
		s.moving = slices.Delete(s.moving, i, i+1)
	}
}

// endTask ends the active task of a queue. reason is empty unless the task failed.
func (s *State) endTask(q *queue, status MoveTaskStatus, reason Code) {
	t := q.task()
	t.status, t.failure, t.pace = status, reason, pace{}
	s.stopMoving(q)
}

// runTasks runs the move tasks that are due, longest-waiting first. Together they use at most half of the step budget.
func (s *State) runTasks(at Moment, left *steps) (events []Event) {
	due := slices.DeleteFunc(slices.Clone(s.moving), func(q *queue) bool { return q.task().due() > at.Now })
	if len(due) == 0 {
		return nil
	}
	slices.SortStableFunc(due, func(a, b *queue) int { return cmp.Compare(a.task().due(), b.task().due()) })
	share := *left / 2
	*left -= share
	each := max(int(share)/len(due), 1)
	for _, q := range due {
		if share <= 0 {
			break
		}
		s.working = q.key
		s.observe(q)
		events = append(events, s.runTask(at, q, each, &share)...)
		s.recount(q)
	}
	*left += max(share, 0)
	return events
}

// runTask moves up to most messages for the queue's active task. Each move is atomic, so a message is always in exactly
// one queue.
func (s *State) runTask(at Moment, q *queue, most int, left *steps) []Event {
	t := q.task()
	switch {
	case t.status == TaskCancelling:
		s.endTask(q, TaskCancelled, "")
		return nil
	case q.damaged:
		s.endTask(q, TaskFailed, InternalFailure)
		return nil
	case t.care.tooManyReturned():
		s.endTask(q, TaskFailed, MessagesCameBack)
		return nil
	case at.Now >= t.startedAt.Add(MaxMoveTaskTime):
		s.endTask(q, TaskFailed, MoveTaskTimedOut)
		return nil
	}
	full, wake := q.full(at), q.wake(at.Now, q.inFlightLimit(at.Rules))
	expired, freed := q.advance(at.Now, left)
	var p taskProgress
	if t.careful && !t.directed {
		p = s.sweep(at.Now, q, most, left)
	} else {
		p = s.moveVisible(at.Now, q, most, left)
	}
	events := q.noteExpired(at, expired)
	var moves []Event
	for _, move := range p.moves {
		moves = append(moves, Event{Kind: MessageMoved, Queue: q.key, Move: move})
		if e := (Event{Kind: MessagesAvailable, Queue: move.To}); !slices.Contains(events, e) {
			events = append(events, e)
		}
	}
	t.spend(len(moves))
	// Moving a FIFO group's head can expose a message that is not yet visible, which changes when long polls must wake.
	freed = freed || q.wake(at.Now, q.inFlightLimit(at.Rules)) < wake
	events = append(q.roomEvent(freed || full && !q.full(at)), events...)
	switch ended := t.remaining() == 0 || p.done; {
	case p.failure != "":
		s.endTask(q, TaskFailed, p.failure)
	case ended && t.care.Skipped > 0: // reporting success could make a script purge the skipped messages
		s.endTask(q, TaskFailed, CouldNotDetermineMessageSource)
	case ended:
		s.endTask(q, TaskCompleted, "")
	}
	return append(events, moves...)
}

// taskProgress is the outcome of running a move task for one tick.
type taskProgress struct {
	moves   []*Move
	failure Code // set if a message has no usable destination
	done    bool // nothing is left to move
}

// moveVisible does one tick's work for a task that takes messages in the order in which a receive would.
func (s *State) moveVisible(now Time, q *queue, most int, left *steps) (p taskProgress) {
	t := q.task()
	for most = min(most, t.allowance(now)); len(p.moves) < most && left.take(); {
		move, reason := s.moveNext(now, q, t)
		if move == nil {
			p.failure = reason
			break
		}
		p.moves = append(p.moves, move)
	}
	p.done = q.available(now, 1, 0) == 0
	return p
}

// moveNext moves the message that a receive would return first. It returns a nil move if no message is visible, and
// also a reason if the message has no usable destination.
func (s *State) moveNext(now Time, q *queue, t *moveTask) (move *Move, reason Code) {
	slot, o, ok := q.lookNext(now)
	if !ok {
		return nil, ""
	}
	target, reason := s.destination(q, t, o)
	if target == nil {
		q.leave(now, slot)
		return nil, reason
	}
	return s.redrive(now, q, slot, target, t.id), ""
}

// redrive moves a message found by look or lookNext to target. The message's new ID is derived from task.
func (s *State) redrive(now Time, q *queue, slot uint32, target *queue, task TaskID) *Move {
	s.observe(target)
	p := q.pack(slot)
	move := &Move{Sequence: p.sequence, Body: p.body, Copy: p.origin.copy, To: target.key}
	target.acceptRedriven(now, p, task)
	move.ToSequence = target.lastSequence
	s.expect(target, now)
	s.recount(target)
	return move
}

func (q *standardQueue) lookNext(now Time) (slot uint32, o origin, ok bool) {
	if slot, ok = q.messages.takeNext(q.cutoff(now)); ok {
		o = q.messages.origins.name(q.messages.records.at(slot).origin)
	}
	return slot, o, ok
}

func (q *fifoQueue) lookNext(now Time) (slot uint32, o origin, ok bool) {
	f := q.fifo
	id, ok := f.groups.next(now, q.delayWindow())
	if !ok {
		return 0, o, false
	}
	slot = f.groups.at(id).head - 1
	r := f.records.at(slot)
	return slot, f.origins.name(r.origin), r.sentAt > q.cutoff(now)
}

// destination returns the queue that a message of q should move to, or the reason why there is none. A message never
// returns to q itself, which is possible if q is its own dead-letter queue, because the task would never end.
func (s *State) destination(q *queue, t *moveTask, o origin) (*queue, Code) {
	key := t.destination
	if !t.directed {
		key = o.source
	}
	switch target := s.queues[key]; {
	case key == (QueueKey{}), key == q.key:
		return nil, CouldNotDetermineMessageSource
	case target == nil:
		return nil, QueueDoesNotExist
	case target.damaged:
		return nil, InternalFailure
	default:
		return target, ""
	}
}

// acceptRedriven adds a new message with the content and group of p, but a new ID, enqueue time and receive count. The
// queue's DelaySeconds and deduplication do not apply.
func (q *queue) acceptRedriven(now Time, p movedMessage, task TaskID) {
	q.lastSequence++
	r := record{sequence: q.lastSequence, body: p.body, sentAt: now, movedAt: now}
	q.unpack(now, movedMessage{record: r, group: p.group, origin: p.origin.redrivenBy(task)})
}
