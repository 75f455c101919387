package raftfsm

import (
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// copiesLog publishes one message to two queues. Both copies move to one dead-letter queue, behind a message sent there
// directly, and the first copy is redriven and received. copiesLog calls published right after the publish, and returns
// the publish's message ID and the redriven copy.
func copiesLog(m *testMachine, published func()) (sqs.MessageID, sqs.Received) {
	dead, queues := testQueue("failed"), []string{"left", "right"}
	policy := sqs.Attribute{Name: sqs.RedrivePolicyAttribute, Value: "{}", Redrive: &sqs.RedrivePolicy{Target: dead, MaxReceiveCount: 1}}
	m.must(sqs.CreateQueue{Queue: dead})
	m.sendAs(dead, 1)
	m.must(sns.CreateTopic{Topic: testTopic("traced")})
	for i, name := range queues {
		m.subscribe(700+i, "traced", name)
		m.must(sqs.SetQueueAttributes{Queue: testQueue(name), Attributes: []sqs.Attribute{policy}})
	}
	id := m.publish(sns.Message{TopicARN: topicARN("traced"), Text: []byte("x")}).MessageID
	published()
	for _, name := range queues {
		m.receive(testQueue(name))
		m.now = m.now.Add(time.Minute)
		m.receive(testQueue(name))
	}
	m.must(sqs.StartCarefulMoveTask{Move: sqs.StartMessageMoveTask{Source: dead, Task: sqs.TaskID{7}, Limit: 1}, StopOnReturn: 1})
	m.must(Tick{})
	return sqs.MessageID(id), m.receive(testQueue("left")).Result.(sqs.ReceiveMessageResult).Messages[0]
}

// wantTrace traces a message and compares its steps and current queue with want.
func wantTrace(t *testing.T, id sqs.MessageID, sources TraceSources, want string) Trace {
	t.Helper()
	trace, err := TraceMessage(t.Context(), id, sources)
	var parts []string
	for _, s := range trace.Steps {
		parts = append(parts, string(s.Kind)+" "+s.Queue.Name+s.Topic.Name)
	}
	if trace.Found {
		parts = append(parts, "now "+trace.Queue.Name)
	}
	for _, c := range trace.Copies {
		parts = append(parts, "copy "+c.Queue.Name)
	}
	if got := strings.Join(parts, ", "); err != nil || got != want {
		t.Fatalf("got (%v)\n%s\nwant\n%s", err, got, want)
	}
	return trace
}

func TestTraceOfCopies(t *testing.T) {
	m := newTestMachine(t)
	var early []byte
	var index uint64
	publish, back := copiesLog(m, func() { early, index = snapshotOf(t, m.Machine), m.index })
	const (
		one = "received left, moved left, moved failed, received left, now left"
		all = "received left, moved left, received right, moved right, moved failed, received left, copy failed, copy left"
	)
	for _, test := range []struct {
		name     string
		sources  TraceSources
		one, all string
	}{
		{"whole log", sourcesOf(t, m, 1, nil), "sent left, " + one, "published traced, sent left, sent right, " + all},
		{"published before the snapshot", sourcesOf(t, m, 2, early), one, "published traced, " + all},
		{"published before the log", sourcesOf(t, m, index+1, early), one, all},
		{"state alone", sourcesOf(t, m, m.index+1, snapshotOf(t, m.Machine)), "now left", "copy failed, copy left"},
	} {
		t.Run(test.name, func(t *testing.T) {
			wantTrace(t, back.Redriven, test.sources, test.one)
			wantTrace(t, back.Copy.MessageID(back.Body), test.sources, test.one)
			wantTrace(t, publish, test.sources, test.all)
		})
	}

	// The redrive restarted the retention period of the redriven copy.
	m.now = testStart.Add(96 * time.Hour)
	m.must(Tick{})
	wantTrace(t, publish, sourcesOf(t, m, index+1, early), strings.Replace(all, "copy failed", "expired failed", 1))
}

func TestTraceOfPublishWithoutCopies(t *testing.T) {
	m := newTestMachine(t)
	m.must(sns.CreateTopic{Topic: testTopic("lonely")})
	id := m.publish(sns.Message{TopicARN: topicARN("lonely"), Text: []byte("x")}).MessageID
	wantTrace(t, sqs.MessageID(id), sourcesOf(t, m, 1, nil), "published lonely")
}

func TestTraceOfDeduplicatedCopy(t *testing.T) {
	m := newTestMachine(t)
	var id sns.MessageID
	for i, topic := range []string{"a.fifo", "b.fifo"} {
		m.must(sns.CreateTopic{Topic: testTopic(topic), Attributes: []sns.Attribute{{Name: sns.FifoTopic, Value: "true"}}})
		m.subscribe(i+1, topic, "q.fifo")
		id = m.publish(sns.Message{TopicARN: topicARN(topic), Text: []byte("x"), GroupID: "g", DeduplicationID: "d"}).MessageID
	}
	wantTrace(t, sqs.MessageID(id), sourcesOf(t, m, 1, nil), "published b.fifo, duplicate q.fifo")
}

func TestTraceOfExpiry(t *testing.T) {
	m, q := newTestMachine(t), testQueue("q")
	m.must(sqs.CreateQueue{Queue: q})
	for id := range byte(3) {
		m.sendAs(q, id+1)
		m.now++
	}
	snapshot, index := snapshotOf(t, m.Machine), m.index
	for range 2 {
		m.now, _ = m.NextTick()
		m.must(Tick{})
	}
	expiry := wantTrace(t, sqs.MessageID{2}, sourcesOf(t, m, 1, nil), "sent q, expired q").Steps[1]
	if want := testStart.Add(96*time.Hour) + 1; expiry.At != want || expiry.Removal.Count != 1 {
		t.Errorf("got %+v, want one message at %d", expiry, want)
	}
	wantTrace(t, sqs.MessageID{2}, sourcesOf(t, m, index+1, snapshot), "expired q")
	wantTrace(t, sqs.MessageID{3}, sourcesOf(t, m, 1, nil), "sent q, now q")
	m.must(sqs.DeleteQueue{Queue: q})
	wantTrace(t, sqs.MessageID{2}, sourcesOf(t, m, 1, nil), "sent q, expired q")
	wantTrace(t, sqs.MessageID{3}, sourcesOf(t, m, 1, nil), "sent q, queue-deleted q")
}

func TestRemovalsOfOneBatchAreNotMerged(t *testing.T) {
	m := NewShadow()
	e := sqs.Event{Kind: sqs.MessagesRemoved, Queue: testQueue("q"), Removal: &sqs.Removal{Cause: sqs.ByRetention, Count: 1}}
	events := []sqs.Event{e, e}
	if m.addEvents(1, events); !slices.Equal(m.events, events) {
		t.Errorf("got %v, want both", m.events)
	}
}

func TestTraceWhileSnapshotIsTaken(t *testing.T) {
	m := newTestMachine(t)
	var newest []byte
	_, back := copiesLog(m, func() { newest = snapshotOf(t, m.Machine) })
	sources := sourcesOf(t, m, 2, nil)
	sources.Replay = func(first uint64) (*Machine, error) {
		snapshot := newest
		newest = snapshotOf(t, m.Machine)
		return sourcesOf(t, m, first, snapshot).Replay(first)
	}
	wantTrace(t, back.Redriven, sources, "now left")
}
