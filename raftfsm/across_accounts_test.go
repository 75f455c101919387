package raftfsm

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const topicOwner, queueOwner = "000000000000", "222222222222"

// neighbors holds a topic, and a queue of the same name in another account.
type neighbors struct {
	*testMachine
	topic sns.TopicKey
	queue sqs.QueueKey
}

func newNeighbors(m *testMachine, name string) neighbors {
	n := neighbors{m, testTopic(name), sqs.QueueKey{Account: queueOwner, Name: name}}
	topic, queue := sns.CreateTopic{Topic: n.topic}, sqs.CreateQueue{Queue: n.queue}
	if sqs.IsFIFO(name) {
		topic.Attributes = []sns.Attribute{{Name: sns.ArchivePolicy, Value: `{"MessageRetentionPeriod":"1"}`}, {Name: sns.FifoTopic, Value: "true"}}
		queue.Attributes = []sqs.Attribute{{Name: sqs.FifoQueue, Value: "true"}}
	}
	m.must(topic)
	m.must(queue)
	return n
}

func (n neighbors) queueARN() string {
	return "arn:aws:sqs:us-east-1:" + queueOwner + ":" + n.queue.Name
}

func (n neighbors) letIn(topic string) {
	text := strings.Replace(sendPolicy("q", topic), testQueueARN("q"), n.queueARN(), 1)
	n.must(sqs.SetQueueAttributes{Queue: n.queue, Attributes: []sqs.Attribute{{Name: sqs.Policy, Value: text}}})
}

func (n neighbors) subscription(id int, owner string, attributes ...sns.Attribute) sns.Subscribe {
	return sns.Subscribe{
		Topic: n.topic, Subscription: subscriptionID(id), Protocol: sns.SQS, Endpoint: n.queueARN(),
		Attributes: attributes, Owner: owner, Token: sns.Token{byte(id)},
	}
}

func (n neighbors) wantPending(c sns.Subscribe, want bool) {
	n.t.Helper()
	if got := n.must(c).Result.(sns.SubscribeResult).Pending; got != want {
		n.t.Fatalf("subscribed by %s: got pending %v, want %v", c.Owner, got, want)
	}
}

// publishAndWant publishes, restores from a snapshot, and checks the Type of the single message that the queue has
// received since the last call. An empty kind means that no message is expected.
func (n neighbors) publishAndWant(kind string) (envelope map[string]string, body []byte) {
	n.t.Helper()
	message := sns.Message{TopicARN: topicARN(n.topic.Name), Text: []byte("m")}
	if sns.IsFIFO(n.topic.Name) {
		message.GroupID = subscriptionID(int(n.index)).String()
		message.DeduplicationID = message.GroupID
	}
	n.publish(message)
	n.restoreSelf()
	o := n.receive(n.queue)
	if len(o.Bodies) > 0 {
		body = bodyOf(n.t.(*testing.T), o)
		json.Unmarshal(body, &envelope)
	}
	if len(o.Bodies) != min(1, len(kind)) || envelope["Type"] != kind {
		n.t.Fatalf("got %d messages, %s, want %q", len(o.Bodies), body, kind)
	}
	return envelope, body
}

func deadLettersTo(arn string) sns.Attribute {
	return sns.Attribute{Name: sns.RedrivePolicy, Value: `{"deadLetterTargetArn":"` + arn + `"}`}
}

func (n neighbors) wantRefusal(c Command, reason sns.Reason) {
	n.t.Helper()
	if refusal, ok := errors.AsType[*sns.Error](n.do(c).Err); !ok || refusal.Reason != reason {
		n.t.Errorf("%T: got %v, want %s", c, refusal, reason)
	}
}

func TestQueueOfAnotherAccountNeedsAPolicy(t *testing.T) {
	n := newNeighbors(newTestMachine(t), "t")
	n.must(sqs.CreateQueue{Queue: testQueue("dead")})
	n.wantPending(n.subscription(1, queueOwner, deadLettersTo(testQueueARN("dead"))), false)
	n.publishAndWant("")
	n.letIn("t")
	n.publishAndWant("Notification")
	n.letIn("another")
	n.publishAndWant("")
	if got := len(n.contents("dead")); got != 2 {
		t.Errorf("got %d dead letters, want 2", got)
	}
}

