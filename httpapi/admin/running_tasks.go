package admin

import (
	"net/http"

	"holdfast.internal/internal/httpapi/adminapi"
)

// RunningTask is an element of GET /tasks.
type RunningTask struct {
	Account string `json:"account"`
	Queue   string `json:"queue"` // that it takes from
	MoveTask
}

// getRunningTasks answers with the move tasks that go on. The latest examination knows where
// they are, which saves a walk over all queues.
func (s *server) getRunningTasks(w http.ResponseWriter, r *http.Request) {
	c, tasks := callerOf(r), []RunningTask{}
	for _, key := range s.examine(false).Moving() {
		if c.user != nil && s.permitUser(r, c, queueTarget(key), adminapi.ActionRead) != nil {
			continue
		}
		queue, _ := s.Node.Queue(key) // one that is gone has no tasks
		for _, task := range each(queue.Tasks, newMoveTask) {
			if task.Active() {
				tasks = append(tasks, RunningTask{key.Account, key.Name, task})
			}
		}
	}
	s.respond(w, tasks)
}
