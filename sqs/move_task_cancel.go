package sqs

import "slices"

// CancelMessageMoveTask cancels a move task. Messages that were already moved are not moved back.
type CancelMessageMoveTask struct {
	Source QueueKey
	Task   TaskID
}

// CancelMessageMoveTaskResult holds the number of messages that the task moved before it was cancelled.
type CancelMessageMoveTaskResult struct{ Moved uint64 }

// Target implements Command.
func (c CancelMessageMoveTask) Target() QueueKey { return c.Source }

func (CancelMessageMoveTaskResult) sqsResult() {}

// apply only marks the task as cancelling, and the next tick ends it. Cancellation is asynchronous in AWS too (AWS
// recording test_move_task_cancel).
func (c CancelMessageMoveTask) apply(s *State, _ Moment) (Result, []Event, *Error) {
	q := s.queues[c.Source]
	if q == nil {
		return nil, nil, NoTaskSource()
	}
	if q.damaged {
		return nil, nil, damagedQueue()
	}
	all := q.moveTasks()
	i := slices.IndexFunc(all, func(t moveTask) bool { return t.id == c.Task })
	if i < 0 {
		return nil, nil, NoSuchTask()
	}
	t := &all[i]
	if t.status != TaskRunning {
		return nil, nil, Invalid(ReasonTaskNotActive)
	}
	t.status = TaskCancelling
	return CancelMessageMoveTaskResult{Moved: t.moved}, nil, nil
}
