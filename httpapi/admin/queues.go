package admin

import (
	"net/http"

	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// Queue is an element of GET /queues. Counters run since the queue was made.
type Queue struct {
	Account       string `json:"account"`
	Name          string `json:"name"`
	Incarnation   uint64 `json:"incarnation"`
	Visible       int    `json:"visible"`
	InFlight      int    `json:"in_flight"`
	Delayed       int    `json:"delayed"`
	OldestMS      int64  `json:"oldest_ms"` // age of the oldest message, as CloudWatch has it; 0 without one
	Sent          uint64 `json:"sent"`
	SentBytes     uint64 `json:"sent_bytes"`
	Received      uint64 `json:"received"`
	Deleted       uint64 `json:"deleted"`
	EmptyReceives uint64 `json:"empty_receives"`    // of this node, since it began
	Moved         uint64 `json:"moved"`             // from here to the dead-letter queue
	Stranded      uint64 `json:"stranded"`          // deliveries for want of a dead-letter queue
	Lost          uint64 `json:"lost"`              // messages whose content is damaged on every node
	Expired       uint64 `json:"expired,omitempty"` // messages that retention took
	Purged        uint64 `json:"purged,omitempty"`  // messages that purges took
	Damaged       bool   `json:"damaged"`
	// DeadLetterQueue is ACCOUNT/NAME of the queue that the RedrivePolicy names;
	// empty without one. Dangling says that it does not exist.
	DeadLetterQueue string `json:"dead_letter_queue"`
	Dangling        bool   `json:"dangling"`
	QueueFigures
	PauseState
	ParkedGroups   int `json:"parked_groups"`
	ParkedMessages int `json:"parked_messages"` // also counted in Delayed or InFlight
}

// MaxAgeMS is like OldestMS, but includes the poison messages that CloudWatch leaves out.
func (q Queue) MaxAgeMS() int64 { return max(q.OldestMS, q.PoisonOldestMS) }

// QueueDetails is the answer of GET /queues/{account}/{name}.
type QueueDetails struct {
	Queue
	Attributes map[string]string `json:"attributes"` // the settable ones that have a value
	Tags       map[string]string `json:"tags"`
	CreatedMS  int64             `json:"created_ms"` // since the Unix epoch, as are all below
	ModifiedMS int64             `json:"modified_ms"`
	PurgedMS   int64             `json:"purged_ms"` // 0: never
	Sources    []string          `json:"sources"`   // ACCOUNT/NAME of the queues that name this one in their RedrivePolicy
	Locked     []LockedGroup     `json:"locked"`    // the ten that are locked longest
	Noisy      []NoisyGroup      `json:"noisy"`     // the ten with the most messages

	LastSequence uint64 `json:"last_sequence"`         // of the message that came last
	ConsoleURL   string `json:"console_url,omitempty"` // its page; only with the setting

	Quotas QueueQuotas `json:"quotas,omitzero"`
}

// getQueues answers with the queues of listFilter; with ?limit=, with a page.
func (s *server) getQueues(w http.ResponseWriter, r *http.Request) {
	if r.FormValue("limit") != "" {
		s.getQueuePage(w, r)
		return
	}
	metrics, listed := s.Node.Metrics(), s.listFilter(r, trouble.QueueSubject)
	queues := []Queue{}
	for _, q := range readQueues(s.Node, &metrics) {
		if listed(q.Queue.Account, q.Queue.Name) {
			queues = append(queues, newQueue(q))
		}
	}
	s.respond(w, queues)
}

// pathKey is the queue that the path names.
func pathKey(r *http.Request) sqs.QueueKey {
	return sqs.QueueKey{Account: r.PathValue("account"), Name: r.PathValue("name")}
}

const noSuchQueue = "there is no such queue"

func (s *server) getQueue(w http.ResponseWriter, r *http.Request) {
	d, ok := s.Node.Queue(pathKey(r))
	if !ok {
		s.refuse(w, http.StatusNotFound, noSuchQueue)
		return
	}
	metrics, now := s.Node.Metrics(), s.Node.Now()
	details := QueueDetails{
		Queue:      newQueue(newReading(d.QueueCensus, &metrics, now)),
		Attributes: map[string]string{},
		Tags:       map[string]string{},
		CreatedMS:  int64(d.CreatedAt),
		ModifiedMS: int64(d.ModifiedAt),
		PurgedMS:   int64(d.PurgedAt),
		Sources:    each(d.Sources, keyText),
		Locked:     newLockedGroups(d.Locked, now),
		Noisy:      each(d.Noisy, newNoisyGroup),

		LastSequence: d.LastSequence,
		ConsoleURL:   ConsoleURL(s.Node.Settings(), "queues", d.Queue.Account, d.Queue.Name),
		Quotas:       s.queueQuotas(r, d.Queue.Account),
	}
	for _, a := range d.Attributes {
		details.Attributes[string(a.Name)] = a.Value
	}
	for _, t := range d.Tags {
		details.Tags[t.Key] = t.Value
	}
	s.respond(w, details)
}

// getQueueTasks answers as getRedrive does, but from this node's state, so it may be polled.
func (s *server) getQueueTasks(w http.ResponseWriter, r *http.Request) {
	d, ok := s.Node.Queue(pathKey(r))
	if !ok {
		s.refuse(w, http.StatusNotFound, noSuchQueue)
		return
	}
	s.respond(w, each(d.Tasks, newMoveTask))
}

// deleteMessages is PurgeQueue, in the log as any other.
func (s *server) deleteMessages(w http.ResponseWriter, r *http.Request) {
	key := pathKey(r)
	if _, index, ok := s.doOnce(w, r, sqs.PurgeQueue{Queue: key}); ok {
		s.Logger.Info("queue purged", "account", key.Account, "queue", key.Name, "index", index)
		s.respond(w, map[string]uint64{"index": index})
	}
}

func newQueue(q queueReading) Queue {
	return Queue{
		Account:         q.Queue.Account,
		Name:            q.Queue.Name,
		Incarnation:     q.Incarnation,
		Visible:         q.Visible,
		InFlight:        q.InFlight,
		Delayed:         q.Delayed,
		OldestMS:        q.age.Milliseconds(),
		Sent:            q.Sent,
		SentBytes:       q.SentBytes,
		Received:        q.Received,
		Deleted:         q.Deleted,
		EmptyReceives:   q.emptyReceives,
		Moved:           q.Moved,
		Stranded:        q.Stranded,
		Lost:            q.Lost,
		Expired:         q.Expired,
		Purged:          q.Purged,
		Damaged:         q.Damaged,
		DeadLetterQueue: keyText(q.DeadLetterTarget),
		Dangling:        q.Dangling,
		QueueFigures:    newQueueFigures(&q),
		PauseState:      newPauseState(q.PausedUntil),
		ParkedGroups:    q.ParkedGroups,
		ParkedMessages:  q.ParkedMessages,
	}
}

// keyText is ACCOUNT/NAME; empty for no queue.
func keyText(k sqs.QueueKey) string {
	if k == (sqs.QueueKey{}) {
		return ""
	}
	return k.Account + "/" + k.Name
}

// deleteQueue is DeleteQueue, in the log as any other.
func (s *server) deleteQueue(w http.ResponseWriter, r *http.Request) {
	key := pathKey(r)
	if _, index, ok := s.doOnce(w, r, sqs.DeleteQueue{Queue: key}); ok {
		s.Logger.Info("queue deleted", "account", key.Account, "queue", key.Name, "index", index)
		s.respond(w, map[string]uint64{"index": index})
	}
}
