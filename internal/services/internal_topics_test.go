package services_test

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/aws/aws-sdk-go-v2/aws"
	awsscheduler "github.com/aws/aws-sdk-go-v2/service/scheduler"
	awssns "github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/hashicorp/raft"

	"holdfast.internal/export"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// replica is a state machine with all services, to which a test applies each command and tick itself.
type replica struct {
	*raftfsm.Machine
	t *testing.T
}

func newReplica(t *testing.T) replica {
	return replica{services.All().Registry().NewMachine(wal.NewBodies(), nil).WithoutRecovery(), t}
}

func (r replica) apply(c raftfsm.Command, bodies ...[]byte) {
	r.t.Helper()
	command, err := r.Services().AppendCommand(nil, c, bodies)
	testenv.Must(r.t, err)
	index := r.AppliedIndex() + 1
	entry := raftfsm.AppendOperation(raftfsm.AppendEntryHeader(nil, raftfsm.StateVersion, sqs.Time(index)), raftfsm.Origin{}, command)
	testenv.Must(r.t, r.Apply(&raft.Log{Index: index, Type: raft.LogCommand, Data: entry}).(*raftfsm.Applied).Outcomes[0].Err)
}

type bufferSink struct {
	raft.SnapshotSink
	buffer *bytes.Buffer
}

func (s bufferSink) Write(b []byte) (int, error) { return s.buffer.Write(b) }

// restored returns a new replica restored from a snapshot of r.
func (r replica) restored() replica {
	r.t.Helper()
	var stored bytes.Buffer
	snapshot, err := r.Snapshot()
	testenv.Must(r.t, err)
	testenv.Must(r.t, snapshot.Persist(bufferSink{buffer: &stored}))
	next := newReplica(r.t)
	testenv.Must(r.t, next.Restore(io.NopCloser(&stored)))
	return next
}

// exported returns an export of the state, including the body of every queued message.
func exported(t *testing.T, m *raftfsm.Machine) string {
	t.Helper()
	var text strings.Builder
	m.View(func(v raftfsm.View) { testenv.Must(t, export.Write(&text, v, v.Now(), nil)) })
	return text.String()
}

func ruleWithTargets(rule events.RuleKey, pattern string, targets ...events.TargetConfig) []raftfsm.Command {
	for i := range targets {
		targets[i].ID = fmt.Sprint(i)
	}
	return []raftfsm.Command{
		events.PutRule{RuleKey: rule, Config: events.RuleConfig{Pattern: pattern, State: events.Enabled}},
		events.PutTargets{RuleKey: rule, Targets: targets},
	}
}

// A restored replica has no parsed events cached, but must make the same progress in each tick as the original.
func TestRestoreDuringTheFanOutOfEventsEqualsReplay(t *testing.T) {
	const rules = 120
	settings := raftfsm.DefaultSettings()
	settings.ClusterID, settings.Version, settings.HandleKeys = "test", raftfsm.StateVersion, []raftfsm.HandleKey{{ID: 1, Key: [32]byte{1}}}
	scope, owner := settings.ARNs(), settings.Account
	first, second := events.BusKey{Account: owner, Name: events.DefaultBus}, events.BusKey{Account: owner, Name: "second"}
	queue := events.TargetConfig{Spec: target.Spec{ARN: scope.Queue(sqs.QueueKey{Account: owner, Name: "q"})}}
	transformed := queue
	transformed.Input = eventrule.InputConfig{Kind: eventrule.Path, Text: "$.detail.id"}
	setup := slices.Concat(
		[]raftfsm.Command{raftfsm.Form{ClusterID: "test", Settings: settings}, createQueue(owner, "q"), events.CreateBus{BusKey: second}},
		ruleWithTargets(events.RuleKey{Bus: second, Name: "all"}, `{"source":["shop"]}`, queue))
	for i := range rules {
		pattern := fmt.Sprintf(`{"detail":{"items":{"n":[{"numeric":[">=",%d]}]}}}`, 2*i) // the first half of the rules match
		forward := events.TargetConfig{Spec: target.Spec{ARN: second.ARN(scope)}}
		setup = append(setup, ruleWithTargets(events.RuleKey{Bus: first, Name: fmt.Sprint("r", i)}, pattern, queue, transformed, forward)...)
	}
	var items []string
	for n := range rules {
		items = append(items, fmt.Sprintf(`{"n":%d}`, n))
	}
	event := []byte(`{"source":"shop","detail":{"id":"order","items":[` + strings.Join(items, ",") + `]}}`)

	replayed, restored := newReplica(t), newReplica(t)
	for _, r := range []replica{replayed, restored} {
		for _, c := range setup {
			r.apply(c)
		}
		r.apply(sns.PublishEvents{Topic: first.Topic(), Events: make([]sns.EventEntry, 3)}, event, event, event)
	}
	ticks := 0
	for ; waitingEvents(replayed) > 0; ticks++ {
		restored = restored.restored()
		replayed.apply(raftfsm.Tick{})
		restored.apply(raftfsm.Tick{})
		if replayed.FullDigest() != restored.FullDigest() {
			t.Fatalf("the states differ after tick %d", ticks)
		}
	}
	got := exported(t, restored.Machine)
	if messages := strings.Count(got, `"type":"message"`); ticks < 3 || messages != 3*rules/2*3 || got != exported(t, replayed.Machine) {
		t.Errorf("got %d messages in %d ticks, or the bodies differ", messages, ticks)
	}
}

