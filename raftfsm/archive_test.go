package raftfsm

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"testing"
	"time"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// archiving creates a topic with an archive, and returns a ReplayPolicy that replays the whole archive.
func (m *testMachine) archiving(topic string) sns.Attribute {
	m.must(sns.CreateTopic{Topic: testTopic(topic), Attributes: []sns.Attribute{
		{Name: sns.ArchivePolicy, Value: `{"MessageRetentionPeriod":1}`}, {Name: sns.FifoTopic, Value: "true"},
	}})
	from := time.UnixMilli(int64(m.state.now)).UTC().Format(time.RFC3339Nano)
	return sns.Attribute{Name: sns.ReplayPolicy, Value: `{"PointType":"Timestamp","StartingPoint":"` + from + `"}`}
}

func (m *testMachine) publishInGroup(topic, id string, attributes ...string) {
	message := sns.Message{TopicARN: topicARN(topic), Text: []byte(id), GroupID: "g", DeduplicationID: id}
	for _, name := range attributes {
		message.Attributes = append(message.Attributes, sns.MessageAttribute{Name: name, DataType: "String", Value: []byte("own")})
	}
	m.publish(message)
}

// archiveLog replays three messages into a queue with raw delivery while a fourth is published, and leaves a second
// replay running.
func archiveLog(m *testMachine) {
	const topic = "archived.fifo"
	policy := m.archiving(topic)
	m.publishInGroup(topic, "plain")
	m.publishInGroup(topic, "named", "Replayed")
	m.publishInGroup(topic, "full", "a", "b", "c", "d", "e", "f", "g", "h", "i", "j")
	m.subscribe(1, topic, "replayed.fifo", policy, sns.Attribute{Name: sns.RawMessageDelivery, Value: "true"})
	m.subscribe(2, topic, "behind", policy)
	plan := m.state.topics.PlanReplay(sns.ReplayKey{Topic: testTopic(topic), Subscription: subscriptionID(1)})
	for _, body := range plan.Bodies {
		fetch, _ := m.resolve(body, sqs.Copy{})
		record, err := fetch()
		if err != nil || plan.Add(record) != nil {
			m.t.Fatalf("body %d cannot be read: %v", body, err)
		}
	}
	m.publishInGroup(topic, "new")
	m.must(plan.Step)
}

func TestRawCopiesOfAReplay(t *testing.T) {
	m := newTestMachine(t)
	archiveLog(m)
	if err := m.Restore(io.NopCloser(bytes.NewReader(snapshotOf(t, m.Machine)))); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, c := range m.contents("replayed.fifo") {
		text := c.DeduplicationID
		for _, a := range c.Attributes {
			if a.Name == "Replayed" {
				text += fmt.Sprintf(" %s", a.Value)
			}
		}
		got = append(got, text)
	}
	if want := []string{"plain:replay:1:1 true", "named:replay:1:2 own", "full:replay:1:3", "new:replay:1:4"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestArchivesKeepTheirBodiesAlive(t *testing.T) {
	m := newTestMachine(t)
	topics := []string{"a.fifo", "b.fifo", "c.fifo", "d.fifo"}
	for i := range 8 {
		m.archiving(topics[i%4])
		m.publishInGroup(topics[i%4], fmt.Sprint(i))
	}
	m.must(sns.SetTopicAttributes{Topic: testTopic("b.fifo"), Attribute: sns.Attribute{Name: sns.ArchivePolicy}})
	var got []uint64
	for first, count := range m.LiveBodies() {
		for i := range count {
			got = append(got, first+i)
		}
	}
	if want := []uint64{1, 3, 4, 5, 7, 8}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
