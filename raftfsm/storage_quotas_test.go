package raftfsm

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/iam"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const ownAccount = "000000000000"

func (m *testMachine) limitStorage(account string, messages, queueMessages int) {
	m.t.Helper()
	if account != ownAccount {
		m.do(updateOf(iam.CreateAccount{ID: account}))
	}
	m.must(updateOf(iam.SetStorageQuotas{ID: account, Quotas: iam.StorageQuotas{Messages: messages, QueueMessages: queueMessages}}))
}

// publishEntryOf makes an entry that publishes a batch. Each ID is a message's attribute "id",
// and in a FIFO topic also its deduplication ID.
func (m *testMachine) publishEntryOf(topic string, ids ...string) *raft.Log {
	m.t.Helper()
	c := sns.PublishBatch{Topic: testTopic(topic)}
	var contents [][]byte
	for _, id := range ids {
		message := sns.Message{TopicARN: topicARN(topic), Text: []byte("x")}
		message.Attributes = []sns.MessageAttribute{{Name: "id", DataType: "String", Value: []byte(id)}}
		if sns.IsFIFO(topic) {
			message.GroupID, message.DeduplicationID = "g", id
		}
		c.Entries = append(c.Entries, sns.PublishEntry{Size: 1, GroupID: message.GroupID, DeduplicationID: message.DeduplicationID})
		contents = append(contents, sns.AppendMessage(nil, &message))
	}
	command, err := AppendCommand(nil, c, contents)
	if err != nil {
		m.t.Fatal(err)
	}
	m.index++
	entry := &raft.Log{Index: m.index, Type: raft.LogCommand, Data: AppendOperation(AppendEntryHeader(nil, StateVersion, m.now), Origin{}, command)}
	m.log = append(m.log, entry)
	return entry
}

func (m *testMachine) tryPublish(topic string, ids ...string) error {
	return m.Apply(m.publishEntryOf(topic, ids...)).(*Applied).Outcomes[0].Err
}

// wantPublish publishes and expects OverLimit with the reason want, or success if want is empty.
func (m *testMachine) wantPublish(want sns.Reason, topic string, ids ...string) {
	m.t.Helper()
	err := m.tryPublish(topic, ids...)
	if e, ok := errors.AsType[*sns.Error](err); !ok && want != "" || ok && (e.Code != sns.OverLimit || e.Reason != want) {
		m.t.Fatalf("publish %q: got %v, want reason %q", ids, err, want)
	}
}

func (m *testMachine) wantOverQuota(want sqs.Reason, c Command) {
	m.t.Helper()
	err := m.do(c).Err
	if e, ok := errors.AsType[*sqs.Error](err); !ok || e.Code != sqs.OverLimit || e.Reason != want {
		m.t.Fatalf("got %v, want reason %s", err, want)
	}
}

// storageQuotaLog applies commands that leave a topic whose subscribed queue is at its storage quota.
func storageQuotaLog(m *testMachine) {
	m.must(sns.CreateTopic{Topic: testTopic("limited")})
	m.subscribe(1, "limited", "abandoned")
	m.limitStorage(ownAccount, 0, 2)
	m.wantPublish("", "limited", "a", "b")
	m.wantPublish(sns.ReasonQueueFull, "limited", "c")
	m.wantOverQuota(sqs.ReasonQueueFull, testSend(testQueue("abandoned"), 1))
}

func TestStorageQuotasRejectSendsUntilMessagesAreRemoved(t *testing.T) {
	m, a, b := newTestMachine(t), testQueue("a"), testQueue("b")
	other := sqs.QueueKey{Account: queueOwner, Name: "a"}
	for _, q := range []sqs.QueueKey{a, b, other} {
		m.must(sqs.CreateQueue{Queue: q})
	}
	m.limitStorage(ownAccount, 6, 3)
	m.must(testSend(a, 2))
	m.must(testSend(a, 2)) // a batch is accepted as a whole
	m.wantOverQuota(sqs.ReasonQueueFull, testSend(a, 1))
	m.must(testSend(b, 2))
	m.restoreSelf()
	m.wantOverQuota(sqs.ReasonAccountFull, testSend(b, 1))
	m.must(testSend(other, 10))

	received := m.receive(b).Result.(sqs.ReceiveMessageResult).Messages
	m.wantOverQuota(sqs.ReasonAccountFull, testSend(b, 1))
	m.must(sqs.DeleteMessageBatch{Queue: b, Receipts: []sqs.Receipt{received[0].Receipt}})
	m.must(testSend(b, 1))
	m.must(sqs.PurgeQueue{Queue: a})
	m.must(testSend(a, 3))
	m.limitStorage(ownAccount, 0, 0)
	m.must(testSend(a, 10))
}