func waitingEvents(r replica) (n int) {
	r.View(func(v raftfsm.View) {
		for _, bus := range v.Topics().InternalTopics(target.Events) {
			n += bus.Waiting
		}
	})
	return n
}

func TestBusIsHiddenFromSNSAndOmittedFromExports(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, err := testbroker.Start()
		testenv.Must(t, err)
		defer b.Close()
		r, ctx, bus := &recorded{Broker: b, t: t}, t.Context(), events.BusKey{Account: b.Account, Name: events.DefaultBus}
		do := func(c raftfsm.Command, bodies ...[]byte) {
			outcome, err := b.Machine.Execute(c, bodies...)
			testenv.Must(t, cmp.Or(err, outcome.Err))
		}
		r.closeMinute()
		r.createQueue("q", nil)
		queue := events.TargetConfig{Spec: target.Spec{ARN: r.QueueARN("q")}}
		for _, c := range ruleWithTargets(events.RuleKey{Bus: bus, Name: "rule"}, `{"source":["shop"]}`, queue) {
			do(c)
		}
		do(sns.PublishEvents{Topic: bus.Topic(), Events: make([]sns.EventEntry, 1)}, []byte(`{"source":"shop"}`))

		_, err = r.Scheduler.CreateScheduleGroup(ctx, &awsscheduler.CreateScheduleGroupInput{Name: aws.String("group")})
		testenv.Must(t, err)

		arn := aws.String(r.TopicARN(bus.Topic().Name))
		if _, err := r.SNS.Publish(ctx, &awssns.PublishInput{TopicArn: arn, Message: aws.String(`{"source":"shop"}`)}); err == nil {
			t.Error("Publish has reached the bus")
		}
		_, _ = r.SNS.DeleteTopic(ctx, &awssns.DeleteTopicInput{TopicArn: arn})
		do(sns.PublishEvents{Topic: bus.Topic(), Events: make([]sns.EventEntry, 1)}, []byte(`{"source":"shop"}`))
		topics, err := r.SNS.ListTopics(ctx, &awssns.ListTopicsInput{})
		testenv.Must(t, err)
		subscriptions, err := r.SNS.ListSubscriptions(ctx, &awssns.ListSubscriptionsInput{})
		testenv.Must(t, err)
		r.closeMinute()
		metrics, _ := r.Metrics.List(metricstore.Filter{Account: r.Account, Namespace: "AWS/SNS"}, "", 1)
		if len(topics.Topics)+len(subscriptions.Subscriptions)+len(metrics) > 0 {
			t.Errorf("got %v, %v and %v", topics.Topics, subscriptions.Subscriptions, metrics)
		}
		got := exported(t, b.Machine.Machine)
		omitted := `{"type":"omitted","what":"event buses: 1"}` + "\n" + `{"type":"omitted","what":"rules: 1"}` + "\n" +
			`{"type":"omitted","what":"schedule groups: 1"}`
		if strings.Count(got, `"type":"message"`) != 2 || !strings.Contains(got, omitted) || strings.Contains(got, "@") {
			t.Errorf("got the export %s", got)
		}
	})
}
