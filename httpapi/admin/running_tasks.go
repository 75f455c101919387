package admin

import (
	"net/http"

	"holdfast.internal/internal/httpapi/adminapi"
)

// RunningTask is an element of GET /tasks.
type RunningTask struct {
	Account string `json:"account"`
	Queue   string `json:"queue"` // the task's source queue
	MoveTask
}

// getRunningTasks responds with the active message move tasks. The cached result of examine lists the queues that have
// such tasks, which avoids scanning all queues.
func (s *server) getRunningTasks(w http.ResponseWriter, r *http.Request) {
	c, tasks := callerOf(r), []RunningTask{}
	for _, key := range s.examine(false).Moving() {
		if c.user != nil && s.permitUser(r, c, queueTarget(key), adminapi.ActionRead) != nil {
			continue
		}
		queue, _ := s.Node.Queue(key) // a deleted queue yields no tasks
		for _, task := range each(queue.Tasks, newMoveTask) {
			if task.Active() {
				tasks = append(tasks, RunningTask{key.Account, key.Name, task})
			}
		}
	}
	s.respond(w, tasks)
}