func TestStorageQuotasAcceptRepeatsOfStoredMessages(t *testing.T) {
	m := newTestMachine(t)
	m.must(retryWindow)
	m.must(sqs.CreateQueue{Queue: testQueue("retried")})
	m.createFIFOQueue("q.fifo")
	m.createFIFOTopic("t.fifo")
	send := func(ids ...string) Command {
		c := testSend(testQueue("q.fifo"), len(ids))
		for i, id := range ids {
			c.Entries[i].GroupID, c.Entries[i].DeduplicationID = "g", id
		}
		return c
	}
	m.must(testAttempt(1, false))
	m.must(send("a"))
	m.wantPublish("", "t.fifo", "a")
	m.limitStorage(ownAccount, 1, 0)

	m.must(testAttempt(1, true))
	m.must(send("a"))
	m.wantPublish("", "t.fifo", "a")
	m.wantOverQuota(sqs.ReasonAccountFull, testAttempt(2, false))
	m.wantOverQuota(sqs.ReasonAccountFull, send("a", "b"))
	m.wantPublish(sns.ReasonAccountFull, "t.fifo", "a", "b")

	m.limitStorage(ownAccount, 0, 0) // rejected messages must not count as duplicates once the quota is lifted
	m.must(testAttempt(2, true))
	m.must(send("b"))
	m.subscribe(1, "t.fifo", "copies.fifo")
	m.wantPublish("", "t.fifo", "b")
	m.wantVisible("retried", 4)
	m.wantVisible("q.fifo", 2)
	m.wantVisible("copies.fifo", 1)
}

func TestFullQueueRejectsOnlyPublishesThatWouldReachIt(t *testing.T) {
	for name, remedy := range map[string]Command{
		"purge":       sqs.PurgeQueue{Queue: testQueue("abandoned")},
		"delete":      sqs.DeleteQueue{Queue: testQueue("abandoned")},
		"unsubscribe": sns.Unsubscribe{Topic: testTopic("t"), Subscription: subscriptionID(2), Signed: true},
		"raise":       updateOf(iam.SetStorageQuotas{ID: ownAccount, Quotas: iam.StorageQuotas{QueueMessages: 4}}),
	} {
		t.Run(name, func(t *testing.T) {
			m := newTestMachine(t)
			m.must(sns.CreateTopic{Topic: testTopic("t")})
			m.subscribe(1, "t", "read")
			m.subscribe(2, "t", "abandoned", sns.Attribute{Name: sns.FilterPolicyAttribute, Value: `{"id":["both"]}`})
			m.limitStorage(ownAccount, 0, 2)
			m.wantPublish("", "t", "both", "both", "both")
			m.wantVisible("abandoned", 3)
			m.must(sqs.PurgeQueue{Queue: testQueue("read")})
			m.restoreSelf()

			m.wantPublish(sns.ReasonQueueFull, "t", "one", "both")
			m.wantVisible("read", 0)
			m.wantPublish("", "t", "one")
			m.must(remedy)
			m.wantPublish("", "t", "both")
			m.wantVisible("read", 2)
		})
	}
}

func TestDryRunOfAPublishFollowsStorageQuotas(t *testing.T) {
	m := newTestMachine(t)
	try := func() (err *sns.Error) {
		before := snapshotOf(t, m.Machine)
		entry := sns.PublishEntry{Size: 1, Content: sns.AppendMessage(nil, &sns.Message{Text: []byte("x")})}
		m.View(func(v View) {
			_, err = v.TryPublish(m.now, sns.DryRunQuery{Topic: testTopic("limited"), Entry: entry, Limit: 1})
		})
		if !slices.Equal(before, snapshotOf(t, m.Machine)) {
			t.Error("the trial changed the state")
		}
		return err
	}
	storageQuotaLog(m)
	if err := try(); err == nil || err.Reason != sns.ReasonQueueFull {
		t.Errorf("got %v, want reason %s", err, sns.ReasonQueueFull)
	}
	m.must(sqs.PurgeQueue{Queue: testQueue("abandoned")})
	if err := try(); err != nil {
		t.Error(err)
	}
}

