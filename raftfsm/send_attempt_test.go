package raftfsm

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"time"

	"holdfast.internal/sqs"
)

var retryWindow = SetSetting{Name: "send-retry-window", Value: "30s"}

// testAttempt returns a SendAttempt of two messages.
func testAttempt(call byte, retry bool) sqs.SendAttempt {
	return sqs.SendAttempt{Batch: testSend(testQueue("retried"), 2), Call: sqs.CallID{1: call}, Retry: retry}
}

// retryLog applies a call that is retried both within and after the retry window, and a call whose retry arrives before
// its first attempt.
func retryLog(m *testMachine) {
	m.must(retryWindow)
	m.must(sqs.CreateQueue{Queue: testQueue("retried")})
	m.must(testAttempt(1, false))
	m.must(testAttempt(1, true))
	m.now = m.now.Add(time.Minute)
	m.must(Tick{})
	m.must(testAttempt(1, true))
	m.must(testAttempt(2, true))
	m.must(testAttempt(2, false))
}

func TestSendAttemptsAreWatched(t *testing.T) {
	m := newTestMachine(t)
	var got []StepKind
	m.Watch(func(s Step) { got = append(got, s.Kind) })
	retryLog(m)
	sent, repeated := []StepKind{StepSent, StepSent}, []StepKind{StepDuplicate, StepDuplicate}
	if want := slices.Concat(sent, repeated, sent, sent, repeated); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestSendAttemptsOverARestore(t *testing.T) {
	m := newTestMachine(t)
	retryLog(m)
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

// Gateways treat a nonzero retry window as proof that every member supports SendAttempt.
func TestSendAttemptsWaitForTheirVersion(t *testing.T) {
	m := &testMachine{t: t, Machine: New(newMemoryBodies(), nil), now: testStart}
	seed := formedSettings()
	seed.Version, seed.Rules.SendRetryWindow = 3, time.Minute
	m.must(Form{ClusterID: "c-1", Settings: seed})
	if err := m.do(retryWindow).Err; err == nil || m.Settings().Rules.SendRetryWindow != 0 {
		t.Errorf("got %v and %+v, want a refusal and no window", err, m.Settings().Rules)
	}
	if err := m.InForce(sqs.SendAttempt{}); !errors.Is(err, ErrNotInForce) {
		t.Errorf("got %v, want %v", err, ErrNotInForce)
	}
	m.must(SetVersion{Version: 4})
	m.must(retryWindow)
}
