package sqs

import (
	"cmp"
	"math"
	"slices"
)

// TaskID identifies a message move task. It is minted by whoever makes the
// command, and clients see it inside an opaque task handle.
type TaskID [16]byte

// MoveTaskStatus is how far a message move task has come.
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

// moveTask moves the messages of a queue to others, a turn at each pulse.
type moveTask struct {
	id           TaskID
	status       MoveTaskStatus
	directed     bool     // it has a destination
	destination  QueueKey // of all messages, if directed
	toMove       uint64
	moved        uint64
	limit        uint64 // of moved; 0: none
	failure      Code
	startedAt    Time
	maxPerSecond int  // 0: no limit
	pace         pace // while active; of a task without limit only the time counts
	careful      bool // StartCarefulMoveTask has started it
	care         care // if careful
}

// due is when a pulse is to give the task a turn. Only active tasks have one.
func (t *moveTask) due() Time {
	if t.maxPerSecond == 0 || t.status == TaskCancelling {
		return t.pace.at
	}
	return t.pace.due()
}

// allowance is how many messages the task may move now.
func (t *moveTask) allowance(now Time) int {
	if t.maxPerSecond == 0 {
		t.pace.at = now
		return t.remaining()
	}
	return min(t.pace.advance(now), t.remaining())
}

// remaining is how many messages the task may move until its end.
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

// moveTasks are the latest move tasks of a queue, the newest last. A queue has only
// a pointer to them, since most never have any.
type moveTasks []moveTask

// moveTasks returns the tasks of the queue.
func (q *queue) moveTasks() moveTasks {
	if q.tasks == nil {
		return nil
	}
	return *q.tasks
}

// task is the latest move task of the queue, nil if there is none. No other one
// can be active.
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

// stopMoving takes the queue off those with an active task.
func (s *State) stopMoving(q *queue) {
	if i, ok := s.findMoving(q.key); ok {
		s.moving = slices.Delete(s.moving, i, i+1)
	}
}

// endTask ends the active task of a queue; reason is that of a failure.
func (s *State) endTask(q *queue, status MoveTaskStatus, reason Code) {
	t := q.task()
	t.status, t.failure, t.pace = status, reason, pace{}
	s.stopMoving(q)
}

// runTasks gives a turn to every task that is due, those first that wait longest.
// Together they take at most half of the steps.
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

// runTask moves at most most messages by the active task of a queue. A message
// leaves one queue and enters the other in the same step; so there is exactly one
// of it at any time.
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
	// Behind what was moved from a group there may be a message that is hidden.
	freed = freed || q.wake(at.Now, q.inFlightLimit(at.Rules)) < wake
	events = append(q.roomEvent(freed || full && !q.full(at)), events...)
	switch ended := t.remaining() == 0 || p.done; {
	case p.failure != "":
		s.endTask(q, TaskFailed, p.failure)
	case ended && t.care.Skipped > 0: // or a script would purge what was skipped
		s.endTask(q, TaskFailed, CouldNotDetermineMessageSource)
	case ended:
		s.endTask(q, TaskCompleted, "")
	}
	return append(events, moves...)
}

// taskProgress is what a task has done in one turn.
type taskProgress struct {
	moves   []*Move
	failure Code // why a message has nowhere to go
	done    bool // nothing is left to move
}

// moveVisible is the turn of a task that takes messages as receives would.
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

// moveNext moves the message that a receive would find first. It returns nil when
// there is no message, or, for a reason, no place for it.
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

// redrive moves a message that was looked for. task names the move task, or
// stands for one.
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

// destination is the queue that a message of q is moved to, or why there is none.
// A queue that is its own dead-letter queue is none to return to: the task would
// never end.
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

// acceptRedriven adds a new message with the content of p: nothing of its former
// life stays but its group. The queue's DelaySeconds does not apply, nor do its
// deduplication ids.
func (q *queue) acceptRedriven(now Time, p movedMessage, task TaskID) {
	q.lastSequence++
	r := record{sequence: q.lastSequence, body: p.body, sentAt: now, movedAt: now}
	q.unpack(now, movedMessage{record: r, group: p.group, origin: p.origin.redrivenBy(task)})
}
