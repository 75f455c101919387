package checker_test

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// The settings of the model's topics.
const (
	modelRetries     = 4
	modelRetryDelay  = time.Second
	modelTopicWindow = 3 * time.Second
)

// modelTopic is a naive reference implementation of a topic. It shares no code with the broker or the checker.
type modelTopic struct {
	*topicWorld
	name        string
	fifo, posts bool
	subscribers []*modelSubscriber
	accepted    []acceptedPublish
}

type acceptedPublish struct {
	at time.Duration
	history.Delivery
}

type modelSubscriber struct {
	name, arn string // arn is empty while unsubscribed
	filter    history.Filter
	queue     []history.Delivery
}

func (s *modelSubscriber) wants(level int) bool {
	return s.arn != "" && level >= s.filter.From && level < s.filter.To
}

func (t *modelTopic) publish(o *history.Operation) {
	m := history.Delivery{PublishID: t.newID(), Body: o.Body, DedupID: o.DedupID}
	fresh := !t.fifo || t.deduplicate(&m)
	o.MessageID, o.Sequence = m.PublishID, m.Sequence
	if !fresh && !t.errs("duplicate is delivered") {
		return
	}
	for _, s := range t.subscribers {
		switch {
		case !s.wants(o.Level) && !t.errs("filter is ignored"), t.errs("subscriber is skipped"):
		case o.Outcome == history.Info && t.errs("unanswered publish goes to some"):
		case t.posts:
			(&modelJob{topic: t, to: s, message: m, level: o.Level, term: t.term}).attemptIn(t.upTo(50))
		default:
			t.enqueue(s, m)
		}
	}
}

// deduplicate assigns m its sequence number and reports whether m is new.
func (t *modelTopic) deduplicate(m *history.Delivery) bool {
	for _, a := range t.accepted {
		known := a.DedupID == m.DedupID && (t.now <= a.at+modelTopicWindow || t.flaw == "window never ends")
		if known && !t.errs("deduplication id is forgotten") || t.now < a.at+time.Second && t.errs("deduplication ids collide") {
			m.PublishID, m.Sequence = a.PublishID, a.Sequence
			return false
		}
	}
	m.Sequence = history.Sequence(fmt.Sprint(len(t.accepted) + 1))
	t.accepted = append(t.accepted, acceptedPublish{t.now, *m})
	return true
}

func (t *modelTopic) enqueue(s *modelSubscriber, m history.Delivery) {
	m.MessageID = t.newID()
	s.queue = append(s.queue, m)
	switch {
	case t.errs("copy is made twice"):
		t.enqueue(s, m)
	case t.errs("copy is invented"):
		s.queue = append(s.queue, history.Delivery{MessageID: t.newID(), Body: "invented"})
	case t.errs("copy overtakes"):
		slices.Reverse(s.queue)
	case t.errs("copy is numbered anew"):
		s.queue[len(s.queue)-1].Sequence += "0"
	}
}

// configure carries out a Subscribe, SetFilter or Unsubscribe.
func (t *modelTopic) configure(s *modelSubscriber, o *history.Operation) {
	switch {
	case o.Kind == history.Subscribe && s.arn == "":
		s.arn, s.filter = t.newID(), o.Filter
	case o.Kind == history.Subscribe && s.filter != o.Filter, o.Kind == history.SetFilter && s.arn != o.Handle:
		o.Outcome = history.Fail
	case o.Kind == history.SetFilter:
		s.filter = o.Filter
	case o.Kind == history.Unsubscribe && s.arn == o.Handle && t.flaw != "unsubscribe does nothing":
		s.arn = ""
	}
	o.Value = s.arn
}

// modelJob is a pending delivery to an HTTP endpoint.
type modelJob struct {
	topic    *modelTopic
	to       *modelSubscriber
	message  history.Delivery
	level    int
	failures int
	term     uint64 // Raft term of the last attempt
}

func (j *modelJob) attemptIn(d time.Duration) { j.topic.after(d, j.attempt) }

func (j *modelJob) attempt() {
	t := j.topic
	failover := j.term != t.term
	if failover && t.flaw == "failover forgets jobs" || !j.to.wants(j.level) && t.flaw == "filter is applied at delivery" {
		return
	}
	if failover && t.flaw == "failover restarts schedules" {
		j.failures = 0
	}
	j.term = t.term
	status := []int{200, 404, 0, 0, 429, 429, 500, 500, 503, 503}[t.random.IntN(10)]
	if status != 0 || t.random.IntN(2) == 0 { // otherwise the request never reaches the endpoint
		t.note(history.Operation{
			Kind: history.Post, Topic: t.name, Subscription: j.to.name, Body: j.message.Body, MessageID: j.message.PublishID,
			Outcome: history.OK, Return: t.now, Status: status,
		})
	}
	t.after(t.upTo(300), func() { j.report(status) })
}

func (j *modelJob) report(status int) {
	switch t := j.topic; {
	case j.term != t.term: // the leader changed before the result was reported
		j.attempt()
	case status == http.StatusOK:
	case status == http.StatusNotFound && t.flaw != "refusal is retried", j.failures == modelRetries, t.errs("job is given up early"):
		t.enqueue(j.to, j.message)
	case t.errs("retry is early"):
		j.failures++
		j.attemptIn(modelRetryDelay / 2)
	default:
		j.failures++
		j.attemptIn(modelRetryDelay + t.upTo(200))
	}
}

// modelEntry is a topic in the registry.
type modelEntry struct {
	displayName   string
	subscriptions []string
}

func (w *topicWorld) manage(o *history.Operation) {
	e := w.registry[o.Topic]
	switch {
	case o.Kind == history.CreateTopic && e == nil:
		w.registry[o.Topic] = &modelEntry{}
	case o.Kind == history.DeleteTopic:
		delete(w.registry, o.Topic)
	case o.Kind == history.ListTopics:
		if e != nil || w.flaw == "deleted topic is listed" {
			o.Names = []string{o.Topic}
		}
	case e == nil, w.errs("topic is not found"):
		o.Outcome, o.Error = history.Fail, "NotFound"
	default:
		w.manageEntry(e, o)
	}
}

func (w *topicWorld) manageEntry(e *modelEntry, o *history.Operation) {
	switch o.Kind {
	case history.SetTopic:
		if w.flaw != "attribute is stale" {
			e.displayName = o.Body
		}
	case history.GetTopic:
		o.Value = e.displayName
	case history.Subscribe:
		if len(e.subscriptions) == 0 || w.flaw == "subscription is made twice" {
			e.subscriptions = []string{w.newID()}
		}
		o.Value = e.subscriptions[0]
	case history.Unsubscribe:
		if slices.Contains(e.subscriptions, o.Handle) {
			e.subscriptions = nil
		}
	case history.ListSubscriptions:
		o.Names = e.subscriptions
	}
}
