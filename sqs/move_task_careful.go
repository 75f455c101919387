package sqs

// CarefulTasksVersion is the state version that introduced StartCarefulMoveTask.
const CarefulTasksVersion = 4

// StartCarefulMoveTask starts a move task that also counts how many moved messages are dead-lettered again. Without a
// Destination, it makes one pass over the messages present at its start. It skips messages without a source queue and
// fails only at the end, whereas an AWS task fails at the first such message. With a Destination, it moves at most as
// many messages as were visible at its start. (Not in AWS.)
type StartCarefulMoveTask struct {
	Move StartMessageMoveTask
	// StopOnReturn fails the task once this many moved messages have been dead-lettered again. 0 means no limit.
	StopOnReturn uint64
}

// TaskTally holds the additional counters of a task started by StartCarefulMoveTask.
type TaskTally struct {
	Skipped  uint64 // messages skipped because they have no source queue
	Busy     uint64 // dead letters not moved: in flight, parked, or possibly behind such a message in a FIFO group
	Returned uint64 // moved messages that were dead-lettered to the same queue again
}

// care is the additional state of a task started by StartCarefulMoveTask.
type care struct {
	TaskTally
	stopOnReturn uint64
	// A task without a destination has yet to examine the messages with sequence numbers in (after, last].
	after, last uint64
}

// Target implements Command.
func (c StartCarefulMoveTask) Target() QueueKey { return c.Move.Source }

func (c StartCarefulMoveTask) apply(s *State, at Moment) (Result, []Event, *Error) {
	result, events, err := c.Move.apply(s, at)
	if err != nil {
		return nil, nil, err
	}
	q := s.queues[c.Move.Source]
	t := q.task()
	t.careful, t.care = true, care{stopOnReturn: c.StopOnReturn, last: q.lastSequence}
	if t.directed && t.toMove > 0 {
		t.limit = t.toMove // otherwise fewer than StopOnReturn failing messages could cycle forever
	}
	return result, events, nil
}

func (c *care) tooManyReturned() bool { return c.stopOnReturn > 0 && c.Returned >= c.stopOnReturn }

// countReturn counts an arriving dead letter as Returned if a careful task previously moved it out of this queue. Each
// message is counted once, even if the task has already ended.
func (q *queue) countReturn(o origin) {
	if o.passage != 1 {
		return
	}
	tasks := q.moveTasks()
	for i := range tasks {
		if t := &tasks[i]; t.careful && t.id == o.task {
			t.care.Returned++
		}
	}
}

// sweep does one tick's work for a careful task without a destination, examining up to most messages. It goes in
// arrival order, because in receive order a skipped message would stay at the front forever.
func (s *State) sweep(now Time, q *queue, most int, left *steps) (p taskProgress) {
	t := q.task()
	c, allowed := &t.care, t.allowance(now)
	page, _ := s.Peek(q.key, now, AnyState, c.after, most)
	for i := range page.Messages {
		m := &page.Messages[i]
		if m.Sequence > c.last {
			break
		}
		if len(p.moves) == t.remaining() || !left.take() {
			return p
		}
		switch target, reason := s.destination(q, t, origin{source: m.DeadLetterSource}); {
		case reason == CouldNotDetermineMessageSource:
			c.Skipped++
		case target == nil:
			p.failure = reason
			return p
		case len(p.moves) >= allowed:
			return p
		default:
			if slot, ok := c.look(now, q, m); ok {
				p.moves = append(p.moves, s.redrive(now, q, slot, target, t.id))
			} else {
				c.Busy++
			}
		}
		c.after = m.Sequence
	}
	c.after = min(page.Next, c.last)
	p.done = c.after == c.last
	return p
}

// look finds a dead letter in order to move it. It returns false if the message must stay; see TaskTally.Busy.
func (c *care) look(now Time, q *queue, m *Peeked) (slot uint32, ok bool) {
	if m.Parked {
		return 0, false
	}
	slot, _, err := q.look(now, m.Sequence, m.Body)
	if err != nil {
		return 0, false
	}
	if c.Busy > 0 && q.mayOvertake(slot) { // overtaking is only possible if an earlier dead letter was left behind
		q.leave(now, slot)
		return 0, false
	}
	return slot, true
}

// maxAhead is the number of preceding messages that mayOvertake examines before it conservatively returns true.
const maxAhead = 100

func (q *standardQueue) mayOvertake(uint32) bool { return false }

func (q *fifoQueue) mayOvertake(slot uint32) bool {
	f := q.fifo
	for range maxAhead {
		prev := f.chains.at(slot).prev
		if prev == 0 {
			return false
		}
		slot = prev - 1
		if f.origins.name(f.records.at(slot).origin).source != (QueueKey{}) {
			break
		}
	}
	return true
}
