package admin

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// maxRedriveSize bounds the body of POST /queues/{account}/{name}/redrive.
const maxRedriveSize = 16 << 10

// maxSought is the maximum number of messages scanned when searching a queue for a MessageId.
const maxSought = 100_000

// Redrive is the body of POST /queues/{account}/{name}/redrive.
type Redrive struct {
	// To is the ARN of the destination queue. If it is empty, each dead letter returns to its source queue, and
	// messages without a source are skipped.
	To        string `json:"to,omitempty"`
	Rate      int    `json:"rate,omitempty"`       // messages per second, 1–500; 0 means unlimited
	Limit     uint64 `json:"limit,omitempty"`      // maximum number of messages to move; 0 means all
	MessageID string `json:"message_id,omitempty"` // if set, move only this message
	// StopOnReturn stops the task once this many moved messages have been dead-lettered again. 0 disables the check.
	StopOnReturn uint64 `json:"stop_on_return,omitempty"`
}

// Redriven is the response to a Redrive. It identifies either the task that was started or the single moved message,
// which now has a new ID.
type Redriven struct {
	TaskID    string `json:"task_id,omitempty"`
	MessageID string `json:"message_id,omitempty"`
	To        string `json:"to,omitempty"` // ACCOUNT/NAME
	Sequence  uint64 `json:"sequence,omitempty"`
}

// MoveTask is an element of GET /queues/{account}/{name}/redrive.
type MoveTask struct {
	TaskID        string `json:"task_id"`
	Status        string `json:"status"`       // running, completed, cancelling, cancelled or failed
	To            string `json:"to,omitempty"` // ACCOUNT/NAME; empty: each message's dead-letter source
	Rate          int    `json:"rate"`         // messages per second; 0 means unlimited
	Moved         uint64 `json:"moved"`
	ToMove        uint64 `json:"to_move"` // number of messages to move when the task started
	StartedMS     int64  `json:"started_ms"`
	FailureReason string `json:"failure_reason,omitempty"`
	Skipped       uint64 `json:"skipped,omitempty"`  // messages skipped because they have no source queue
	Busy          uint64 `json:"busy,omitempty"`     // not moved: in flight, or behind an in-flight message in a FIFO group
	Returned      uint64 `json:"returned,omitempty"` // moved messages that were dead-lettered to this queue again
}

// Active reports whether the task is still running or being canceled.
func (t *MoveTask) Active() bool {
	return t.Status == taskStatuses[sqs.TaskRunning] || t.Status == taskStatuses[sqs.TaskCancelling]
}

var taskStatuses = map[sqs.MoveTaskStatus]string{
	sqs.TaskRunning:    "running",
	sqs.TaskCompleted:  "completed",
	sqs.TaskCancelling: "cancelling",
	sqs.TaskCancelled:  "cancelled",
	sqs.TaskFailed:     "failed",
}

// getRedrive lists the latest move tasks of a queue, the latest first.
func (s *server) getRedrive(w http.ResponseWriter, r *http.Request) {
	result, _, ok := s.do(w, r, sqs.ListMessageMoveTasks{Source: pathKey(r), Limit: sqs.MaxListedTasks})
	if !ok {
		return
	}
	s.respond(w, each(result.(sqs.ListMessageMoveTasksResult).Tasks, newMoveTask))
}

func newMoveTask(t sqs.MoveTask) MoveTask {
	task := MoveTask{
		TaskID: uuidText(t.ID), Status: taskStatuses[t.Status], Rate: t.MaxPerSecond, Moved: t.Moved, ToMove: t.ToMove,
		StartedMS: int64(t.StartedAt), FailureReason: string(t.FailureReason),
		Skipped: t.Skipped, Busy: t.Busy, Returned: t.Returned,
	}
	if t.Destination != nil {
		task.To = keyText(*t.Destination)
	}
	return task
}

// postRedrive starts a move task, or moves one message.
func (s *server) postRedrive(w http.ResponseWriter, r *http.Request) {
	var wanted Redrive
	decoder := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxRedriveSize))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&wanted); err != nil {
		s.refuse(w, http.StatusBadRequest, fmt.Sprintf("invalid request body: %v", err))
		return
	}
	destination, err := s.checkRedrive(&wanted)
	if err != nil {
		s.refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	note(r, "to", wanted.To)
	if err := s.permitRedrive(r, destination); err != nil {
		requestOf(r).refuse(err)
		return
	}
	if wanted.MessageID != "" {
		s.redriveMessage(w, r, wanted.MessageID, destination)
		return
	}
	c := sqs.StartMessageMoveTask{
		Source: pathKey(r), Task: wire.RandomUUID(), Destination: destination, MaxPerSecond: wanted.Rate, Limit: wanted.Limit,
	}
	var start sqs.Command = c
	switch inForce := s.Node.Settings().Version >= sqs.CarefulTasksVersion; {
	case !inForce && wanted.StopOnReturn > 0:
		s.refuse(w, http.StatusConflict, fmt.Sprintf("stop_on_return requires state version %d: upgrade all members", sqs.CarefulTasksVersion))
		return
	case inForce && (wanted.StopOnReturn > 0 || destination == nil):
		start = sqs.StartCarefulMoveTask{Move: c, StopOnReturn: wanted.StopOnReturn}
	}
	_, index, ok := s.doOnce(w, r, start)
	if !ok {
		return
	}
	var started Redriven
	log := s.Logger.With("account", c.Source.Account, "queue", c.Source.Name)
	if !r.URL.Query().Has("key") { // with an idempotency key, an earlier request may have started the task under another ID
		started.TaskID = uuidText(c.Task)
		log = log.With("task", started.TaskID)
	}
	log.Info("move task started", "index", index)
	s.respond(w, started)
}

