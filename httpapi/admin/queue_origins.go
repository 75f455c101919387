package admin

import (
	"cmp"
	"net/http"
	"slices"

	"holdfast.internal/sqs"
)

// maxCounted is how many messages of a queue are counted by their origin.
const maxCounted = 100_000

// Origins is the answer of GET /queues/{account}/{name}/origins: where a redrive would take the
// messages that are visible now.
type Origins struct {
	Queues  []Origin `json:"queues"`  // the one with the most messages first
	Unknown int      `json:"unknown"` // messages that name no other queue
	More    bool     `json:"more"`    // only the oldest were counted
}

// Origin is a queue that dead letters came from.
type Origin struct {
	Account  string `json:"account"`
	Name     string `json:"name"`
	Messages int    `json:"messages"`
	Missing  bool   `json:"missing,omitempty"` // it does not exist any more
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
		_, exists := s.Node.Queue(key) // of the same account, as every source of dead letters is
		origins.Queues = append(origins.Queues, Origin{Account: key.Account, Name: key.Name, Messages: n, Missing: !exists})
	}
	origins.More = total == maxCounted
	slices.SortFunc(origins.Queues, func(a, b Origin) int { return cmp.Or(b.Messages-a.Messages, cmp.Compare(a.Name, b.Name)) })
	s.respond(w, origins)
}
