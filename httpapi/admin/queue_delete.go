package admin

import (
	"net/http"

	"holdfast.internal/sqs"
)

// deleteQueue is DeleteQueue, in the log as any other.
func (s *server) deleteQueue(w http.ResponseWriter, r *http.Request) {
	key := pathKey(r)
	if _, index, ok := s.doOnce(w, r, sqs.DeleteQueue{Queue: key}); ok {
		s.Logger.Info("queue deleted", "account", key.Account, "queue", key.Name, "index", index)
		s.respond(w, map[string]uint64{"index": index})
	}
}
