package sqs_test

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"holdfast.internal/sqs"
)

// modelTask models the single running move task. The model has no rate limiter: it replays the moves that each tick
// reports, message by message.
type modelTask struct {
	sqs.MoveTask
	source string
	limit  uint64
	turnAt sqs.Time // last time the task is known to have run; 0 if never
}

// hasTurn reports whether the task must have run in a tick that moved the given number of messages. A rate-limited task
// runs at least once per second.
func (t *modelTask) hasTurn(now sqs.Time, moves uint64) bool {
	return t.MaxPerSecond == 0 || moves > 0 || t.turnAt == 0 || now-t.turnAt >= 1000
}

// taskCommand applies a move task command to the model.
func (m *model) taskCommand(at sqs.Moment, q *modelQueue, c sqs.Command) (sqs.Result, string) {
	const gone = "ResourceNotFoundException: The resource that you specified for the SourceArn parameter doesn't exist."
	if q == nil {
		return nil, gone
	}
	switch c := c.(type) {
	case sqs.StartMessageMoveTask:
		if problem := m.startProblem(q, c.Destination); problem != "" {
			return nil, problem
		}
		m.task = &modelTask{source: q.name, limit: c.Limit, MoveTask: sqs.MoveTask{
			ID: c.Task, Status: sqs.TaskRunning, Destination: c.Destination, MaxPerSecond: c.MaxPerSecond,
			ToMove: uint64(m.census(q, at.Now).Visible), StartedAt: at.Now,
		}}
		if c.Limit > 0 {
			m.task.ToMove = min(m.task.ToMove, c.Limit)
		}
		return sqs.Done{}, ""
	case sqs.RedriveMessage:
		return m.redriveMessage(at, q, c)
	case sqs.CancelMessageMoveTask:
		if m.task == nil || m.task.source != q.name || m.task.ID != c.Task {
			return nil, "ResourceNotFoundException: Task does not exist."
		}
		if m.task.Status != sqs.TaskRunning {
			return nil, "InvalidParameterValueException: Only active tasks can be cancelled."
		}
		m.task.Status = sqs.TaskCancelling
		return sqs.CancelMessageMoveTaskResult{Moved: m.task.Moved}, ""
	}
	var r sqs.ListMessageMoveTasksResult
	if m.task != nil && m.task.source == q.name {
		r.Tasks = []sqs.MoveTask{m.task.MoveTask}
	}
	return r, ""
}

// redriveMessage applies a single-message redrive to the model.
func (m *model) redriveMessage(at sqs.Moment, q *modelQueue, c sqs.RedriveMessage) (sqs.Result, string) {
	if problem := m.startProblem(q, c.Destination); problem != "" {
		return nil, problem
	}
	x := q.message(sqs.Receipt{Sequence: c.Sequence})
	if x == nil || x.body != c.Body {
		return nil, "ResourceNotFoundException: The message is not in the queue any more."
	}
	if q.availableAt(x) > at.Now {
		state := "delayed"
		if x.everReceived {
			state = "in flight"
		}
		return nil, "InvalidParameterValueException: The message is " + state + ": only a visible one can be moved."
	}
	source := &modelTask{MoveTask: sqs.MoveTask{Destination: c.Destination}}
	target := m.destination(source, q, x)
	if target == nil && (!x.moved || x.from == q.name) {
		return nil, "InvalidParameterValueException: The message did not come here as a dead letter of another queue: name a destination."
	}
	if target == nil {
		return nil, "InvalidParameterValueException: The queue that the message came from does not exist any more: name a destination."
	}
	q.redriveTo(at.Now, target, x, c.Task)
	q.calmDrained()
	made := target.messages[len(target.messages)-1]
	return sqs.RedriveMessageResult{To: key(target.name), Sequence: made.sequence, MessageID: made.redriven()}, ""
}

func (m *model) startProblem(q *modelQueue, destination *sqs.QueueKey) string {
	const invalid = "InvalidParameterValueException: "
	isNoted := func(x *modelMessage) bool { return x.copied.Note != "" }
	switch isTarget := func(other *modelQueue) bool { return other.target == q.name }; {
	case !slices.ContainsFunc(m.queues, isTarget) && !slices.ContainsFunc(q.messages, isNoted) && !m.hasNoted(key(q.name)):
		return invalid + "Source queue must be configured as a Dead Letter Queue."
	case destination == nil:
	case m.queue(destination.Name) == nil:
		return "ResourceNotFoundException: The resource that you specified for the DestinationArn parameter doesn't exist."
	case destination.Name == q.name:
		return invalid + "Source queue arn and destination queue arn cannot be the same."
	case sqs.IsFIFO(destination.Name) != q.fifo:
		return invalid + "The source and destination queue must be of the same queue type."
	}
	return ""
}

