package admin

import (
	"net/http"

	"holdfast.internal/cluster"
	"holdfast.internal/sqs"
)

// listMetadata is like getMessages, for callers that may not read message contents. It rejects filters on bodies and
// attributes, which would let the caller guess them.
func (s *server) listMetadata(w http.ResponseWriter, r *http.Request) {
	switch a, err := parsePeek(r); {
	case err != nil:
		s.refuse(w, http.StatusBadRequest, err.Error())
	case a.filter.readsContent():
		s.refuse(w, http.StatusBadRequest, "this route cannot search bodies or attributes: use the messages route, which requires "+actionReceive)
	default:
		s.respondWithPeek(w, r, a, newMetadata)
	}
}

func (s *server) getMetadata(w http.ResponseWriter, r *http.Request) {
	if found, ok := s.peekMessage(w, r, r.PathValue("id")); ok {
		s.respond(w, newMetadata(pathKey(r), found))
	}
}

// newMetadata reveals only as much as a message trace. It omits the deduplication ID, which may be a hash of the body.
func newMetadata(key sqs.QueueKey, m cluster.PeekedMessage) Message {
	message := newPlace(key, m.Peeked)
	if id := messageIDOf(m); id != (sqs.MessageID{}) {
		message.MessageID = uuidText(id)
	}
	return message
}
