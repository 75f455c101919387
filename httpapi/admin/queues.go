package admin

import (
	"net/http"

	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// Queue is an element of the response to GET /queues. Counters are totals since the queue was created.
type Queue struct {
	Account       string `json:"account"`
	Name          string `json:"name"`
	Incarnation   uint64 `json:"incarnation"`
	Visible       int    `json:"visible"`
	InFlight      int    `json:"in_flight"`
	Delayed       int    `json:"delayed"`
	OldestMS      int64  `json:"oldest_ms"` // age of the oldest message as CloudWatch defines it; 0 if there is none
	Sent          uint64 `json:"sent"`
	SentBytes     uint64 `json:"sent_bytes"`
	Received      uint64 `json:"received"`
	Deleted       uint64 `json:"deleted"`
	EmptyReceives uint64 `json:"empty_receives"`    // counted on this node only, since it started
	Moved         uint64 `json:"moved"`             // messages moved to the dead-letter queue
	Stranded      uint64 `json:"stranded"`          // redeliveries because the dead-letter queue does not exist
	Lost          uint64 `json:"lost"`              // messages whose content is damaged on every node
	Expired       uint64 `json:"expired,omitempty"` // messages deleted when their retention period ended
	Purged        uint64 `json:"purged,omitempty"`  // messages deleted by purges
	Damaged       bool   `json:"damaged"`
	// DeadLetterQueue is the queue named in the RedrivePolicy, as ACCOUNT/NAME, or empty if there is no policy.
	// Dangling is true if that queue does not exist.
	DeadLetterQueue string `json:"dead_letter_queue"`
	Dangling        bool   `json:"dangling"`
	QueueFigures
	PauseState
	ParkedGroups   int `json:"parked_groups"`
	ParkedMessages int `json:"parked_messages"` // also counted in Delayed or InFlight
}

// MaxAgeMS is like OldestMS, but includes the poison messages that CloudWatch leaves out.
func (q Queue) MaxAgeMS() int64 { return max(q.OldestMS, q.PoisonOldestMS) }

// QueueDetails is the response to GET /queues/{account}/{name}.
type QueueDetails struct {
	Queue
	Attributes map[string]string `json:"attributes"` // the settable attributes that have a value
	Tags       map[string]string `json:"tags"`
	CreatedMS  int64             `json:"created_ms"` // Unix time, like ModifiedMS and PurgedMS
	ModifiedMS int64             `json:"modified_ms"`
	PurgedMS   int64             `json:"purged_ms"` // 0 if never purged
	Sources    []string          `json:"sources"`   // ACCOUNT/NAME of the queues that name this one in their RedrivePolicy
	Locked     []LockedGroup     `json:"locked"`    // the ten longest-locked message groups
	Noisy      []NoisyGroup      `json:"noisy"`     // the ten noisy groups with the most messages

	LastSequence uint64 `json:"last_sequence"`         // sequence number of the newest message
	ConsoleURL   string `json:"console_url,omitempty"` // the queue's console page; requires the console-url setting

	Quotas QueueQuotas `json:"quotas,omitzero"`
}

// getQueues responds with the queues that listFilter selects. With ?limit=, it responds with one page of them.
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

// pathKey returns the key of the queue named in the request path.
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

// getQueueTasks is like getRedrive, but reads this node's local state, so it is cheap enough to poll.
func (s *server) getQueueTasks(w http.ResponseWriter, r *http.Request) {
	d, ok := s.Node.Queue(pathKey(r))
	if !ok {
		s.refuse(w, http.StatusNotFound, noSuchQueue)
		return
	}
	s.respond(w, each(d.Tasks, newMoveTask))
}

// deleteMessages purges a queue by proposing an ordinary PurgeQueue command.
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

// keyText formats a queue key as ACCOUNT/NAME. It returns "" for the zero key.
func keyText(k sqs.QueueKey) string {
	if k == (sqs.QueueKey{}) {
		return ""
	}
	return k.Account + "/" + k.Name
}

// deleteQueue deletes a queue by proposing an ordinary DeleteQueue command.
func (s *server) deleteQueue(w http.ResponseWriter, r *http.Request) {
	key := pathKey(r)
	if _, index, ok := s.doOnce(w, r, sqs.DeleteQueue{Queue: key}); ok {
		s.Logger.Info("queue deleted", "account", key.Account, "queue", key.Name, "index", index)
		s.respond(w, map[string]uint64{"index": index})
	}
}
