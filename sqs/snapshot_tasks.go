package sqs

import (
	"slices"

	"holdfast.internal/pure/fields"
)

// freezeTasks returns a copy of the queue's move tasks, including the rate limiter history of the latest one.
func (q *queue) freezeTasks() moveTasks {
	tasks := slices.Clone(q.moveTasks())
	if last := len(tasks) - 1; last >= 0 {
		tasks[last].pace.recent = slices.Clone(tasks[last].pace.recent)
	}
	return tasks
}

func (w *queueWalk) tasks(tasks moveTasks) moveTasks {
	tasks = fields.Slice(w.f, tasks, w.task)
	w.f.Check(len(tasks) <= MaxListedTasks, "more move tasks than are kept")
	for i := range len(tasks) - 1 {
		w.f.Check(!tasks[i].status.active(), "active move task before another one")
	}
	return tasks
}

func (w *queueWalk) task(f *fields.Walk, t moveTask) moveTask {
	f.Fixed(t.id[:])
	t.status = fields.UpTo(f, t.status, TaskFailed)
	if t.directed = f.Bool(t.directed); t.directed {
		t.destination = keyFields(f, t.destination)
	}
	t.toMove = f.U64(t.toMove)
	t.moved = f.U64(t.moved)
	t.limit = f.U64(t.limit)
	t.maxPerSecond = fields.UpTo(f, t.maxPerSecond, MaxMoveRate)
	t.failure = Code(f.Text(string(t.failure)))
	t.startedAt = fields.UpTo(f, t.startedAt, w.now)
	f.Check(t.status != 0 && (t.limit == 0 || t.moved <= t.limit), "move task that cannot be")
	if t.status.active() {
		t.pace.rate = t.maxPerSecond
		t.pace = w.pace(f, t.pace)
	}
	if f.Since(CarefulTasksVersion) {
		if t.careful = f.Bool(t.careful); t.careful {
			t.care = w.care(f, t.care)
		}
	}
	return t
}

func (w *queueWalk) care(f *fields.Walk, c care) care {
	c.Skipped = f.U64(c.Skipped)
	c.Busy = f.U64(c.Busy)
	c.Returned = f.U64(c.Returned)
	c.stopOnReturn = f.U64(c.stopOnReturn)
	c.last = fields.UpTo(f, c.last, w.frozen.lastSequence)
	c.after = fields.UpTo(f, c.after, c.last)
	return c
}

func (w *queueWalk) pace(f *fields.Walk, p pace) pace {
	p.earned = fields.UpTo(f, p.earned, p.rate*1000)
	p.at = fields.UpTo(f, p.at, w.now)
	room, last := p.most(), Time(0)
	p.recent = fields.Slice(f, p.recent, func(f *fields.Walk, t turn) turn {
		t.at = fields.UpTo(f, t.at, p.at)
		t.count = fields.UpTo(f, t.count, room)
		f.Check(t.count > 0 && t.at >= last, "turn that cannot be")
		room, last = room-t.count, t.at
		return t
	})
	return p
}