func TestFullQueueOfAnotherAccountRejectsPublishesWhileItAcceptsCopies(t *testing.T) {
	n := newNeighbors(newTestMachine(t), "t")
	n.letIn("t")
	n.must(n.subscription(1, queueOwner))
	n.limitStorage(queueOwner, 1, 0)
	n.wantPublish("", "t", "a")
	n.wantPublish(sns.ReasonForeignQueueFull, "t", "b")
	n.letIn("another")
	n.wantPublish("", "t", "b")
}

func TestFullQueuesOfALargeTopicStayBounded(t *testing.T) {
	const queues = sns.MaxSteps + 50
	m := newTestMachine(t)
	m.must(sns.CreateTopic{Topic: testTopic("t")})
	for i := range queues {
		m.subscribe(i, "t", fmt.Sprint(i), sns.Attribute{Name: sns.FilterPolicyAttribute, Value: fmt.Sprintf(`{"id":["all","%d"]}`, i)})
	}
	m.limitStorage(ownAccount, 0, 1)
	m.wantPublish("", "t", "all")
	m.wantPublish(sns.ReasonQueueFull, "t", fmt.Sprint(queues-1))
	m.must(Tick{})
	m.must(Tick{})
	if got := m.state.storedBy(ownAccount); got != queues {
		t.Errorf("got %d copies, want %d", got, queues)
	}
}

func TestPendingDeliveriesAndArchivesCountAndDeadLettersExceed(t *testing.T) {
	m := newTestMachine(t)
	m.subscribeEndpoint(1, sns.HTTP)
	m.archiving("t.fifo")
	m.limitStorage(ownAccount, 4, 1)
	m.wantPublish("", "hooks", "a", "b", "c")
	m.wantPublish("", "t.fifo", "a")
	m.wantPublish(sns.ReasonAccountFull, "hooks", "d")
	m.attemptAll(sns.Permanent)
	m.wantVisible("failed", 3)
}

func TestStorageQuotasNeedVersion5(t *testing.T) {
	m := replay(t, "testdata/logs/v4.log")
	if err := m.InForce(updateOf(iam.SetStorageQuotas{ID: ownAccount})); !errors.Is(err, ErrNotInForce) {
		t.Errorf("got %v, want %v", err, ErrNotInForce)
	}
	if wantRecountedUsage(t, m) == 0 {
		t.Error("the log leaves no messages")
	}
	if err := restore(m, snapshotOf(t, m)); err != nil {
		t.Fatal(err)
	}
	wantRecountedUsage(t, m)
}

// wantRecountedUsage compares the tracked storage usage with an independent recount, and returns the total.
func wantRecountedUsage(t *testing.T, m *Machine) (total int) {
	t.Helper()
	s, want := m.state, map[string]int{ownAccount: 0, queueOwner: 0}
	for _, q := range s.queues.Census(0) { // nothing has expired at time 0
		n := q.Visible + q.InFlight + q.Delayed
		if got := s.queues.StoredIn(q.Queue); got != n {
			t.Fatalf("entry %d: queue %v: got %d messages, want %d", s.applied, q.Queue, got, n)
		}
		want[q.Queue.Account] += n
	}
	for _, topic := range s.topics.Census() {
		if topic.Archive != nil {
			want[topic.Topic.Account] += int(topic.Archive.Messages)
		}
	}
	for _, j := range s.topics.Jobs(s.now, sns.JobQuery{Limit: 1 << 20}, nil).Jobs {
		if j.Kind == sns.Notification {
			want[j.Subscription.Topic.Account]++
		}
	}
	for account, n := range want {
		if got := s.storedBy(account); got != n {
			t.Fatalf("entry %d: account %s: got %d messages, want %d", s.applied, account, got, n)
		}
		total += n
	}
	return total
}

