package sqs

// ListMessageMoveTasks lists the most recent move tasks of a source queue.
type ListMessageMoveTasks struct {
	Source QueueKey
	Limit  int // 1–10
}

// ListMessageMoveTasksResult lists tasks, the latest first.
type ListMessageMoveTasksResult struct{ Tasks []MoveTask }

// MoveTask describes the current state of a message move task.
type MoveTask struct {
	ID            TaskID
	Status        MoveTaskStatus
	Destination   *QueueKey // see StartMessageMoveTask.Destination
	MaxPerSecond  int       // see StartMessageMoveTask.MaxPerSecond
	ToMove        uint64    // messages visible in the source when the task started, at most its Limit
	Moved         uint64
	FailureReason Code // set only if Status is TaskFailed
	StartedAt     Time
	TaskTally
}

// Target implements Command.
func (c ListMessageMoveTasks) Target() QueueKey { return c.Source }

func (ListMessageMoveTasks) readOnly() {}

func (ListMessageMoveTasksResult) sqsResult() {}

func (c ListMessageMoveTasks) apply(s *State, _ Moment) (Result, []Event, *Error) {
	q := s.queues[c.Source]
	if q == nil {
		return nil, nil, NoTaskSource()
	}
	return ListMessageMoveTasksResult{Tasks: q.latestTasks(c.Limit)}, nil, nil
}

// latestTasks lists up to limit tasks, the latest first.
func (q *queue) latestTasks(limit int) (tasks []MoveTask) {
	all := q.moveTasks()
	for i := len(all) - 1; i >= 0 && len(tasks) < limit; i-- {
		t := &all[i]
		listed := MoveTask{
			ID: t.id, Status: t.status, MaxPerSecond: t.maxPerSecond, ToMove: t.toMove, Moved: t.moved,
			FailureReason: t.failure, StartedAt: t.startedAt, TaskTally: t.care.TaskTally,
		}
		if t.directed {
			destination := t.destination
			listed.Destination = &destination
		}
		tasks = append(tasks, listed)
	}
	return tasks
}
