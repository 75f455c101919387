package raftfsm

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// ruleOwner is a fake service that owns every bus. It looks up a target's transformed body in inputs by SourceARN,
// which these tests set to the target's name.
type ruleOwner struct {
	*timers
	inputs  map[string]string
	results []target.Result
}

func (*ruleOwner) OwnsTopic(_, _ string) bool               { return true }
func (*ruleOwner) TargetDrained(fsm.Entry, target.Ref) bool { return false }

func (o *ruleOwner) MatchTarget(_ fsm.Entry, r target.Ref, _ *target.Event) target.Match {
	if r.SourceARN == "panics" {
		panic("planted")
	}
	input, transformed := o.inputs[r.SourceARN]
	return target.Match{Matched: true, Transformed: transformed, Body: []byte(input)}
}

func (o *ruleOwner) DeliveryFinished(_ fsm.Entry, _ target.Ref, result target.Result) {
	o.results = append(o.results, result)
}

var ownedBus = testTopic(target.TopicName(target.Events, "default"))

// ownedMachine returns a machine with a queue "q", and its ruleOwner, which is reused across snapshot restores.
func ownedMachine(t *testing.T) (*testMachine, *ruleOwner) {
	t.Helper()
	owner, service := &ruleOwner{timers: new(timers), inputs: map[string]string{}}, timerService()
	service.Name = target.Events
	service.New = func() fsm.State { return owner }
	service.Restore = func([]byte, uint32) (fsm.State, error) { return owner, nil }
	registry, err := NewRegistry(SQS, SNS, IAM, service)
	if err != nil {
		t.Fatal(err)
	}
	m := &testMachine{t: t, bodies: newMemoryBodies(), now: testStart}
	m.Machine = registry.NewMachine(m.bodies, nil)
	m.must(Form{ClusterID: "c-1", Settings: formedSettings()})
	m.must(sqs.CreateQueue{Queue: testQueue("q")})
	return m, owner
}

func (m *testMachine) addTarget(name string, spec target.Spec) {
	m.t.Helper()
	m.must(sns.PutTarget{Topic: ownedBus, Config: target.Target{ID: target.NewID(name), SourceARN: name, Spec: spec}})
}

func ownedEvents(n int) sns.PublishEvents {
	return sns.PublishEvents{Topic: ownedBus, Events: make([]sns.EventEntry, n)}
}

func TestQueuedMessageKeepsItsTransformedText(t *testing.T) {
	m, owner := ownedMachine(t)
	m.addTarget("t", target.Spec{ARN: testQueueARN("q")})
	for _, input := range []string{"old", "new"} {
		owner.inputs["t"] = input
		m.addTarget("t", target.Spec{ARN: testQueueARN("q")})
		m.must(ownedEvents(1))
	}
	var got []string
	for _, c := range m.contents("q") {
		got = append(got, string(c.Body))
	}
	if !slices.Equal(got, []string{"old", "new"}) {
		t.Errorf("got %q", got)
	}
}