func randomTopicStep(m *testMachine, r *rand.Rand) {
	name := []string{"t0", "t1", "t.fifo"}[r.IntN(3)]
	topic, n := testTopic(name), r.IntN(4)
	switch r.IntN(24) {
	case 0, 1, 2:
		c := sns.CreateTopic{Topic: topic}
		if sns.IsFIFO(name) {
			c.Attributes = []sns.Attribute{{Name: sns.FifoTopic, Value: "true"}}
		}
		m.do(c)
	case 3:
		m.do(sns.DeleteTopic{Topic: topic})
	case 4, 5, 6:
		policy := []string{`{}`, `{"MessageRetentionPeriod":1}`}[min(1, r.IntN(3))]
		m.do(sns.SetTopicAttributes{Topic: testTopic("t.fifo"), Attribute: sns.Attribute{Name: sns.ArchivePolicy, Value: policy}})
	case 7, 8:
		m.do(sns.Subscribe{Topic: topic, Subscription: subscriptionID(n), Protocol: sns.SQS, Endpoint: testQueueARN(fmt.Sprint("q", n)), Owner: ownAccount})
	case 9, 10:
		m.do(sns.Subscribe{
			Topic: topic, Subscription: subscriptionID(4 + n), Protocol: sns.Lambda, Endpoint: fmt.Sprint(n), Owner: ownAccount,
			Attributes: []sns.Attribute{redrivePolicy("q0")},
		})
	case 11:
		m.do(sns.Unsubscribe{Topic: topic, Subscription: subscriptionID(r.IntN(8)), Signed: true})
	case 12:
		m.attemptAll([]sns.Verdict{sns.Succeeded, sns.Permanent}[r.IntN(2)])
	case 13:
		m.do(sns.StartRedrive{Subscription: sns.SubscriptionKey{Topic: topic, ID: subscriptionID(4 + n)}})
	case 14:
		m.limitStorage(ownAccount, r.IntN(2)*r.IntN(200), r.IntN(2)*r.IntN(30))
	default:
		m.tryPublish(name, fmt.Sprint(r.IntN(50)), fmt.Sprint(r.IntN(50)))
	}
}

func TestAccountedUsageEqualsARecount(t *testing.T) {
	for seed := range uint64(testenv.Size(t, 6, 20, 1000)) {
		m, r, receipts := newTestMachine(t), rand.New(rand.NewPCG(seed, 1)), map[sqs.QueueKey][]sqs.Receipt{}
		m.must(AddSigningKey{Key: testSigningKey()})
		for range 2000 {
			switch n := r.IntN(400); {
			case n == 0:
				m.state.queues.Damage(testQueue(randomQueue(r, r.IntN(2) == 0)))
			case n == 1:
				topicState{m.state.topics}.Recover(applying{m.Machine}, sns.DeleteTopic{Topic: testTopic([]string{"t0", "t.fifo"}[r.IntN(2)])}, nil)
			case n == 2:
				m.continueAfterGap(1000)
			case n < 6:
				m.now = m.now.Add(25 * time.Hour)
				m.do(Tick{})
			case n < 12:
				before := m.state.storedBy(ownAccount)
				m.restoreSelf()
				if got := m.state.storedBy(ownAccount); got != before {
					t.Fatalf("seed %d: got %d messages after a restore, want %d", seed, got, before)
				}
			case n < 150:
				randomTopicStep(m, r)
			default:
				c := randomCommand(r, receipts)
				if received, ok := m.do(c).Result.(sqs.ReceiveMessageResult); ok {
					q := c.(sqs.ReceiveMessage).Queue
					for _, message := range received.Messages {
						receipts[q] = append(receipts[q], message.Receipt)
					}
				}
			}
			wantRecountedUsage(t, m.Machine)
			m.now += sqs.Time(r.IntN(5000))
		}
	}
}

func TestStorageQuotasAllocateNothingBelowTheLimit(t *testing.T) {
	m := newTestMachine(t)
	storageQuotaLog(m)
	m.limitStorage(ownAccount, 100, 100)
	var send sqs.Command = testSend(testQueue("abandoned"), 1)
	queue := sns.QueueARN{Region: "us-east-1", Account: ownAccount, Name: "abandoned"}
	var full []bool
	allocations := testing.AllocsPerRun(100, func() {
		quotas := storageQuotas{m.Machine}
		_, account := quotas.AccountFull(ownAccount)
		full = append(full[:0], m.momentFor(send).OverQuota != nil, account, quotas.QueueFull(testTopic("limited"), queue))
	})
	if allocations != 0 || slices.Contains(full, true) {
		t.Errorf("got %v allocations and full = %v", allocations, full)
	}
}
