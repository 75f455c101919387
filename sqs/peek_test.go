package sqs_test

import (
	"testing"
	"time"

	"holdfast.internal/sqs"
)

// Peek stops after examining 10,000 messages that do not match the state filter, and returns a cursor to resume from.
func TestPeekIsBounded(t *testing.T) {
	const messages = 12_000
	s := sqs.New()
	at := sqs.Moment{Now: scriptStart, NextBody: 1}
	s.Apply(at, sqs.CreateQueue{Queue: key("q")})
	for range messages / 10 {
		s.Apply(at, sqs.SendMessageBatch{Queue: key("q"), Entries: make([]sqs.SendEntry, 10)})
		at.NextBody += 10
	}
	for range messages / 10 {
		s.Apply(at, sqs.ReceiveMessage{Queue: key("q"), MaxMessages: 10, VisibilityTimeout: time.Minute})
	}
	page, _ := s.Peek(key("q"), at.Now, sqs.Visible, 0, 5)
	if len(page.Messages) != 0 || !page.More || page.Next != 10_000 {
		t.Errorf("got %d messages, next %d, more %t; want none, 10000, true", len(page.Messages), page.Next, page.More)
	}
	s.Apply(at, sqs.SendMessageBatch{Queue: key("q"), Entries: make([]sqs.SendEntry, 1)})
	page, _ = s.Peek(key("q"), at.Now, sqs.Visible, 0, 5)
	if len(page.Messages) != 0 || page.Next != 10_000 {
		t.Errorf("with a visible message at the end: got %+v, want none before the second page", page)
	}
	page, _ = s.Peek(key("q"), at.Now, sqs.Visible, page.Next, 5)
	if len(page.Messages) != 1 || page.More || page.Messages[0].Sequence != messages+1 {
		t.Errorf("second page: got %+v, want the message at the end", page)
	}
}

// If the scan limit ends a page early in one index, the page must omit later messages from the other indexes too.
func TestShortPagesRepeatNothing(t *testing.T) {
	const tired = 10_010 // more messages than one Peek examines
	l := letters{player: newPlayer(t), source: key("q")}
	l.do(sqs.CreateQueue{Queue: l.source})
	receive := sqs.ReceiveMessage{Queue: l.source, MaxMessages: 10, VisibilityTimeout: time.Second}
	l.put(l.source, "", tired)
	for range 3 {
		for range tired / receive.MaxMessages {
			l.do(receive)
		}
		l.at.Now = l.at.Now.Add(time.Minute)
	}
	l.put(l.source, "", 1)
	receive.MaxMessages = 1
	l.do(receive)

	var found []sqs.Peeked
	for page := (sqs.PeekResult{More: true}); page.More; {
		page, _ = l.state.Peek(l.source, l.at.Now, sqs.InFlight, page.Next, 10)
		found = append(found, page.Messages...)
	}
	if len(found) != 1 || found[0].Sequence != tired+1 {
		t.Errorf("got %d messages, want only number %d", len(found), tired+1)
	}
}