// active reports whether the task is running or being canceled.
func (t *modelTask) active() bool {
	return t != nil && (t.Status == sqs.TaskRunning || t.Status == sqs.TaskCancelling)
}

// reached reports whether the task has reached its message limit.
func (t *modelTask) reached() bool { return t.limit > 0 && t.Moved >= t.limit }

// tick applies a tick to both states and updates the model. Moves happen first, and expired messages outside the task's
// source queue are dropped afterward.
func (g *generator) tick() string {
	events := g.state.Tick(g.at)
	g.twin.Tick(g.at)
	g.model.expire(g.at.Now)
	problem := g.followTask(events)
	g.model.tick(g.at.Now)
	return problem
}

func (g *generator) followTask(events []sqs.Event) string {
	if !g.model.task.active() {
		return ""
	}
	t := g.model.task
	g.model.queue(t.source).drop()
	r, _, err := g.state.Apply(g.at, sqs.ListMessageMoveTasks{Source: key(t.source), Limit: 1})
	if err != nil {
		return "the task is lost: " + err.Error()
	}
	return g.model.follow(g.at, r.(sqs.ListMessageMoveTasksResult).Tasks[0], events)
}

// follow applies a tick's moves to the model and checks that they are valid. now is the task's status after the tick.
func (m *model) follow(at sqs.Moment, now sqs.MoveTask, events []sqs.Event) string {
	t, q := m.task, m.queue(m.task.source)
	before, moved := t.Status, t.Moved
	for _, x := range q.messages {
		x.inFlightByAge = x.inFlightByAge && (x.visibleAt > at.Now || now.Moved == t.Moved && now.Status == before)
	}
	for _, e := range events {
		if e.Kind != sqs.MessageMoved {
			continue
		}
		x := q.message(sqs.Receipt{Sequence: e.Move.Sequence})
		if x == nil || q.availableAt(x) > at.Now || q.fifo && x != q.front(at.Now) || before == sqs.TaskCancelling {
			return fmt.Sprintf("%+v: %+v was moved", now, e.Move)
		}
		target := m.destination(t, q, x)
		if target == nil || key(target.name) != e.Move.To || target.sequence+1 != e.Move.ToSequence || x.body != e.Move.Body {
			return fmt.Sprintf("%+v: %+v was moved there", now, e.Move)
		}
		q.redriveTo(at.Now, target, x, t.ID)
		t.Moved++
	}
	q.calmDrained()
	x := q.front(at.Now)
	turn := t.hasTurn(at.Now, t.Moved-moved)
	if turn {
		t.turnAt = at.Now
	}
	t.Status, t.FailureReason = now.Status, now.FailureReason
	ok := t.Moved == now.Moved
	switch now.Status {
	case sqs.TaskRunning:
		ok = ok && before == sqs.TaskRunning && !t.reached() && (x != nil || !turn)
	case sqs.TaskCompleted:
		ok = ok && before == sqs.TaskRunning && (x == nil || t.reached())
	case sqs.TaskCancelled:
		ok = ok && before == sqs.TaskCancelling
	case sqs.TaskFailed:
		ok = ok && (at.Now.Sub(t.StartedAt) >= sqs.MaxMoveTaskTime || m.stuck(t, q, at.Now))
	case sqs.TaskCancelling:
		ok = false
	}
	if !ok {
		return fmt.Sprintf("%+v after status %d and %d moves, with %+v in front", now, before, t.Moved, x)
	}
	return ""
}

// stuck reports whether any visible message has no destination queue.
func (m *model) stuck(t *modelTask, q *modelQueue, now sqs.Time) bool {
	return slices.ContainsFunc(q.messages, func(x *modelMessage) bool { return q.availableAt(x) <= now && m.destination(t, q, x) == nil })
}

func (m *model) destination(t *modelTask, q *modelQueue, x *modelMessage) *modelQueue {
	switch {
	case t.Destination != nil:
		return m.queue(t.Destination.Name)
	case !x.moved || x.from == q.name:
		return nil
	}
	return m.queue(x.from)
}

