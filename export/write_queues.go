package export

import (
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/google/uuid"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

var stateNames = map[sqs.MessageState]string{sqs.Visible: Visible, sqs.InFlight: InFlight, sqs.Delayed: Delayed}

func (w *writer) queues() {
	state := w.view.Queues()
	for _, census := range state.Census(w.now) {
		key := census.Queue
		damaged := func(what string) { w.put(&Gap{Type: TypeDamaged, Account: key.Account, Queue: key.Name, What: what}) }
		description, _ := state.Describe(key, w.now)
		w.put(newQueue(description))
		if census.Damaged {
			damaged("a command failed halfway, so messages may be missing")
		}
		if census.ParkedGroups > 0 {
			what := fmt.Sprintf("parked state of message groups, whose messages are exported: %d", census.ParkedGroups)
			w.put(&Gap{Type: TypeOmitted, Account: key.Account, Queue: key.Name, What: what})
		}
		for m := range state.PeekAll(key, w.now) {
			if w.err != nil {
				return
			}
			if content, err := w.content(m); err != nil {
				damaged(fmt.Sprintf("message with sequence number %d: %v", m.Sequence, err))
			} else {
				w.put(newMessage(key, m, &content))
			}
		}
	}
}

func (w *writer) content(m sqs.Peeked) (sqs.Content, error) {
	fetch, found := w.view.Body(m.Body, m.Copy)
	if !found {
		return sqs.Content{}, raftfsm.ErrNoBody
	}
	record, err := fetch()
	if err != nil {
		return sqs.Content{}, err
	}
	content, err := sqs.ParseContent(record)
	if err == nil && !utf8.Valid(content.Body) { // the JSON encoder would silently replace invalid bytes
		err = errors.New("the body is not UTF-8")
	}
	return content, err
}

func newQueue(d sqs.QueueDescription) *Queue {
	q := &Queue{Type: TypeQueue, Account: d.Queue.Account, Queue: d.Queue.Name, Attributes: map[string]string{}, Tags: map[string]string{}}
	for _, a := range d.Attributes {
		q.Attributes[string(a.Name)] = a.Value
	}
	for _, tag := range d.Tags {
		q.Tags[tag.Key] = tag.Value
	}
	return q
}

func newMessage(key sqs.QueueKey, p sqs.Peeked, c *sqs.Content) *Message {
	m := &Message{
		Type: TypeMessage, Account: key.Account, Queue: key.Name, MessageID: uuid.UUID(c.IDNow(p.Redriven)).String(),
		State: stateNames[p.State], SentMS: int64(p.SentAt), AvailableMS: int64(p.AvailableAt), ReceiveCount: p.ReceiveCount,
		MovedFrom: p.DeadLetterSource.Name, SenderID: c.SenderID, GroupID: p.GroupID, TraceHeader: c.TraceHeader,
		Attributes: make(map[string]Attribute, len(c.Attributes)), Body: string(c.Body),
	}
	if sqs.IsFIFO(key.Name) {
		m.DeduplicationID = c.DeduplicationID
		if id, moved := c.DeduplicationIDNow(p.DeadLetterSource, p.Redriven); moved {
			m.DeduplicationID = uuid.UUID(id).String()
		}
	}
	for _, a := range c.Attributes {
		if a.Binary {
			m.Attributes[a.Name] = Attribute{Type: a.DataType, Binary: a.Value}
		} else {
			m.Attributes[a.Name] = Attribute{Type: a.DataType, Value: string(a.Value)}
		}
	}
	return m
}
