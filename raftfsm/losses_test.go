package raftfsm

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func (m *testMachine) drops() (totals loss.Totals, recent []loss.Record) {
	m.View(func(v View) { totals, recent = v.DropTotals(), new(v.Losses()).Recent(m.now) })
	return totals, recent
}

// failingHook creates a webhook subscription with two pending deliveries and the dead-letter queue "failed".
func failingHook(m *testMachine) sns.SubscriptionKey {
	key := m.subscribeEndpoint(1, sns.HTTP, sns.Attribute{
		Name: sns.DeliveryPolicy, Value: `{"healthyRetryPolicy":{"minDelayTarget":1,"maxDelayTarget":1,"numRetries":0}}`,
	})
	m.publishTexts("hooks", 2)
	return key
}

func withoutDeadLetterQueue(m *testMachine, key sns.SubscriptionKey) {
	m.must(sns.SetSubscriptionAttributes{Topic: key.Topic, Subscription: key.ID, Attribute: sns.Attribute{Name: sns.RedrivePolicy, Value: "{}"}})
}

func denyTopics(m *testMachine, queue string) {
	const policy = `{"Version":"2012-10-17","Statement":[{"Effect":"Deny","Principal":"*","Action":"sqs:*","Resource":"*"}]}`
	m.must(sqs.SetQueueAttributes{Queue: testQueue(queue), Attributes: []sqs.Attribute{{Name: sqs.Policy, Value: policy}}})
}

// unfinishedFanOut publishes twice to more subscriptions than one log entry can serve, and returns the last
// subscription.
func unfinishedFanOut(m *testMachine) sns.SubscriptionID {
	m.must(sns.CreateTopic{Topic: testTopic("t")})
	for i := range sns.MaxSteps + 1 {
		m.subscribe(i+1, "t", fmt.Sprint("q", i))
	}
	m.publishTexts("t", 2)
	return subscriptionID(sns.MaxSteps + 1)
}

// expire lets two messages of the queue "q" expire.
func expire(m *testMachine) {
	m.must(sqs.CreateQueue{Queue: testQueue("q"), Attributes: []sqs.Attribute{{Name: sqs.MessageRetentionPeriod, Value: "60"}}})
	m.must(testSend(testQueue("q"), 2))
	m.now = m.now.Add(time.Minute)
	m.must(Tick{})
}