// front returns the message that a receive would return first.
func (q *modelQueue) front(now sqs.Time) *modelMessage {
	candidates := q.heads()
	if !q.fifo {
		candidates = slices.Clone(q.messages)
	}
	candidates = slices.DeleteFunc(candidates, func(x *modelMessage) bool { return q.availableAt(x) > now })
	if len(candidates) == 0 {
		return nil
	}
	return slices.MinFunc(candidates, func(a, b *modelMessage) int {
		if q.fifo {
			return cmp.Or(cmp.Compare(q.availableAt(a), q.availableAt(b)), cmp.Compare(a.sequence, b.sequence))
		}
		return cmp.Or(cmp.Compare(btoi(a.received >= 3), btoi(b.received >= 3)), cmp.Compare(a.sentAt, b.sentAt), cmp.Compare(a.sequence, b.sequence))
	})
}

// redriveTo moves x to target as a new message.
func (q *modelQueue) redriveTo(now sqs.Time, target *modelQueue, x *modelMessage, task sqs.TaskID) {
	q.messages = slices.DeleteFunc(q.messages, func(other *modelMessage) bool { return other == x })
	q.breakAttempts(x)
	target.sequence++
	made := &modelMessage{
		sequence: target.sequence, body: x.body, sentAt: now, arrivedAt: now, visibleAt: now, everReceived: true,
		id: x.id, group: x.group, task: task, passage: 1, copied: x.copied,
	}
	if x.task == task {
		made.passage = x.passage + 1
	}
	target.add(made)
	target.noteSend(x.group, now)
}

// redriven returns the message ID that a redrive gave x, or zero if x was never redriven.
func (x *modelMessage) redriven() (id sqs.MessageID) {
	if x.passage == 0 {
		return id
	}
	seed := binary.BigEndian.AppendUint32(x.task[:], x.passage)
	seed = binary.BigEndian.AppendUint64(seed, x.body)
	if x.copied != (sqs.Copy{}) {
		seed = binary.BigEndian.AppendUint32(append(seed, x.copied.Receiver[:]...), x.copied.Generation)
	}
	sum := sha256.Sum256(seed)
	copy(id[:], sum[:])
	id[6], id[8] = id[6]&15|8<<4, id[8]&63|2<<6
	return id
}

// taskOf returns a random move task command. It starts a task only when none is running, so that the model knows the
// order of the moves.
func (g *generator) taskOf(q sqs.QueueKey) sqs.Command {
	if g.IntN(3) == 0 {
		return g.redriveOf(q)
	}
	if g.model.task.active() {
		q = key(g.model.task.source)
		if g.IntN(3) == 0 {
			return sqs.CancelMessageMoveTask{Source: q, Task: g.model.task.ID}
		}
		return sqs.ListMessageMoveTasks{Source: q, Limit: 1}
	}
	c := sqs.StartMessageMoveTask{Source: q, Task: taskID(fmt.Sprint(g.steps))}
	c.Destination = g.destinationOf(q)
	if g.IntN(2) == 0 {
		c.MaxPerSecond = 1 + g.IntN(500)
	}
	if g.IntN(3) == 0 {
		c.Limit = uint64(1 + g.IntN(5))
	}
	return c
}

// destinationOf returns a random destination queue for a redrive, or nil.
func (g *generator) destinationOf(q sqs.QueueKey) *sqs.QueueKey {
	if g.IntN(3) > 0 {
		return nil
	}
	destination := key(modelQueues[g.IntN(len(modelQueues))])
	if g.IntN(5) > 0 && sqs.IsFIFO(destination.Name) != sqs.IsFIFO(q.Name) {
		destination = key(modelQueues[btoi(sqs.IsFIFO(q.Name))*4])
	}
	return &destination
}

// redriveOf returns a random single-message redrive, usually for an existing message in a dead-letter queue.
func (g *generator) redriveOf(q sqs.QueueKey) sqs.Command {
	for _, other := range g.model.queues {
		if other.target == "" || g.IntN(2) == 0 {
			continue
		}
		if q = key(other.target); g.IntN(2) == 0 {
			break
		}
	}
	c := sqs.RedriveMessage{Source: q, Task: taskID(fmt.Sprint("r", g.steps)), Sequence: 1, Body: 1, Destination: g.destinationOf(q)}
	if m := g.model.queue(q.Name); m != nil && len(m.messages) > 0 && g.IntN(10) > 0 {
		x := m.messages[g.IntN(len(m.messages))]
		c.Sequence, c.Body = x.sequence, x.body
	}
	return c
}
