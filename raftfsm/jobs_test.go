package raftfsm

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

var rawDelivery = sns.Attribute{Name: sns.RawMessageDelivery, Value: "true"}

func redrivePolicy(queue string) sns.Attribute {
	return sns.Attribute{Name: sns.RedrivePolicy, Value: `{"deadLetterTargetArn":"` + testQueueARN(queue) + `"}`}
}

// subscribeEndpoint creates a confirmed subscription to the topic "hooks", with the dead-letter queue "failed".
func (m *testMachine) subscribeEndpoint(n int, p sns.Protocol, attributes ...sns.Attribute) sns.SubscriptionKey {
	m.t.Helper()
	key := sns.SubscriptionKey{Topic: testTopic("hooks"), ID: subscriptionID(n)}
	m.must(sns.CreateTopic{Topic: key.Topic})
	m.must(sqs.CreateQueue{Queue: testQueue("failed")})
	m.must(sns.Subscribe{
		Topic: key.Topic, Subscription: key.ID, Protocol: p, Endpoint: fmt.Sprint(n), Token: sns.Token{byte(n)},
		Attributes: append(attributes, redrivePolicy("failed")),
	})
	if p != sns.Lambda {
		m.must(sns.ConfirmSubscription{Token: sns.Token{byte(n)}})
	}
	return key
}

func (m *testMachine) publishTexts(topic string, n int) {
	for i := range n {
		m.publish(sns.Message{TopicARN: topicARN(topic), Text: fmt.Append(nil, i)})
	}
}

// attemptAll reports one attempt with the given verdict for each pending delivery, and returns the payloads sent.
func (m *testMachine) attemptAll(verdict sns.Verdict) (sent [][]byte) {
	m.t.Helper()
	var c sns.ReportAttempts
	m.View(func(v View) {
		for _, j := range v.Topics().Jobs(m.now, sns.JobQuery{Limit: sns.MaxReports}, nil).Jobs {
			rendered, err := v.Render(new(v.Topics().Outbox(j.Subscription).Call(j.Number)))()
			if err != nil {
				m.t.Fatal(err)
			}
			sent = append(sent, rendered.Content)
			c.Reports = append(c.Reports, sns.Report{Subscription: j.Subscription, Job: j.Number, Attempt: j.Attempts, Verdict: verdict})
		}
	})
	m.must(c)
	return sent
}

// redriveFor advances time by d, applies the ticks that become due, and returns the redrive's progress.
func (m *testMachine) redriveFor(d time.Duration, key sns.SubscriptionKey) sns.RedriveProgress {
	end := m.now.Add(d)
	for at, ever := m.NextTick(); ever && at < end; at, ever = m.NextTick() {
		m.now = max(m.now, at)
		m.must(Tick{})
	}
	m.now = end
	deliveries, _ := m.state.topics.Deliveries(m.now, key)
	return deliveries.Redrive
}

// jobLog leaves pending deliveries in every phase, for TestReplayOldLogs.
func jobLog(m *testMachine) {
	policy := `{"healthyRetryPolicy":{"minDelayTarget":1,"maxDelayTarget":60,"numRetries":5,"backoffFunction":"geometric"}}`
	left, redriven := m.subscribeEndpoint(1, sns.Email), m.subscribeEndpoint(2, sns.HTTP, sns.Attribute{Name: sns.DeliveryPolicy, Value: policy})
	m.subscribeEndpoint(3, sns.Lambda)
	for range 8 {
		m.publishTexts("hooks", 1)
		m.attemptAll(sns.Retryable)
	}
	m.must(sns.UnsubscribeByLink{Topic: left.Topic, Subscription: left.ID, Token: sns.Token{9}})
	m.must(sns.StartRedrive{Subscription: redriven, Rate: 1})
	m.redriveFor(time.Second, redriven)
}

// The dead letter of a failed delivery is the posted payload, with its protocol's text and signature. The exceptions
// are Lambda events and payloads that are not valid SQS messages.
func TestDeadLettersOfJobs(t *testing.T) {
	m := newTestMachine(t)
	m.must(AddSigningKey{Key: testSigningKey()})
	m.must(SetSetting{Name: "public-url", Value: "https://sns.example.com"})
	m.now++
	m.subscribeEndpoint(1, sns.HTTP)
	m.subscribeEndpoint(2, sns.HTTP, rawDelivery)
	m.subscribeEndpoint(3, sns.HTTPS, rawDelivery)
	m.subscribeEndpoint(4, sns.Lambda)
	m.publish(sns.Message{TopicARN: topicARN("hooks"), Text: []byte("default"), Texts: []sns.ProtocolText{
		{Protocol: sns.HTTP, Text: []byte("http")}, {Protocol: sns.HTTPS, Text: []byte("\x01")}, {Protocol: sns.SQS, Text: []byte("sqs")},
	}})
	first := m.attemptAll(sns.Retryable)
	m.restoreSelf()
	m.must(SetSetting{Name: "public-url", Value: "https://other.example.com"})
	sent, dead := m.attemptAll(sns.Permanent), m.contents("failed")
	if !slices.EqualFunc(first, sent, bytes.Equal) || len(dead) != 4 || !json.Valid(sent[3]) {
		t.Fatalf("sent %q, then %q; got %d dead letters", first, sent, len(dead))
	}
	if !bytes.Equal(dead[0].Body, sent[0]) || string(dead[1].Body) != "http" {
		t.Errorf("got dead letters %s and %s, want %s", dead[0].Body, dead[1].Body, sent[:2])
	}
	for i, text := range map[int]string{0: "http", 2: `\u0001`, 3: "default"} {
		verify(t, m, dead[i].Body, "1")
		if !bytes.Contains(dead[i].Body, []byte(`"Message" : "`+text+`"`)) || len(dead[i].Attributes) > 0 {
			t.Errorf("got %s with %v, want an envelope of %s alone", dead[i].Body, dead[i].Attributes, text)
		}
	}
}