func TestFIFOTargetNeedsAGroupAndContentBasedDeduplication(t *testing.T) {
	m, owner := ownedMachine(t)
	fifo := sqs.Attribute{Name: sqs.FifoQueue, Value: "true"}
	m.must(sqs.CreateQueue{Queue: testQueue("plain.fifo"), Attributes: []sqs.Attribute{fifo}})
	m.must(sqs.CreateQueue{Queue: testQueue("q.fifo"), Attributes: []sqs.Attribute{{Name: sqs.ContentBasedDeduplication, Value: "true"}, fifo}})
	owner.inputs["good"] = "same"
	m.addTarget("good", target.Spec{ARN: testQueueARN("q.fifo"), GroupID: "g"})
	m.addTarget("no group", target.Spec{ARN: testQueueARN("q.fifo")})
	m.addTarget("no deduplication", target.Spec{ARN: testQueueARN("plain.fifo"), GroupID: "g"})
	m.must(ownedEvents(2))
	sum := sha256.Sum256([]byte("same"))
	if got := m.contents("q.fifo"); len(got) != 1 || got[0].GroupID != "g" || got[0].DeduplicationID != hex.EncodeToString(sum[:]) {
		t.Errorf("got %+v", got)
	}
	var got []target.Status
	for _, r := range owner.results {
		got = append(got, r.Status)
	}
	if want := slices.Repeat([]target.Status{target.Delivered, target.Lost, target.Lost}, 2); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestPanicInAMatchFailsOnlyThatDelivery(t *testing.T) {
	m, owner := ownedMachine(t)
	m.addTarget("panics", target.Spec{ARN: testQueueARN("q")})
	m.addTarget("good", target.Spec{ARN: testQueueARN("q")})
	m.must(ownedEvents(1))
	if got := m.contents("q"); len(got) != 1 || m.panics.Load() != 1 || owner.results[0].Status != target.Lost {
		t.Errorf("got %d messages, %d panics and %+v", len(got), m.panics.Load(), owner.results)
	}
}

func TestBusAcceptsEventsAfterAPanic(t *testing.T) {
	m, _ := ownedMachine(t)
	m.addTarget("t", target.Spec{ARN: testQueueARN("q")})
	m.planted = func(Command) { panic("planted") }
	if err := m.do(ownedEvents(1)).Err; !errors.Is(err, SNS.PanicError) {
		t.Fatalf("got %v", err)
	}
	m.planted = nil
	if m.must(ownedEvents(1)); len(m.contents("q")) != 1 {
		t.Error("the event was not delivered")
	}
}

func TestQueueQuotaRejectsEvents(t *testing.T) {
	m, _ := ownedMachine(t)
	m.addTarget("t", target.Spec{ARN: testQueueARN("q")})
	m.limitStorage(ownAccount, 0, 2)
	m.must(ownedEvents(3))
	if e, ok := errors.AsType[*sns.Error](m.do(ownedEvents(1)).Err); !ok || e.Reason != sns.ReasonQueueFull {
		t.Errorf("got %v", e)
	}
	if got := len(m.contents("q")); got != 3 {
		t.Errorf("got %d messages, want all that were acknowledged", got)
	}
}

func TestFanOutEstimateCountsTargets(t *testing.T) {
	m, _ := ownedMachine(t)
	command, err := AppendCommand(nil, ownedEvents(2), make([][]byte, 2))
	if err != nil {
		t.Fatal(err)
	}
	for name := range strings.SplitSeq("abcd", "") {
		m.addTarget(name, target.Spec{ARN: testQueueARN("q")})
	}
	m.must(sns.RemoveTarget{Topic: ownedBus, ID: target.NewID("a")})
	restored := m.services.NewMachine(m.bodies, nil)
	if err := restore(restored, snapshotOf(t, m.Machine)); err != nil {
		t.Fatal(err)
	}
	if got := [2]int{m.FanOut(command), restored.FanOut(command)}; got != [2]int{6, 6} {
		t.Errorf("got %v before and after a snapshot, want 6", got)
	}
}

func TestDeletingAnAccountRemovesItsInternalTopics(t *testing.T) {
	const other = "111111111111"
	m, _ := ownedMachine(t)
	m.must(updateOf(iam.CreateAccount{ID: other}))
	events := ownedEvents(1)
	m.must(events)
	events.Topic.Account = other
	m.must(events)
	m.must(updateOf(iam.DeleteAccount{ID: other}))
	if got := m.state.topics.InternalTopics(target.Events); len(got) != 1 || got[0].Account == other {
		t.Errorf("got %+v", got)
	}
}

// Some SNS requests need no authentication, so requests for a missing topic must not reach the Raft log.
func TestOnlyTargetCommandsWithTheNameOfABusNeedTheLog(t *testing.T) {
	m, _ := ownedMachine(t)
	m.addTarget("t", target.Spec{ARN: testQueueARN("q")})
	key := sns.SubscriptionKey{Topic: ownedBus, ID: sns.SubscriptionID(target.NewID("t"))}
	for _, c := range []Command{sns.PublishBatch{Topic: ownedBus}, sns.UnsubscribeByLink{Topic: ownedBus, Subscription: key.ID}} {
		if !m.Lacks(c) {
			t.Errorf("%T needs the log", c)
		}
	}
	for _, c := range []Command{
		sns.PublishEvents{Topic: ownedBus},
		sns.DeliverToTargets{Topic: ownedBus},
		sns.PutTarget{Topic: ownedBus},
		sns.RemoveTarget{Topic: ownedBus},
		sns.DeleteInternalTopic{Topic: ownedBus},
		sns.RetryJob{Subscription: key},
		sns.RetryJobs{Subscription: key},
		sns.DropJob{Subscription: key},
		sns.PauseSubscription{Subscription: key},
		sns.StartRedrive{Subscription: key},
		sns.StopRedrive{Subscription: key},
		sns.RedriveStep{Subscription: key},
	} {
		if _, err := m.Read(m.now, c); !errors.Is(err, ErrNeedsLog) {
			t.Errorf("%T: got %v, want %v", c, err, ErrNeedsLog)
		}
	}
}
