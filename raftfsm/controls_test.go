package raftfsm

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"holdfast.internal/sqs"
)

// controlsLog applies every queue control command. It leaves a paused queue, a deferred message and parked groups, one
// of which has a changed head message.
func controlsLog(m *testMachine) {
	q, dlq := testQueue("controls.fifo"), testQueue("controls-dlq.fifo")
	fifo := sqs.Attribute{Name: sqs.FifoQueue, Value: "true"}
	redrive := sqs.Attribute{Name: sqs.RedrivePolicyAttribute, Value: "{}", Redrive: &sqs.RedrivePolicy{Target: dlq, MaxReceiveCount: 5}}
	m.must(sqs.CreateQueue{Queue: dlq, Attributes: []sqs.Attribute{fifo}})
	m.must(sqs.CreateQueue{Queue: q, Attributes: []sqs.Attribute{fifo, {Name: sqs.ParkAfterReceives, Value: "1"}, redrive}})
	send := testSend(q, 6)
	for i, group := range []string{"a", "b", "c", "d", "e", "e"} {
		send.Entries[i].GroupID, send.Entries[i].DeduplicationID = group, fmt.Sprint(i)
	}
	m.must(send)
	received := m.receive(q).Result.(sqs.ReceiveMessageResult).Messages
	m.must(sqs.ControlMessages{Queue: q, Entries: []sqs.ControlEntry{
		{Action: sqs.ActionDefer, Receipt: received[0].Receipt, Timeout: time.Hour},
		{Action: sqs.ActionDeadLetter, Receipt: received[1].Receipt},
		{Action: sqs.ActionPark, Receipt: received[2].Receipt},
		{Action: sqs.ActionChangeVisibility, Receipt: received[3].Receipt, Timeout: time.Second},
	}})
	m.now = m.now.Add(time.Minute)
	m.receive(q)
	m.must(sqs.SetQueueAttributes{Queue: q, Attributes: []sqs.Attribute{{Name: sqs.PausedUntil, Value: "forever"}}})
	unpark := Confirmed{Key: [16]byte{'u'}, Command: sqs.UnparkGroup{Queue: q, GroupID: "e", Head: sqs.HeadDelete}}
	m.must(unpark)
	m.must(sqs.ParkGroup{Queue: q, GroupID: "e"})
	m.must(unpark) // a repeated request, as from a double click
	m.must(sqs.UnparkGroups{Queue: q, Head: sqs.HeadDeadLetter, ParkedUpTo: m.now - 1})
	m.receive(q)

	q = testQueue("controls-head.fifo")
	m.must(sqs.CreateQueue{Queue: q, Attributes: []sqs.Attribute{fifo}})
	send = testSend(q, 2)
	for i := range send.Entries {
		send.Entries[i].GroupID, send.Entries[i].DeduplicationID = "f", fmt.Sprint("f", i)
	}
	head := m.must(send).Result.(sqs.SendMessageBatchResult).Entries[0]
	m.must(sqs.ParkGroup{Queue: q, GroupID: "f"})
	m.must(sqs.DiscardMessage{Queue: q, Sequence: 1, Body: head.Body})
}

func TestStepsOfQueueControls(t *testing.T) {
	m := newTestMachine(t)
	var got []string
	m.Watch(func(s Step) {
		if s.Kind != StepSent && s.Kind != StepReceived {
			got = append(got, fmt.Sprintf("%s %s%d", s.Kind, s.GroupID, s.Body))
		}
	})
	controlsLog(m)
	want := []string{
		"moved 2", "parked c3", "deferred 1", "changed 4", "parked d4", "parked e5",
		"unparked e5", "deleted 5", "parked e6", "unparked c3", "moved 3", "parked f7", "deleted 7",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if slices.ContainsFunc(m.events, func(e sqs.Event) bool { return e.Group != nil }) {
		t.Errorf("long polls were told about parked groups: %+v", m.events)
	}
}

func TestQueueControlsOverARestore(t *testing.T) {
	m := newTestMachine(t)
	controlsLog(m)
	replica := New(newMemoryBodies(), nil)
	for _, entry := range m.log {
		replica.Apply(entry)
		if err := restore(replica, snapshotOf(t, replica)); err != nil {
			t.Fatal(err)
		}
	}
	if replica.state.digest.sum != m.state.digest.sum || !bytes.Equal(snapshotOf(t, replica), snapshotOf(t, m.Machine)) {
		t.Error("a replica that was restored after every entry differs")
	}
	if d, _ := replica.state.queues.Describe(testQueue("controls.fifo"), m.now); d.ParkedGroups != 2 || d.PausedUntil != sqs.PausedForever {
		t.Errorf("got %+v, want a paused queue with two parked groups", d.QueueCensus)
	}
}

func TestQueueControlsNeedTheirVersion(t *testing.T) {
	m, settings := New(newMemoryBodies(), nil), formedSettings()
	settings.ClusterID, settings.Version = "c-1", sqs.ControlsVersion-1
	m.publish(settings)
	for _, c := range []Command{sqs.ControlMessages{}, sqs.ParkGroup{}, sqs.UnparkGroup{}, sqs.UnparkGroups{}, Confirmed{Command: sqs.UnparkGroup{}}} {
		if err := m.InForce(c); !errors.Is(err, ErrNotInForce) {
			t.Errorf("%#v: got %v, want %v", c, err, ErrNotInForce)
		}
	}
	if err := m.InForce(Confirmed{Command: sqs.PurgeQueue{}}); err != nil {
		t.Error(err)
	}
}
