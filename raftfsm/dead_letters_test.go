package raftfsm

import (
	"testing"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func (m *testMachine) createFIFOQueue(name string) {
	m.t.Helper()
	m.must(sqs.CreateQueue{Queue: testQueue(name), Attributes: []sqs.Attribute{{Name: sqs.FifoQueue, Value: "true"}}})
}

func (m *testMachine) createFIFOTopic(name string) {
	m.t.Helper()
	m.must(sns.CreateTopic{Topic: testTopic(name), Attributes: []sns.Attribute{{Name: sns.FifoTopic, Value: "true"}}})
}

// subscribeMissing subscribes a queue that does not exist.
func (m *testMachine) subscribeMissing(n int, topic, queue string, attributes ...sns.Attribute) {
	m.t.Helper()
	m.must(sns.Subscribe{
		Topic: testTopic(topic), Subscription: subscriptionID(n), Protocol: sns.SQS, Endpoint: testQueueARN(queue),
		Attributes: attributes, Principal: "arn:aws:iam::000000000000:root", Owner: "000000000000",
	})
}

func (m *testMachine) publishFIFO(topic, deduplicationID string) {
	m.t.Helper()
	m.publish(sns.Message{TopicARN: topicARN(topic), Text: []byte("x"), GroupID: "g", DeduplicationID: deduplicationID})
}

func (m *testMachine) redrive(topic string, n int) {
	m.t.Helper()
	m.must(sns.StartRedrive{Subscription: sns.SubscriptionKey{Topic: testTopic(topic), ID: subscriptionID(n)}})
	m.do(Tick{})
}

func (m *testMachine) wantVisible(queue string, want int) {
	m.t.Helper()
	if d, _ := m.state.queues.Describe(testQueue(queue), m.now); d.Visible != want {
		m.t.Errorf("%s: got %d messages, want %d", queue, d.Visible, want)
	}
}

func TestSharedFIFODeadLetterQueueKeepsEveryDeadLetter(t *testing.T) {
	m := newTestMachine(t)
	m.createFIFOQueue("dead.fifo")
	m.createFIFOTopic("t.fifo")
	m.subscribeMissing(1, "t.fifo", "a.fifo", redrivePolicy("dead.fifo"))
	m.subscribeMissing(2, "t.fifo", "b.fifo", redrivePolicy("dead.fifo"))
	m.publishFIFO("t.fifo", "d")
	m.wantVisible("dead.fifo", 2)

	for i, queue := range []string{"a.fifo", "b.fifo"} {
		m.createFIFOQueue(queue)
		m.redrive("t.fifo", i+1)
		if got := m.contents(queue); len(got) != 1 || got[0].GroupID != "g" || got[0].DeduplicationID != "d" {
			t.Errorf("%s: got %+v, want the message with its group and deduplication ID", queue, got)
		}
	}
	m.wantVisible("dead.fifo", 0)
}

// The queue is the dead-letter queue of one topic and a subscriber of another.
func TestDeadLettersStayOutOfTheDeduplicationWindow(t *testing.T) {
	for _, order := range [][]string{{"failing.fifo", "working.fifo"}, {"working.fifo", "failing.fifo"}} {
		m := newTestMachine(t)
		m.createFIFOTopic("failing.fifo")
		m.createFIFOTopic("working.fifo")
		m.subscribeMissing(1, "failing.fifo", "missing.fifo", redrivePolicy("q.fifo"))
		m.subscribe(2, "working.fifo", "q.fifo")
		for _, topic := range order {
			m.publishFIFO(topic, "d")
		}
		m.wantVisible("q.fifo", 2)
	}
}

func TestCopyThatItsQueueDeduplicatesIsNotCountedAsDelivered(t *testing.T) {
	m := newTestMachine(t)
	m.createFIFOQueue("dead.fifo")
	for i, topic := range []string{"a.fifo", "b.fifo"} {
		m.createFIFOTopic(topic)
		m.subscribe(i+1, topic, "q.fifo", redrivePolicy("dead.fifo"))
		m.publishFIFO(topic, "d")
	}
	m.wantVisible("q.fifo", 1)
	m.wantVisible("dead.fifo", 0)
	if c := m.state.topics.Census(); c[0].Delivered != 1 || c[1].Delivered != 0 || c[1].Failed != 0 {
		t.Errorf("got %+v, want one delivery and no failure", c)
	}
}

func TestRedriveKeepsDeadLettersWhenTheTargetQueuePanics(t *testing.T) {
	m := newTestMachine(t)
	m.letPanic = false
	m.must(sqs.CreateQueue{Queue: testQueue("dead")})
	m.must(sns.CreateTopic{Topic: testTopic("t")})
	m.subscribeMissing(1, "t", "q", redrivePolicy("dead"))
	for range 3 {
		m.publish(sns.Message{TopicARN: topicARN("t"), Text: []byte("x")})
	}
	m.must(sqs.CreateQueue{Queue: testQueue("q")})
	m.must(testSend(testQueue("q"), 1))
	m.spoilField(testQueue("q"), "lists")
	m.redrive("t", 1)
	if !m.state.queues.Damaged(testQueue("q")) {
		t.Fatal("the send did not panic")
	}
	m.wantVisible("dead", 3)
}