func TestConfirmationInAQueue(t *testing.T) {
	for _, name := range []string{"t", "t.fifo"} {
		n := newNeighbors(newTestMachine(t), name)
		n.must(AddSigningKey{Key: testSigningKey(), First: true})
		n.must(SetSetting{Name: "sns-cert-url", Value: "https://sns.example.com"})
		n.now += 10
		n.wantPending(n.subscription(1, topicOwner), true)
		n.publishAndWant("")
		n.letIn(name)
		n.wantPending(n.subscription(2, topicOwner), true)
		for _, kind := range []string{"SubscriptionConfirmation", "UnsubscribeConfirmation"} {
			envelope, body := n.publishAndWant(kind)
			verify(t, n.testMachine, body, "1")
			n.must(sns.ConfirmSubscription{Topic: n.topic, Token: sns.ParseToken(envelope["Token"])})
			n.publishAndWant("Notification")
			n.must(sns.UnsubscribeByLink{Topic: n.topic, Subscription: subscriptionID(1), Token: sns.Token{9}})
		}
	}
}

func TestSubscriberDoesNotGetTheToken(t *testing.T) {
	n := newNeighbors(newTestMachine(t), "t")
	n.must(sqs.CreateQueue{Queue: testQueue("dead")})
	n.wantPending(n.subscription(1, topicOwner, deadLettersTo(testQueueARN("dead"))), true)
	if got := n.contents("dead"); len(got) != 0 {
		t.Errorf("got the dead letter %s", got[0].Body)
	}
}

func TestOwnerOfAQueueReplacesWhatIsPending(t *testing.T) {
	n := newNeighbors(newTestMachine(t), "t")
	n.letIn("t")
	n.wantPending(n.subscription(1, topicOwner, sns.Attribute{Name: sns.RawMessageDelivery, Value: "true"}), true)
	n.publishAndWant("SubscriptionConfirmation")
	n.wantPending(n.subscription(2, queueOwner), false)
	n.publishAndWant("Notification")
	n.wantRefusal(sns.ConfirmSubscription{Topic: n.topic, Token: sns.Token{1}}, sns.ReasonBadParameter)
}

func TestNoReplayBeforeConsent(t *testing.T) {
	n := newNeighbors(newTestMachine(t), "t.fifo")
	replay := sns.Attribute{Name: sns.ReplayPolicy, Value: `{"PointType":"Timestamp","StartingPoint":"2020-01-01T00:00:00Z"}`}
	n.wantRefusal(n.subscription(1, topicOwner, replay), sns.ReasonReplayPending)
	n.wantPending(n.subscription(1, topicOwner), true)
	n.wantRefusal(sns.SetSubscriptionAttributes{Topic: n.topic, Subscription: subscriptionID(1), Attribute: replay}, sns.ReasonReplayPending)
}

func TestNoRedriveOutOfAStrangersQueue(t *testing.T) {
	n := newNeighbors(newTestMachine(t), "t")
	n.letIn("t")
	n.subscribe(1, "t", "own", deadLettersTo(n.queueARN()))
	n.wantRefusal(sns.StartRedrive{Subscription: sns.SubscriptionKey{Topic: n.topic, ID: subscriptionID(1)}}, sns.ReasonNoDeadLetterQueue)
	n.must(n.subscription(2, queueOwner, deadLettersTo(n.queueARN())))
	n.must(sns.StartRedrive{Subscription: sns.SubscriptionKey{Topic: n.topic, ID: subscriptionID(2)}})
}

func TestNothingCrossesAccountsInVersion2(t *testing.T) {
	m := &testMachine{t: t, bodies: newMemoryBodies(), now: testStart}
	m.Machine = New(m.bodies, nil).WithoutRecovery()
	settings := formedSettings()
	settings.Version = 2
	m.must(Form{ClusterID: "c-1", Settings: settings})
	n := newNeighbors(m, "t")
	n.letIn("t")
	n.wantPending(n.subscription(1, topicOwner), false)
	n.publishAndWant("")
	n.must(SetVersion{Version: 3})
	n.publishAndWant("Notification")
}
