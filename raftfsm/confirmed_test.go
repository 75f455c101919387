package raftfsm

import (
	"bytes"
	"errors"
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"holdfast.internal/sqs"
)

var confirmedQueue = testQueue("confirmed")

func confirmedSend(key int) Confirmed {
	return Confirmed{Key: [16]byte{byte(key), byte(key >> 8)}, Command: testSend(confirmedQueue, 1)}
}

// confirmedLog applies a send that is repeated before and after its idempotency key expires, and a rejected purge.
func confirmedLog(m *testMachine) {
	m.must(sqs.CreateQueue{Queue: confirmedQueue})
	m.must(confirmedSend(1))
	m.must(confirmedSend(1))
	m.now = m.now.Add(2 * time.Minute)
	m.must(confirmedSend(1))
	m.receive(confirmedQueue)
	m.do(Confirmed{Seen: sqs.Seen{Messages: []sqs.SeenMessage{{Sequence: 1}}}, Command: sqs.PurgeQueue{Queue: confirmedQueue}})
}

func TestConfirmedOnce(t *testing.T) {
	m := newTestMachine(t)
	if m.do(confirmedSend(1)).Err == nil {
		t.Fatal("sent to no queue")
	}
	m.must(sqs.CreateQueue{Queue: confirmedQueue})
	first := m.must(confirmedSend(1)) // the earlier rejection did not consume the idempotency key
	m.now = m.now.Add(time.Minute)
	if again := m.must(confirmedSend(1)); !reflect.DeepEqual(again, first) || m.state.queues.LastSequence(confirmedQueue) != 1 {
		t.Errorf("got %+v, want %+v and one message", again, first)
	}
	m.now = m.now.Add(time.Second)
	for _, key := range []int{1, 2, 0, 0} {
		if o := m.must(confirmedSend(key)); o.Index != m.index {
			t.Errorf("key %d was taken for a repetition", key)
		}
	}
}

func TestConfirmationsAreBounded(t *testing.T) {
	m := newTestMachine(t)
	m.must(sqs.CreateQueue{Queue: confirmedQueue})
	for key := range maxConfirmations + 1 {
		m.must(confirmedSend(key + 1))
	}
	if second, first := m.must(confirmedSend(2)), m.must(confirmedSend(1)); second.Index == m.index-1 || first.Index != m.index {
		t.Errorf("got indexes %d and %d at %d, want the oldest key alone forgotten", first.Index, second.Index, m.index)
	}
}

func TestConfirmedNeedsWhatWasSeen(t *testing.T) {
	q := confirmedQueue
	for name, test := range map[string]struct {
		meanwhile []Command
		sequence  uint64
		want      sqs.Reason
	}{
		"another came": {[]Command{testSend(q, 1)}, 1, ""},
		"deleted":      {[]Command{sqs.DeleteQueue{Queue: q}}, 1, sqs.ReasonQueueDeletedSince},
		"made anew":    {[]Command{sqs.DeleteQueue{Queue: q}, sqs.CreateQueue{Queue: q}, testSend(q, 2)}, 1, sqs.ReasonQueueDeletedSince},
		"discarded":    {[]Command{sqs.DiscardMessage{Queue: q, Sequence: 1, Body: 1}}, 1, sqs.ReasonMessageLeftSince},
		"back again":   {[]Command{sqs.ReceiveMessage{Queue: q, MaxMessages: 1}}, 1, sqs.ReasonMessageReceivedSince},
		"sequence 0":   {nil, 0, sqs.ReasonMessageLeftSince},
		"far ahead":    {nil, math.MaxUint64, sqs.ReasonMessageLeftSince},
	} {
		m := newTestMachine(t)
		for _, c := range append([]Command{sqs.CreateQueue{Queue: q}, testSend(q, 2)}, test.meanwhile...) {
			m.must(c)
			m.now = m.now.Add(2 * time.Minute)
		}
		changed := false
		m.Watch(func(Step) { changed = true })
		seen := sqs.Seen{Incarnation: 1, Messages: []sqs.SeenMessage{{Sequence: 2}, {Sequence: test.sequence}}}
		var got sqs.Reason
		if e, ok := errors.AsType[*sqs.Error](m.do(Confirmed{Seen: seen, Command: sqs.PurgeQueue{Queue: q}}).Err); ok {
			got = e.Reason
		}
		if got != test.want || changed != (test.want == "") {
			t.Errorf("%s: got %q, changed: %t; want %q", name, got, changed, test.want)
		}
	}
}

func TestPanicOfAConditionIsIsolated(t *testing.T) {
	m := newTestMachine(t)
	m.letPanic = false
	m.must(sqs.CreateQueue{Queue: confirmedQueue})
	m.must(testSend(confirmedQueue, 1))
	m.receive(confirmedQueue)
	m.spoilField(confirmedQueue, "records")
	o := m.do(Confirmed{Seen: sqs.Seen{Messages: []sqs.SeenMessage{{Sequence: 1}}}, Command: sqs.PurgeQueue{Queue: confirmedQueue}})
	if report, _ := m.LastPanic(); !isCode(o.Err, sqs.InternalFailure) || report.Command != "Confirmed" {
		t.Errorf("got %v and a panic of %q, want a failure of the condition", o.Err, report.Command)
	}
}

func TestConfirmationsOverARestore(t *testing.T) {
	m := newTestMachine(t)
	confirmedLog(m)
	replica := New(newMemoryBodies(), nil)
	for _, entry := range m.log {
		replica.Apply(entry)
		if err := restore(replica, snapshotOf(t, replica)); err != nil {
			t.Fatal(err)
		}
	}
	if !bytes.Equal(snapshotOf(t, replica), snapshotOf(t, m.Machine)) {
		t.Error("a replica that was restored after every entry differs")
	}
}

func TestConfirmableKinds(t *testing.T) {
	want := []string{
		"1 SendMessageBatch", "10 DeleteQueue", "11 PurgeQueue", "131 StartCarefulMoveTask", "133 ParkGroup", "134 UnparkGroup", "135 UnparkGroups",
		"17 StartMessageMoveTask", "21 RedriveMessage", "24 DiscardMessage", "30 PublishBatch",
	}
	if got := rows(confirmableKinds); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if _, err := AppendCommand(nil, Confirmed{Command: Confirmed{Command: sqs.PurgeQueue{}}}, nil); !errors.Is(err, errKind) {
		t.Errorf("one in another: got %v, want %v", err, errKind)
	}
	publish := Confirmed{Command: filledPublish()}
	encoded, err := AppendCommand(nil, publish, bodiesFor(publish))
	if got := newTestMachine(t).FanOut(encoded); got != 2 || err != nil {
		t.Errorf("got a fan-out of %d, %v; want 2", got, err)
	}
}
