package admin

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"strings"
	"unicode/utf8"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// The limits of ?limit= and ?preview= in GET /queues/{account}/{name}/messages.
const (
	defaultPeek = 10
	maxPeek     = 1000
	maxPreview  = 10_000
)

// MessagePage is the response to GET /queues/{account}/{name}/messages.
type MessagePage struct {
	Messages []Message `json:"messages"`
	Next     string    `json:"next,omitempty"` // ?after= value for the next page; empty on the last page
	// Scanned is the number of messages that a search examined. It is nil if the request had no filter.
	Scanned *int `json:"scanned,omitempty"`
}

// Message is the admin API's view of a queue message. Times are in milliseconds since the Unix epoch, or 0 if unset.
type Message struct {
	Account         string `json:"account"`
	Queue           string `json:"queue"`
	Sequence        uint64 `json:"sequence"`   // position of the message in its queue
	MessageID       string `json:"message_id"` // empty if Error is set
	State           string `json:"state"`      // visible, inflight or delayed
	SentMS          int64  `json:"sent_ms"`
	ArrivedMS       int64  `json:"arrived_ms"`   // when the message was sent or moved to this queue
	AvailableMS     int64  `json:"available_ms"` // when the visibility timeout or the delay ends
	FirstReceivedMS int64  `json:"first_received_ms"`
	ReceiveCount    int    `json:"receive_count"`
	GroupID         string `json:"group_id,omitempty"`
	Parked          bool   `json:"parked,omitempty"`       // the message's FIFO group is parked; State is delayed or inflight
	HeadChanged     bool   `json:"head_changed,omitempty"` // see ParkedGroup.HeadChanged
	DeduplicationID string `json:"deduplication_id,omitempty"`
	MovedFrom       string `json:"moved_from,omitempty"` // source queue of a dead letter, as ACCOUNT/NAME
	SenderID        string `json:"sender_id,omitempty"`
	Body            string `json:"body,omitempty"`
	BodyBytes       int    `json:"body_bytes,omitempty"`  // size of the whole body, even if Body is a preview
	BodyBase64      bool   `json:"body_base64,omitempty"` // Body is base64-encoded because it is not valid UTF-8
	Error           string `json:"error,omitempty"`       // why the content could not be read

	Attributes []MessageAttribute `json:"attributes,omitempty"`
}

// MessageAttribute is one of Message.Attributes. Binary values are in base64.
type MessageAttribute struct {
	Name  string `json:"name"`
	Type  string `json:"type"`
	Value string `json:"value"`
}

var messageStates = map[string]sqs.MessageState{
	"": sqs.Visible, "visible": sqs.Visible, "inflight": sqs.InFlight, "delayed": sqs.Delayed, "any": sqs.AnyState,
}

var stateNames = map[sqs.MessageState]string{sqs.Visible: "visible", sqs.InFlight: "inflight", sqs.Delayed: "delayed"}

// peekArguments holds the parsed query parameters of a request that lists messages.
type peekArguments struct {
	state   sqs.MessageState
	after   uint64
	limit   int
	preview int // number of characters to return of each body; 0 means all
	filter  messageFilter
	scan    int // maximum number of messages that a search examines
}

func parsePeek(r *http.Request) (a peekArguments, err error) {
	state, known := messageStates[r.FormValue("state")]
	if !known {
		return a, fmt.Errorf("invalid state %q: expected visible, inflight, delayed or any", r.FormValue("state"))
	}
	a.state = state
	if a.limit, err = parseLimit(r, defaultPeek, maxPeek); err != nil {
		return a, err
	}
	if text := r.FormValue("after"); text != "" {
		if a.after, err = strconv.ParseUint(text, 10, 64); err != nil || a.after > math.MaxInt64 {
			return a, badCursor(text)
		}
	}
	if a.preview, err = parseCount(r, "preview", 0, maxPreview); err != nil {
		return a, err
	}
	if a.scan, err = parseCount(r, "scan", maxScan, maxScan); err != nil {
		return a, err
	}
	a.filter, err = parseMessageFilter(r)
	return a, err
}

// parseLimit parses ?limit=, the page size. It defaults to standard and must not exceed most.
func parseLimit(r *http.Request, standard, most int) (int, error) {
	return parseCount(r, "limit", standard, most)
}

