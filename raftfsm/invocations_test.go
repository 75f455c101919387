package raftfsm

import (
	"testing"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// endInvocation ends the first delivery of a subscription, and sends text to a queue.
func (m *testMachine) endInvocation(key sns.SubscriptionKey, event sns.MessageID, queue, text string) {
	m.t.Helper()
	b, err := AppendCommand(nil, sns.EndInvocation{
		Report: sns.Report{Subscription: key, Job: 1, Verdict: sns.HandlerError}, Event: event,
		Sender:   sns.FailureSender{FunctionARN: "arn:aws:lambda:us-east-1:000000000000:function:f"},
		Messages: []sns.FailureMessage{{Destination: testQueueARN(queue)}},
	}, [][]byte{sns.AppendMessage(nil, &sns.Message{Text: []byte(text)})})
	if err != nil {
		m.t.Fatal(err)
	}
	m.index++
	entry := &raft.Log{Index: m.index, Type: raft.LogCommand, Data: AppendOperation(AppendEntryHeader(nil, StateVersion, m.now), Origin{}, b)}
	m.log = append(m.log, entry)
	if err := m.Apply(entry).(*Applied).Outcomes[0].Err; err != nil {
		m.t.Fatal(err)
	}
}

func TestRepeatedEndOfAnInvocationSendsOneTraceableMessage(t *testing.T) {
	m := newTestMachine(t)
	key := m.subscribeEndpoint(1, sns.Lambda)
	m.must(sqs.CreateQueue{Queue: testQueue("records")})
	id := m.publish(sns.Message{TopicARN: topicARN("hooks"), Text: []byte("m")}).MessageID
	for range 2 {
		m.endInvocation(key, id, "records", "\"\uffff\"")
	}
	wantTrace(t, sqs.MessageID(id), sourcesOf(t, m, 1, nil), "published hooks, sent records, copy records")
	content, err := sqs.ParseContent([]byte(fetched(t, m.receive(testQueue("records")))[0]))
	if err != nil || string(content.Body) != `"\uffff"` || content.SenderID != functionSenderID {
		t.Errorf("got %s from %s, %v; want the character escaped, from Lambda", content.Body, content.SenderID, err)
	}
}

func TestSnapshotKeepsHandlerErrors(t *testing.T) {
	m := newTestMachine(t)
	key := m.subscribeEndpoint(1, sns.Lambda)
	m.must(sqs.DeleteQueue{Queue: testQueue("failed")})
	m.publishTexts("hooks", 2)
	m.endInvocation(key, sns.MessageID{}, "absent", "m")
	m.attemptAll(sns.HandlerError)

	restored := New(m.bodies, nil)
	if err := restore(restored, snapshotOf(t, m.Machine)); err != nil {
		t.Fatal(err)
	}
	restored.View(func(v View) {
		if job, drops := v.Topics().Outbox(key).Call(2).Job, v.DropTotals(); job.HandlerErrors != 1 || drops != (loss.Totals{loss.HandlerFailed: 1}) {
			t.Errorf("got %+v and the drops %v, want one handler error and one loss", job, drops)
		}
	})
}
