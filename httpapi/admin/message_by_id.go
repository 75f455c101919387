package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"holdfast.internal/cluster"
	"holdfast.internal/sqs"
)

// deleteMessage deletes one visible message, and responds with its metadata.
func (s *server) deleteMessage(w http.ResponseWriter, r *http.Request) {
	queue, id := pathKey(r), r.PathValue("id")
	found, ok := s.messageToChange(w, r, id)
	if !ok {
		return
	}
	if _, index, ok := s.doOnce(w, r, sqs.DiscardMessage{Queue: queue, Sequence: found.Sequence, Body: found.Body}); ok {
		s.Logger.Info("message deleted", "account", queue.Account, "queue", queue.Name, "message_id", id, "index", index)
		s.respond(w, newPlace(queue, found))
	}
}

func (s *server) getMessage(w http.ResponseWriter, r *http.Request) {
	if found, ok := s.peekMessage(w, r, r.PathValue("id")); ok {
		s.respond(w, newMessage(pathKey(r), found))
	}
}

// getMessageBody responds with the raw message body, as a download that browsers will not render.
func (s *server) getMessageBody(w http.ResponseWriter, r *http.Request) {
	found, ok := s.peekMessage(w, r, r.PathValue("id"))
	if !ok {
		return
	}
	content, err := sqs.ParseContent(found.Content)
	if err := cmp.Or(found.Err, err); err != nil {
		s.refuse(w, http.StatusInternalServerError, err.Error())
		return
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", `attachment; filename="`+uuidText(content.IDNow(found.Redriven))+`"`)
	w.Header().Set("X-Content-Type-Options", "nosniff")
	_, _ = w.Write(content.Body) // fails only if the client has disconnected
}

// findMessage is like peekMessage, but returns only the message's metadata.
func (s *server) findMessage(w http.ResponseWriter, r *http.Request, text string) (sqs.Peeked, bool) {
	found, ok := s.peekMessage(w, r, text)
	return found.Peeked, ok
}

// peekMessage finds a message by ID in the queue named by the path, or writes an error response and returns false. It
// tries the position in ?sequence= first, to avoid scanning the queue.
func (s *server) peekMessage(w http.ResponseWriter, r *http.Request, text string) (cluster.PeekedMessage, bool) {
	id, ok := ParseMessageID(text)
	if !ok {
		s.refuse(w, http.StatusBadRequest, errBadMessageID.Error())
		return cluster.PeekedMessage{}, false
	}
	if sequence, err := strconv.ParseUint(r.FormValue("sequence"), 10, 63); err == nil && sequence > 0 {
		page, err := s.Node.Peek(r.Context(), pathKey(r), sqs.AnyState, sequence-1, 1)
		if err == nil && len(page.Messages) > 0 && messageIDOf(page.Messages[0]) == id {
			return page.Messages[0], true
		}
	}
	found, err := s.seek(r.Context(), pathKey(r), id)
	if _, responded := errors.AsType[*sqs.Error](err); responded {
		s.respondWithError(w, err)
		return cluster.PeekedMessage{}, false
	}
	if errors.Is(err, errNotThere) || errors.Is(err, errNotFound) {
		s.refuse(w, http.StatusNotFound, err.Error())
		return cluster.PeekedMessage{}, false
	}
	if err != nil {
		s.refuse(w, http.StatusServiceUnavailable, err.Error())
		return cluster.PeekedMessage{}, false
	}
	return found, true
}

var (
	errNotThere = errors.New("the message is not in the queue")
	errNotFound = fmt.Errorf("the message is not among the oldest %d messages in the queue", maxSought)
)

// seek scans a queue for the message with the given ID, in any state. It returns errNotThere, errNotFound or an error
// from Node.Peek.
func (s *server) seek(ctx context.Context, queue sqs.QueueKey, id sqs.MessageID) (cluster.PeekedMessage, error) {
	page := cluster.PeekPage{More: true}
	for seen := 0; page.More && seen < maxSought; seen += max(len(page.Messages), 1) {
		var err error
		if page, err = s.Node.Peek(ctx, queue, sqs.AnyState, page.Next, maxPeek); err != nil {
			return cluster.PeekedMessage{}, fmt.Errorf("search for message: %w", err)
		}
		for _, m := range page.Messages {
			if messageIDOf(m) == id {
				return m, nil
			}
		}
	}
	if page.More {
		return cluster.PeekedMessage{}, errNotFound
	}
	return cluster.PeekedMessage{}, errNotThere
}
