package raftfsm

import (
	"strings"
	"testing"
	"time"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func TestReadChangesNothing(t *testing.T) {
	m := ofVersion1(t)
	before, reads := m.FullDigest(), 0
	for _, c := range filledCommands() {
		o, err := m.Read(m.now.Add(time.Hour), c)
		if IsQuestion(c) {
			reads++
		}
		if readable := IsQuestion(c) || m.Lacks(c); readable != (err == nil) || readable && o.Index != m.index {
			t.Errorf("%T: got %+v, %v", c, o, err)
		}
	}
	if reads < 14 || m.FullDigest() != before {
		t.Errorf("%d reads, digest %v; want 14 at least, and %v", reads, m.FullDigest(), before)
	}
}

func TestLacksFollowsTheState(t *testing.T) {
	m, q, topic := newTestMachine(t), testQueue("x"), testTopic("x")
	empty := snapshotOf(t, m.Machine)
	check := func(when string, wantQueue, wantTopic bool) {
		t.Helper()
		for range 2 {
			if m.Lacks(sqs.PurgeQueue{Queue: q}) != wantQueue || m.Lacks(sns.TagResource{Topic: topic}) != wantTopic {
				t.Errorf("%s: want the queue lacking: %v, the topic: %v", when, wantQueue, wantTopic)
			}
		}
	}
	m.must(sqs.CreateQueue{Queue: q})
	check("queue made", false, true)
	m.must(sns.CreateTopic{Topic: topic})
	m.must(sqs.DeleteQueue{Queue: q})
	check("queue deleted", true, false)
	m.must(sns.DeleteTopic{Topic: topic})
	m.must(sqs.CreateQueue{Queue: q})
	check("topic deleted", false, true)
	if err := restore(m.Machine, empty); err != nil {
		t.Fatal(err)
	}
	check("restored", true, true)
}

func TestReadThatPanics(t *testing.T) {
	m := newTestMachine(t)
	m.letPanic, m.state.services[sqsIndex] = false, queueState{}
	if _, err := m.Read(m.now, sqs.ListQueues{}); err == nil || !strings.Contains(err.Error(), "ListQueues panicked") {
		t.Errorf("got %v", err)
	}
}