func parseCount(r *http.Request, name string, standard, most int) (int, error) {
	text := r.FormValue(name)
	if text == "" {
		return standard, nil
	}
	count, err := strconv.Atoi(text)
	if err != nil || count < 1 || count > most {
		return 0, fmt.Errorf("invalid %s %q: expected a number from 1 to %d", name, text, most)
	}
	return count, nil
}

func badCursor(text string) error {
	return fmt.Errorf("invalid after %q: expected the cursor from a previous response", text)
}

// getMessages lists messages without receiving them or changing their receive counts.
func (s *server) getMessages(w http.ResponseWriter, r *http.Request) {
	a, err := parsePeek(r)
	if err != nil {
		s.refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	s.respondWithPeek(w, r, a, func(key sqs.QueueKey, m cluster.PeekedMessage) Message {
		message := newMessage(key, m)
		if a.preview > 0 {
			message.Body = fmt.Sprintf("%.*s", a.preview, message.Body) // the precision counts runes, not bytes
		}
		return message
	})
}

// peek returns a page of messages and, if a filter required a search, the number of messages scanned.
func (s *server) peek(ctx context.Context, queue sqs.QueueKey, a peekArguments) (cluster.PeekPage, *int, error) {
	if a.filter.isEmpty() {
		page, err := s.Node.Peek(ctx, queue, a.state, a.after, a.limit)
		return page, nil, err
	}
	page, scanned, err := s.search(ctx, queue, a)
	return page, &scanned, err
}

func (s *server) respondWithPeek(w http.ResponseWriter, r *http.Request, a peekArguments, show func(sqs.QueueKey, cluster.PeekedMessage) Message) {
	key := pathKey(r)
	page, scanned, err := s.peek(r.Context(), key, a)
	if _, responded := errors.AsType[*sqs.Error](err); responded {
		s.respondWithError(w, err)
		return
	}
	if err != nil {
		s.refuse(w, http.StatusServiceUnavailable, err.Error())
		return
	}
	response := MessagePage{Messages: each(page.Messages, func(m cluster.PeekedMessage) Message { return show(key, m) }), Scanned: scanned}
	if page.More {
		response.Next = strconv.FormatUint(page.Next, 10)
	}
	s.respond(w, response)
}

// respondWithError converts an error returned by the state machine into an HTTP error response.
func (s *server) respondWithError(w http.ResponseWriter, err error) {
	status, text := http.StatusConflict, err.Error()
	if e, ok := errors.AsType[*sqs.Error](err); ok {
		text = words.SQS(e) // omit the AWS error code, which is of no use to operators
		switch e.Code {
		case sqs.QueueDoesNotExist:
			status, text = http.StatusNotFound, noSuchQueue
		case sqs.ResourceNotFoundException:
			status = http.StatusNotFound
		}
	}
	if e, ok := errors.AsType[*sns.Error](err); ok {
		text = strings.TrimPrefix(words.SNS(e), "Invalid parameter: ")
		switch e.Reason {
		case sns.ReasonNoSuchSubscription, sns.ReasonNoSuchTopic:
			status, text = http.StatusNotFound, noSuchSubscription
		case sns.ReasonNoSuchJob:
			status, text = http.StatusNotFound, "there is no such pending delivery; it may have succeeded or permanently failed"
		}
	}
	s.refuse(w, status, text)
}

func newMessage(key sqs.QueueKey, m cluster.PeekedMessage) Message {
	message := newPlace(key, m.Peeked)
	if m.Err != nil {
		message.Error = m.Err.Error()
		return message
	}
	content, err := sqs.ParseContent(m.Content)
	if err != nil {
		message.Error = err.Error()
		return message
	}
	message.MessageID = uuidText(content.IDNow(m.Redriven))
	if sqs.IsFIFO(key.Name) {
		message.DeduplicationID = content.DeduplicationID
		if id, moved := content.DeduplicationIDNow(m.DeadLetterSource, m.Redriven); moved {
			message.DeduplicationID = uuidText(id)
		}
	}
	message.SenderID = content.SenderID
	message.Body, message.BodyBytes = string(content.Body), len(content.Body)
	if !utf8.Valid(content.Body) {
		message.Body, message.BodyBase64 = base64.StdEncoding.EncodeToString(content.Body), true
	}
	for _, a := range content.Attributes {
		message.Attributes = append(message.Attributes, newMessageAttribute(a))
	}
	return message
}

func newMessageAttribute(a sqs.MessageAttribute) MessageAttribute {
	value := string(a.Value)
	if a.Binary {
		value = base64.StdEncoding.EncodeToString(a.Value)
	}
	return MessageAttribute{Name: a.Name, Type: a.DataType, Value: value}
}

// newPlace returns a Message with only its position and delivery metadata, without the content.
func newPlace(key sqs.QueueKey, m sqs.Peeked) Message {
	return Message{
		Account:         key.Account,
		Queue:           key.Name,
		Sequence:        m.Sequence,
		State:           stateNames[m.State],
		SentMS:          int64(m.SentAt),
		ArrivedMS:       int64(m.ArrivedAt),
		AvailableMS:     int64(m.AvailableAt),
		FirstReceivedMS: int64(m.FirstReceivedAt),
		ReceiveCount:    m.ReceiveCount,
		GroupID:         m.GroupID,
		Parked:          m.Parked,
		HeadChanged:     m.HeadChanged,
		MovedFrom:       keyText(m.DeadLetterSource),
	}
}

// Step is one event in a queue's live tail or in a message's trace. It concerns either one message or many messages of
// a queue.
type Step struct {
	Index        uint64 `json:"index"` // index of the log entry that caused the event
	TimeMS       int64  `json:"t"`     // timestamp of that log entry
	Event        string `json:"event"` // a raftfsm.StepKind
	Account      string `json:"account"`
	Queue        string `json:"queue"`
	MessageID    string `json:"message_id,omitempty"`
	Sequence     uint64 `json:"sequence,omitempty"` // position of the message in the queue
	ReceiveCount int    `json:"receive_count,omitempty"`
	AvailableMS  int64  `json:"available_ms,omitempty"` // when the message becomes visible
	To           string `json:"to,omitempty"`           // destination queue of a move, as ACCOUNT/NAME
	ToSequence   uint64 `json:"to_sequence,omitempty"`
	Dropped      uint64 `json:"dropped,omitempty"` // number of events lost before this one

	Topic       string `json:"topic,omitempty"`         // set for a publish, which has no queue
	ToMessageID string `json:"to_message_id,omitempty"` // the message's new ID, if a redrive assigned one
	Count       uint64 `json:"count,omitempty"`         // messages that expired, were purged, or were deleted with the queue
	OldestAgeMS int64  `json:"oldest_age_ms,omitempty"` // age of the oldest message in Count
	GroupID     string `json:"group_id,omitempty"`      // message group that was parked or unparked
}

func newStep(step raftfsm.Step) Step {
	s := Step{
		Index:        step.Index,
		TimeMS:       int64(step.At),
		Event:        string(step.Kind),
		Account:      accountOfStep(step),
		Queue:        step.Queue.Name,
		Sequence:     step.Sequence,
		ReceiveCount: step.ReceiveCount,
		AvailableMS:  int64(step.AvailableAt),
		To:           keyText(step.To),
		ToSequence:   step.ToSequence,
		Topic:        step.Topic.Name,
		Count:        step.Removal.Count,
		OldestAgeMS:  step.Removal.OldestAge.Milliseconds(),
		GroupID:      step.GroupID,
	}
	if step.Redriven != (sqs.MessageID{}) {
		s.ToMessageID = uuidText(step.Redriven)
	}
	if step.MessageID != (sqs.MessageID{}) {
		s.MessageID = uuidText(step.MessageID)
	}
	return s
}

func accountOfStep(step raftfsm.Step) string { return cmp.Or(step.Queue.Account, step.Topic.Account) }

func uuidText(id [16]byte) string { return string(wire.AppendUUID(nil, id)) }

// ParseMessageID parses a MessageId case-insensitively and reports whether it is valid. The all-zero ID is invalid,
// because it represents an unknown ID.
func ParseMessageID(text string) (sqs.MessageID, bool) {
	id, ok := wire.ParseUUID(strings.ToLower(text))
	return id, ok && id != sqs.MessageID{}
}