func TestEveryDropIsCounted(t *testing.T) {
	hook := func(verdict sns.Verdict, prepare func(*testMachine, sns.SubscriptionKey)) func(*testMachine) {
		return func(m *testMachine) {
			prepare(m, failingHook(m))
			m.attemptAll(verdict)
		}
	}
	failure := func(outcome, deadLettering sns.Outcome) loss.Delivery {
		return loss.Delivery{Subscription: subscriptionID(1), Outcome: outcome, DeadLettering: deadLettering}
	}
	for name, c := range map[string]struct {
		act     func(*testMachine)
		cause   loss.Cause
		subject string
		count   uint64
		latest  loss.Delivery
	}{
		"permanent failure": {hook(sns.Permanent, withoutDeadLetterQueue), loss.Undeliverable, "hooks", 2, failure(sns.PermanentFailure, 0)},
		"retries exhausted": {hook(sns.Retryable, withoutDeadLetterQueue), loss.Undeliverable, "hooks", 2, failure(sns.RetriesExhausted, 0)},
		"overdue":           {hook(sns.Overdue, withoutDeadLetterQueue), loss.Undeliverable, "hooks", 2, failure(sns.WaitedTooLong, 0)},
		"dead-letter queue missing": {hook(sns.Permanent, func(m *testMachine, _ sns.SubscriptionKey) {
			m.must(sqs.DeleteQueue{Queue: testQueue("failed")})
		}), loss.Undeliverable, "hooks", 2, failure(sns.PermanentFailure, sns.QueueGone)},
		"dead-letter queue denies": {
			hook(sns.Permanent, func(m *testMachine, _ sns.SubscriptionKey) { denyTopics(m, "failed") }),
			loss.Undeliverable, "hooks", 2, failure(sns.PermanentFailure, sns.QueueDenied),
		},
		"queue denies and dead-letter queue is missing": {func(m *testMachine) {
			m.must(sns.CreateTopic{Topic: testTopic("t")})
			m.subscribe(1, "t", "q", redrivePolicy("missing"))
			denyTopics(m, "q")
			m.publishTexts("t", 1)
		}, loss.Undeliverable, "t", 1, failure(sns.QueueDenied, sns.QueueGone)},
		"queue missing": {func(m *testMachine) {
			m.must(sns.CreateTopic{Topic: testTopic("t")})
			m.subscribeMissing(1, "t", "q")
			m.publishTexts("t", 1)
		}, loss.Undeliverable, "t", 1, failure(sns.QueueGone, 0)},
		"deduplicated by the queue": {func(m *testMachine) {
			for _, topic := range []string{"a.fifo", "b.fifo"} {
				m.createFIFOTopic(topic)
				m.subscribe(1, topic, "q.fifo")
				m.publishFIFO(topic, "d")
			}
		}, loss.Deduplicated, "b.fifo", 1, failure(sns.Deduplicated, 0)},
		"unsubscribe": {func(m *testMachine) {
			key := failingHook(m)
			m.must(sns.Unsubscribe{Topic: key.Topic, Subscription: key.ID, Signed: true})
		}, loss.Unsubscribed, "hooks", 2, failure(0, 0)},
		"unsubscribe during a fan-out": {func(m *testMachine) {
			m.must(sns.Unsubscribe{Topic: testTopic("t"), Subscription: unfinishedFanOut(m), Signed: true})
		}, loss.Unsubscribed, "t", 2, loss.Delivery{Subscription: subscriptionID(sns.MaxSteps + 1)}},
		"unsubscribe during a replay": {func(m *testMachine) {
			policy := m.archiving("t.fifo")
			m.publishInGroup("t.fifo", "old")
			m.subscribe(1, "t.fifo", "q", policy)
			m.publishInGroup("t.fifo", "new")
			m.must(sns.Unsubscribe{Topic: testTopic("t.fifo"), Subscription: subscriptionID(1), Signed: true})
		}, loss.Unsubscribed, "t.fifo", 1, failure(0, 0)},
		"topic deleted, confirmations apart": {func(m *testMachine) {
			key := failingHook(m)
			m.must(sns.Subscribe{Topic: key.Topic, Subscription: subscriptionID(2), Protocol: sns.HTTP, Endpoint: "2", Token: sns.Token{2}})
			m.restoreSelf()
			m.must(sns.DeleteTopic{Topic: key.Topic})
		}, loss.Unsubscribed, "hooks", 2, loss.Delivery{}},
		"topic deleted during a fan-out": {func(m *testMachine) {
			unfinishedFanOut(m)
			m.must(sns.DeleteTopic{Topic: testTopic("t")})
		}, loss.Unsubscribed, "t", 2, loss.Delivery{}},
		"topic damaged": {func(m *testMachine) {
			key := failingHook(m)
			m.letPanic, m.planted = false, func(Command) { panic("planted") }
			m.do(sns.UntagResource{Topic: key.Topic})
		}, loss.DamagedTopic, "hooks", 2, loss.Delivery{}},
		"replay skips": {func(m *testMachine) {
			policy := m.archiving("t.fifo")
			m.publishInGroup("t.fifo", "old")
			m.subscribe(1, "t.fifo", "q", policy)
			plan := m.state.topics.PlanReplay(sns.ReplayKey{Topic: testTopic("t.fifo"), Subscription: subscriptionID(1)})
			plan.Skip()
			m.must(plan.Step)
		}, loss.ReplaySkipped, "t.fifo", 1, failure(0, 0)},
		"sms": {func(m *testMachine) {
			m.must(sns.CreateTopic{Topic: testTopic("t")})
			m.must(sns.Subscribe{Topic: testTopic("t"), Subscription: subscriptionID(1), Protocol: sns.SMS, Endpoint: "+15550100"})
			m.publishTexts("t", 1)
		}, loss.SMSNotSent, "t", 1, failure(sns.Delivered, 0)},
		"retention": {expire, loss.Expired, "q", 2, loss.Delivery{}},
		"damaged body, reported twice": {func(m *testMachine) {
			m.must(sqs.CreateQueue{Queue: testQueue("q")})
			m.must(testSend(testQueue("q"), 1))
			got := m.receive(testQueue("q")).Result.(sqs.ReceiveMessageResult).Messages[0]
			for range 2 {
				m.must(sqs.MarkMessageDamaged{Queue: testQueue("q"), Sequence: got.Receipt.Sequence, Body: got.Body})
			}
		}, loss.DamagedBody, "q", 1, loss.Delivery{}},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTestMachine(t)
			c.act(m)
			m.restoreSelf()
			var wantTotals loss.Totals
			wantTotals[c.cause] = c.count
			want := loss.Record{
				Key:   loss.Key{Cause: c.cause, Account: "000000000000", Name: c.subject},
				Count: c.count, First: m.now, Last: m.now, Latest: c.latest,
			}
			if totals, recent := m.drops(); totals != wantTotals || !slices.Equal(recent, []loss.Record{want}) {
				t.Errorf("got %v and %+v, want %v and %+v", totals, recent, wantTotals, want)
			}
		})
	}
}

