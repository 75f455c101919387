package admin

import (
	"cmp"
	"net/http"
	"slices"

	"holdfast.internal/sqs"
)

// maxCounted is the maximum number of messages examined when counting a queue's dead letters by source queue.
const maxCounted = 100_000

// Origins is the response to GET /queues/{account}/{name}/origins. It lists the queues to which a redrive would return
// the currently visible messages.
type Origins struct {
	Queues  []Origin `json:"queues"`  // sorted by message count, descending
	Unknown int      `json:"unknown"` // messages that have no other queue as their source
	More    bool     `json:"more"`    // only the oldest maxCounted messages were counted
}

// Origin is a queue that dead letters came from.
type Origin struct {
	Account  string `json:"account"`
	Name     string `json:"name"`
	Messages int    `json:"messages"`
	Missing  bool   `json:"missing,omitempty"` // the queue no longer exists
}

func (s *server) getOrigins(w http.ResponseWriter, r *http.Request) {
	counts, ok := s.Node.CountOrigins(pathKey(r), maxCounted)
	if !ok {
		s.refuse(w, http.StatusNotFound, noSuchQueue)
		return
	}
	origins, total := Origins{Queues: []Origin{}}, 0
	for key, n := range counts {
		total += n
		if key == (sqs.QueueKey{}) || key == pathKey(r) {
			origins.Unknown += n
			continue
		}
		_, exists := s.Node.Queue(key) // reveals nothing: a source queue is always in the same account
		origins.Queues = append(origins.Queues, Origin{Account: key.Account, Name: key.Name, Messages: n, Missing: !exists})
	}
	origins.More = total == maxCounted
	slices.SortFunc(origins.Queues, func(a, b Origin) int { return cmp.Or(b.Messages-a.Messages, cmp.Compare(a.Name, b.Name)) })
	s.respond(w, origins)
}