// deleteRedrive cancels the active move task of a queue and responds with the task. Messages that were already moved
// stay in their destination.
func (s *server) deleteRedrive(w http.ResponseWriter, r *http.Request) {
	source := pathKey(r)
	result, _, ok := s.do(w, r, sqs.ListMessageMoveTasks{Source: source, Limit: 1})
	if !ok {
		return
	}
	tasks := result.(sqs.ListMessageMoveTasksResult).Tasks
	if len(tasks) == 0 || tasks[0].Status != sqs.TaskRunning {
		s.refuse(w, http.StatusConflict, "no redrive is running for this queue")
		return
	}
	result, index, ok := s.do(w, r, sqs.CancelMessageMoveTask{Source: source, Task: tasks[0].ID})
	if !ok {
		return
	}
	cancelled := tasks[0]
	cancelled.Status, cancelled.Moved = sqs.TaskCancelling, result.(sqs.CancelMessageMoveTaskResult).Moved
	s.Logger.Info("move task canceled", "account", source.Account, "queue", source.Name, "task", uuidText(cancelled.ID), "index", index)
	s.respond(w, newMoveTask(cancelled))
}

// checkRedrive validates the parameters that the state machine assumes to be valid. It returns the destination queue,
// or nil if none is given.
func (s *server) checkRedrive(wanted *Redrive) (*sqs.QueueKey, error) {
	switch {
	case wanted.Rate < 0 || wanted.Rate > sqs.MaxMoveRate:
		return nil, fmt.Errorf("invalid rate %d: expected 1 to %d", wanted.Rate, sqs.MaxMoveRate)
	case wanted.MessageID != "" && (wanted.Rate != 0 || wanted.Limit != 0 || wanted.StopOnReturn != 0):
		return nil, errors.New("message_id cannot be combined with rate, limit or stop_on_return")
	case wanted.To == "":
		return nil, nil
	}
	to, ok := arns.Parse(wanted.To)
	if !ok || to.Service != "sqs" || !sqs.ValidQueueName(to.Resource) {
		return nil, fmt.Errorf("invalid destination %q: expected a queue ARN (arn:aws:sqs:REGION:ACCOUNT:NAME)", wanted.To)
	}
	if region := s.Node.Settings().Region; to.Region != region {
		return nil, fmt.Errorf("invalid destination %q: the region of this cluster is %s", wanted.To, region)
	}
	return &sqs.QueueKey{Account: to.Account, Name: to.Resource}, nil
}

// redriveMessage looks up a message and moves exactly that message. The command detects any change to the message
// between the lookup and the move.
func (s *server) redriveMessage(w http.ResponseWriter, r *http.Request, text string, destination *sqs.QueueKey) {
	note(r, "message_id", text)
	found, ok := s.messageToChange(w, r, text)
	if !ok {
		return
	}
	c := sqs.RedriveMessage{Source: pathKey(r), Sequence: found.Sequence, Body: found.Body, Task: wire.RandomUUID(), Destination: destination}
	result, index, ok := s.doOnce(w, r, c)
	if !ok {
		return
	}
	moved := result.(sqs.RedriveMessageResult)
	s.Logger.Info("message redriven", "account", c.Source.Account, "queue", c.Source.Name, "message_id", text, "index", index)
	s.respond(w, Redriven{MessageID: uuidText(moved.MessageID), To: keyText(moved.To), Sequence: moved.Sequence})
}

// messageIDOf returns the MessageId that clients currently see for a message, or zero if the ID cannot be read.
func messageIDOf(m cluster.PeekedMessage) sqs.MessageID {
	var content sqs.Content
	if m.Err == nil {
		content, _ = sqs.ParseContent(m.Content) // content is zero if parsing fails
	}
	return content.IDNow(m.Redriven)
}

// maxApproaches is the maximum number of attempts at a command that targets a single message. Each attempt advances
// past about a thousand earlier messages in the queue that have never been received.
const maxApproaches = 100

func isFarBehind(refusal error) bool {
	e, ok := errors.AsType[*sqs.Error](refusal)
	return ok && e.Reason == sqs.ReasonMessageFarBehind
}

// do proposes a command and returns its result. On failure, it writes the error response and returns false.
func (s *server) do(w http.ResponseWriter, r *http.Request, c raftfsm.Command, bodies ...[]byte) (result any, index uint64, ok bool) {
	outcome, err := s.Node.Do(r.Context(), c, bodies...)
	for tries := 1; err == nil && isFarBehind(outcome.Err) && tries < maxApproaches; tries++ {
		outcome, err = s.Node.Do(r.Context(), c, bodies...)
	}
	if err != nil {
		s.refuseCondition(w, err)
		return nil, 0, false
	}
	if outcome.Err != nil {
		s.respondWithError(w, outcome.Err)
		return nil, 0, false
	}
	return outcome.Result, outcome.Index, true
}