// A redrive keeps its rate across a snapshot and a pause. It redelivers each of the subscription's own dead letters
// once, except those that are in flight to a consumer.
func TestRedriveToEndpoint(t *testing.T) {
	m := newTestMachine(t)
	key := m.subscribeEndpoint(1, sns.HTTP, rawDelivery)
	m.subscribeEndpoint(2, sns.HTTP)
	for range 3 {
		m.publishTexts("hooks", 50)
		m.attemptAll(sns.Permanent)
	}
	held := uint64(len(m.receive(testQueue("failed")).Bodies))
	m.must(sns.StartRedrive{Subscription: key, Rate: 20})
	m.redriveFor(2*time.Second, key)
	m.must(sns.PauseSubscription{Subscription: key, Paused: true})
	m.restoreSelf()
	if got := m.redriveFor(time.Minute, key); got.Moved != 40 || !got.Running {
		t.Fatalf("after 2 s and a pause: got %+v, want 40 moved", got)
	}
	if sent := m.attemptAll(sns.Permanent); string(sent[0]) != fmt.Sprint(held) {
		t.Errorf("sent %s, want it to begin with %d", sent, held)
	}
	m.must(sns.PauseSubscription{Subscription: key})
	if got := m.redriveFor(time.Minute, key); got.Moved != 150-held || got.Skipped != held || got.Foreign != 150 || got.Running || got.Failure != 0 {
		t.Errorf("at the end: got %+v, want all but %d moved", got, held)
	}
	if jobs, dead := m.state.topics.JobCount(), len(m.contents("failed")); jobs != 110-int(held) || jobs+dead != 300 {
		t.Errorf("got %d jobs and %d dead letters, want %d of 300", jobs, dead, 110-held)
	}
}

// A redrive takes no messages while the target queue is missing, and preserves the order within a group.
func TestRedriveToQueue(t *testing.T) {
	m := newTestMachine(t)
	key, fifo := sns.SubscriptionKey{Topic: testTopic("t.fifo"), ID: subscriptionID(1)}, []sqs.Attribute{{Name: sqs.FifoQueue, Value: "true"}}
	m.must(sns.CreateTopic{Topic: key.Topic, Attributes: []sns.Attribute{{Name: sns.FifoTopic, Value: "true"}}})
	m.subscribe(1, "t.fifo", "q.fifo", rawDelivery, redrivePolicy("d.fifo"))
	if o := m.do(sns.StartRedrive{Subscription: key}); o.Err == nil {
		t.Error("a redrive without its dead-letter queue began")
	}
	m.must(sqs.CreateQueue{Queue: testQueue("d.fifo"), Attributes: fifo})
	m.must(sqs.DeleteQueue{Queue: testQueue("q.fifo")})
	want := []string{"a", "b", "c"}
	for _, text := range want {
		m.publish(sns.Message{TopicARN: topicARN("t.fifo"), Text: []byte(text), GroupID: "g", DeduplicationID: text})
	}
	m.must(sns.StartRedrive{Subscription: key})
	if got := m.redriveFor(time.Second, key); got.Failure != sns.QueueGone || got.Moved != 0 {
		t.Errorf("without the queue: got %+v", got)
	}
	m.must(sqs.CreateQueue{Queue: testQueue("q.fifo"), Attributes: fifo})
	m.must(sns.StartRedrive{Subscription: key})
	m.redriveFor(time.Second, key)
	got, left := m.contents("q.fifo"), m.contents("d.fifo")
	if !slices.EqualFunc(got, want, func(c sqs.Content, text string) bool { return string(c.Body) == text && c.GroupID == "g" }) || len(left) > 0 {
		t.Errorf("got %+v and %d dead letters, want %q", got, len(left), want)
	}
}

func TestDamagedTopicCountsItsJobs(t *testing.T) {
	m := newTestMachine(t)
	jobLog(m)
	jobs, before := m.state.topics.JobCount(), m.state.topics.JobCensus()
	m.state.topics.Damage(testTopic("hooks"))
	m.must(Tick{})
	left := m.state.topics.JobCount()
	m.restoreSelf()
	for i, c := range m.state.topics.JobCensus() {
		jobs -= int(c.Dropped - before[i].Dropped)
	}
	if jobs != 0 || left != 0 {
		t.Errorf("%d jobs are not counted as dropped, and %d are left", jobs, left)
	}
}
