package admin

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"

	"holdfast.internal/cluster"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// Trace is the response to GET /messages/{id}/trace.
type Trace struct {
	MessageID string `json:"message_id"`
	// FirstIndex and LastIndex delimit the log entries that were read. Entries before ExactIndex cannot be replayed, so
	// only the message's send is visible there.
	FirstIndex uint64   `json:"first_index"`
	ExactIndex uint64   `json:"exact_index"`
	LastIndex  uint64   `json:"last_index"`
	Steps      []Step   `json:"steps"`
	Now        *Message `json:"now"` // the message's current location, without its content; null if it is in no queue
	// Copies replaces Now when MessageID identifies a publish. It lists the copies that are currently in queues.
	Copies []Message `json:"copies,omitempty"`
}

// NewTrace converts t to its JSON representation.
func NewTrace(t raftfsm.Trace) Trace {
	trace := Trace{
		MessageID:  uuidText(t.MessageID),
		FirstIndex: t.First,
		ExactIndex: t.Exact,
		LastIndex:  t.Last,
		Steps: each(t.Steps, func(step raftfsm.Step) Step {
			step.MessageID = t.MessageID
			if t.Publish && step.Copy != (sqs.Copy{}) {
				step.MessageID = step.Copy.MessageID(step.Body)
			}
			return newStep(step)
		}),
	}
	if t.Found {
		now := newPlace(t.Queue, t.Message)
		now.MessageID = trace.MessageID
		trace.Now = &now
	}
	for _, c := range t.Copies {
		now := newPlace(c.Queue, c.Message)
		now.MessageID = uuidText(cmp.Or(c.Message.Redriven, c.Message.Copy.MessageID(c.Message.Body)))
		trace.Copies = append(trace.Copies, now)
	}
	return trace
}

func (s *server) getTrace(w http.ResponseWriter, r *http.Request) {
	id, ok := ParseMessageID(r.PathValue("id"))
	if !ok {
		s.refuse(w, http.StatusBadRequest, "invalid message ID: expected a MessageId such as 5fea7756-0ea4-451a-a703-a558b933e274")
		return
	}
	trace, err := s.Node.Trace(r.Context(), id)
	switch {
	case errors.Is(err, cluster.ErrTracing):
		s.refuse(w, http.StatusConflict, err.Error())
	case err != nil:
		s.refuse(w, http.StatusInternalServerError, err.Error())
	default:
		s.respond(w, NewTrace(s.traceFor(r, trace)))
	}
}

// traceFor filters a trace for the caller. It omits events in queues and topics that the caller may not list, and
// events in a deleted account that had the same ID as the caller's account.
func (s *server) traceFor(r *http.Request, whole raftfsm.Trace) raftfsm.Trace {
	c, part := callerOf(r), whole
	if c.user == nil {
		return whole
	}
	deleted := s.Node.Identities().DeletedAccounts()[c.user.Account]
	part.Steps, part.Copies, part.Found = nil, nil, whole.Found && s.Lists(r, queueTarget(whole.Queue))
	for _, step := range whole.Steps {
		place := queueTarget(step.Queue)
		if step.Queue.Name == "" {
			place = trouble.SubjectOfTopic(step.Topic)
		}
		if (deleted == 0 || step.At > deleted) && s.Lists(r, place) {
			part.Steps = append(part.Steps, stepFor(c, step))
		}
	}
	for _, found := range whole.Copies {
		if s.Lists(r, queueTarget(found.Queue)) {
			part.Copies = append(part.Copies, found)
		}
	}
	return part
}

func stepFor(c caller, step raftfsm.Step) raftfsm.Step {
	if !c.sees(step.To.Account) {
		step.To, step.ToSequence, step.Redriven = sqs.QueueKey{}, 0, sqs.MessageID{}
	}
	return step
}

// getTail streams the message events of a queue, one JSON object per line, until the client disconnects or the node
// stops. The status line is flushed immediately, and a client that has received it misses no later event.
func (s *server) getTail(w http.ResponseWriter, r *http.Request) {
	key := pathKey(r)
	if _, ok := s.Node.Queue(key); !ok {
		s.refuse(w, http.StatusNotFound, noSuchQueue)
		return
	}
	tail, err := s.Node.Tail(key)
	if err != nil {
		s.refuse(w, http.StatusServiceUnavailable, err.Error())
		return
	}
	defer tail.Close()
	ctx, cancel := s.untilSessionEnds(r)
	defer cancel()
	w.Header().Set("Content-Type", "application/x-ndjson")
	w.WriteHeader(http.StatusOK)
	stream := http.NewResponseController(w)
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	for {
		if err := stream.Flush(); err != nil {
			return // the client disconnected
		}
		event, err := tail.Next(ctx)
		if err != nil {
			return // the client disconnected, its role session ended, or the node is stopping
		}
		step := newStep(stepFor(callerOf(r), event.Step))
		step.Dropped = event.Dropped
		if err := encoder.Encode(step); err != nil {
			return
		}
	}
}
