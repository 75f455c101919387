package raftfsm

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const testGap = 1<<40 + 12345

// continueAfterGap skips gap identifiers and reloads the machine from its snapshot, as restoring a backup does.
func (m *testMachine) continueAfterGap(gap uint64) {
	m.t.Helper()
	m.SkipIdentifiers(gap)
	m.restoreSelf()
}

// replayAll runs the replay of a subscription to its end.
func (m *testMachine) replayAll(topic string, subscription int) {
	m.t.Helper()
	plan := m.state.topics.PlanReplay(sns.ReplayKey{Topic: testTopic(topic), Subscription: subscriptionID(subscription)})
	for _, body := range plan.Bodies {
		fetch, _ := m.resolve(body, sqs.Copy{})
		if record, err := fetch(); err != nil || plan.Add(record) != nil {
			m.t.Fatalf("body %d cannot be read: %v", body, err)
		}
	}
	m.must(plan.Step)
}

// The same commands at the same cluster time must produce different identifiers for each gap size.
func TestSkippedIdentifiersAreNotReused(t *testing.T) {
	const topic = "archived.fifo"
	seen := map[string]uint64{}
	for _, gap := range []uint64{0, testGap, 2 * testGap} {
		m := newTestMachine(t)
		hook := m.subscribeEndpoint(1, sns.Lambda)
		policy := m.archiving(topic)
		m.publishInGroup(topic, "before")
		m.subscribe(2, topic, "replayed")
		m.continueAfterGap(gap)

		m.publishTexts("hooks", 1)
		job := m.state.topics.Jobs(m.now, sns.JobQuery{Topic: hook.Topic, Limit: 1}, nil).Jobs[0]
		user := m.must(updateOf(iam.CreateUser{Account: m.Settings().Account, User: "app"})).Result.(iam.Updated)
		m.must(sns.SetSubscriptionAttributes{Topic: testTopic(topic), Subscription: subscriptionID(2), Attribute: policy})
		m.replayAll(topic, 2)
		for _, id := range []string{
			fmt.Sprint("job ", job.Number), "user " + user.ID, "replayed copy " + uuidText(m.contents("replayed")[0].MessageID),
		} {
			if other, reused := seen[id]; reused {
				t.Errorf("%s is issued after gaps of %d and %d", id, other, gap)
			}
			seen[id] = gap
		}
	}
}

func TestReplayContinuesAcrossSkippedIdentifiers(t *testing.T) {
	const topic = "archived.fifo"
	m := newTestMachine(t)
	policy := m.archiving(topic)
	m.publishInGroup(topic, "archived")
	m.subscribe(1, topic, "running", policy)
	m.publishInGroup(topic, "during the replay")
	m.continueAfterGap(testGap)
	m.publishInGroup(topic, "restored")
	m.subscribe(2, topic, "later", policy)
	m.restoreSelf()

	const base = 1_000_000_000_000_000_000
	for i, queue := range []string{"running", "later"} {
		m.replayAll(topic, i+1)
		var got []string
		for _, c := range m.contents(queue) {
			var envelope struct {
				SequenceNumber string
				Replayed       any
			}
			if err := json.Unmarshal(c.Body, &envelope); err != nil {
				t.Fatal(err)
			}
			got = append(got, fmt.Sprint(envelope.SequenceNumber, " ", envelope.Replayed != nil))
		}
		later := fmt.Sprint(" ", queue == "later")
		want := []string{sns.SequenceText(base+1) + " true", sns.SequenceText(base+2) + later, sns.SequenceText(base+testGap+3) + later}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got sequence numbers and replay marks %q, want %q", queue, got, want)
		}
	}
}

// A cluster held at an older version by state-version-limit keeps that version, and its snapshot preserves the gap in
// the identifiers.
func TestSkipIdentifiersInEveryStateVersion(t *testing.T) {
	for version := uint32(RollingVersion); version <= StateVersion; version++ {
		old := replay(t, fmt.Sprintf("testdata/logs/v%d.log", version))
		next := old.NextBody()
		old.SkipIdentifiers(testGap)
		restored := New(newMemoryBodies(), nil)
		if err := restore(restored, snapshotOf(t, old)); err != nil {
			t.Fatalf("version %d: %v", version, err)
		}
		if restored.Version() != version || restored.NextBody() != next+testGap {
			t.Errorf("version %d: got version %d and next body %d, want %d", version, restored.Version(), restored.NextBody(), next+testGap)
		}
	}
}