func TestDeadLettersAndDeliberateRemovalsAreNoDrops(t *testing.T) {
	m := newTestMachine(t)
	key := failingHook(m)
	m.must(sns.DropJob{Subscription: key, Job: m.state.topics.Jobs(m.now, sns.JobQuery{Limit: 1}, nil).Jobs[0].Number})
	m.attemptAll(sns.Permanent)
	m.wantVisible("failed", 1)
	m.must(sqs.PurgeQueue{Queue: testQueue("failed")})
	m.must(testSend(testQueue("failed"), 1))
	m.must(sqs.DeleteQueue{Queue: testQueue("failed")})
	m.must(sns.DeleteTopic{Topic: key.Topic})
	if totals, recent := m.drops(); totals != (loss.Totals{}) || len(recent) > 0 {
		t.Errorf("got %v and %+v, want nothing", totals, recent)
	}
}

func TestQueuesTakeCopiesAboveTheirMaximumMessageSize(t *testing.T) {
	m := newTestMachine(t)
	m.must(sns.CreateTopic{Topic: testTopic("t")})
	m.subscribe(1, "t", "small")
	m.subscribeMissing(2, "t", "missing", redrivePolicy("small"))
	m.must(sqs.SetQueueAttributes{Queue: testQueue("small"), Attributes: []sqs.Attribute{{Name: sqs.MaximumMessageSize, Value: "1024"}}})
	m.publish(sns.Message{TopicARN: topicARN("t"), Text: slices.Repeat([]byte("x"), 2048)})
	m.wantVisible("small", 2)
}

// The record of a dropped message must survive a snapshot, because a new leader gets it from its log or a snapshot.
func TestDropIsRecentForAnHourAndCountedForGood(t *testing.T) {
	m := newTestMachine(t)
	m.must(sns.CreateTopic{Topic: testTopic("t")})
	m.subscribeMissing(1, "t", "q")
	want := func(total, recentCount uint64) {
		t.Helper()
		m.restoreSelf()
		totals, recent := m.drops()
		got := uint64(0)
		for _, r := range recent {
			got += r.Count
		}
		if totals.Lost() != total || got != recentCount {
			t.Errorf("got %d lost and %+v, want %d lost and %d recent", totals.Lost(), recent, total, recentCount)
		}
	}
	m.publishTexts("t", 1)
	m.now = m.now.Add(59 * time.Minute)
	m.publishTexts("t", 1)
	m.now = m.now.Add(time.Hour - time.Millisecond)
	want(2, 2)
	m.now++
	want(2, 0)
	m.publishTexts("t", 1)
	m.must(sns.DeleteTopic{Topic: testTopic("t")})
	want(3, 1)

	follower := New(newMemoryBodies(), nil)
	follower.ApplyBatch(m.log)
	if got, want := follower.FullDigest(), m.FullDigest(); got != want {
		t.Errorf("a member that applied the log has the digest %v, want %v", got, want)
	}
}

func TestCheckupListsSubscriptionsPausedByARestore(t *testing.T) {
	m := newTestMachine(t)
	key := failingHook(m)
	m.must(ForceNew{ClusterID: "restored", PauseEndpoints: true})
	got := m.state.topics.Checkups(sns.TopicKey{}, 1, 10)[0].Stalled
	if want := (sns.Stalled{Subscription: key.ID, Jobs: 2, Paused: true}); !slices.Equal(got, []sns.Stalled{want}) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestLossesBeforeTheUpgradeStayCounted(t *testing.T) {
	m := &testMachine{t: t, bodies: newMemoryBodies(), now: testStart}
	m.Machine = New(m.bodies, nil).WithoutRecovery()
	seed := formedSettings()
	seed.Version = loss.Version - 1
	m.must(Form{ClusterID: "c-1", Settings: seed})
	expire(m)
	key := failingHook(m)
	m.attemptAll(sns.Permanent)
	withoutDeadLetterQueue(m, key)
	m.subscribeMissing(2, "hooks", "missing")
	m.publishTexts("hooks", 3)
	m.attemptAll(sns.Permanent)
	before, _ := m.drops()

	m.must(SetVersion{Version: loss.Version})
	m.must(sns.DeleteTopic{Topic: key.Topic})
	after, _ := m.drops()
	if want := (loss.Totals{loss.Expired: 2, loss.Undeliverable: 6}); before != want || after != want {
		t.Errorf("got %v before and %v after, want %v", before, after, want)
	}
}
