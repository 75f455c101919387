package admin

import (
	"cmp"
	"net/http"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/services/sqs/sqsapi"
	"holdfast.internal/sqs"
)

// Send is the body of POST /queues/{account}/{name}/messages.
type Send struct {
	Body    string `json:"body"`
	GroupID string `json:"group_id,omitempty"`
	// DeduplicationID applies only to FIFO queues. If it is empty, the message is never treated as a duplicate.
	DeduplicationID string             `json:"deduplication_id,omitempty"`
	Attributes      []MessageAttribute `json:"attributes,omitempty"` // only the types String and Number
}

// Sent is the response to a Send.
type Sent struct {
	MessageID string `json:"message_id"`
	Duplicate bool   `json:"duplicate,omitempty"` // nothing was stored; MessageID is that of the original message
}

// postMessage sends one message to a queue.
func (s *server) postMessage(w http.ResponseWriter, r *http.Request) {
	wanted, err := decodeBody[Send](r)
	if err != nil {
		s.fail(w, err)
		return
	}
	key := pathKey(r)
	content := wanted.content(key)
	content.SenderID = s.Node.Settings().Account
	if user := callerOf(r).user; user != nil {
		content.SenderID = user.ID
	}
	entry, record, invalid := sqsapi.Prepare(key, content)
	if invalid != nil {
		s.refuse(w, http.StatusBadRequest, words.SQS(invalid))
		return
	}
	result, _, ok := s.doOnce(w, r, sqs.SendMessageBatch{Queue: key, Entries: []sqs.SendEntry{entry}}, record)
	if !ok {
		return
	}
	sent := result.(sqs.SendMessageBatchResult).Entries[0]
	if sent.Err != nil {
		s.refuse(w, http.StatusBadRequest, words.SQS(sent.Err))
		return
	}
	note(r, "message_id", uuidText(sent.MessageID))
	s.respond(w, Sent{MessageID: uuidText(sent.MessageID), Duplicate: sent.Body == 0})
}

// content builds the content of the message, with a new random MessageId.
func (m *Send) content(queue sqs.QueueKey) sqs.Content {
	c := sqs.Content{MessageID: wire.RandomUUID(), Body: []byte(m.Body), GroupID: m.GroupID, DeduplicationID: m.DeduplicationID}
	if sqs.IsFIFO(queue.Name) {
		c.DeduplicationID = cmp.Or(c.DeduplicationID, uuidText(c.MessageID))
	}
	for _, a := range m.Attributes {
		c.Attributes = append(c.Attributes, sqs.MessageAttribute{Name: a.Name, DataType: a.Type, Value: []byte(a.Value)})
	}
	return c
}
