package raftfsm

import (
	"errors"
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// withNil runs f with *part set to nil, so that the first use of that part of the machine panics.
func withNil[T any](part **T, f func()) {
	kept := *part
	defer func() { *part = kept }()
	*part = nil
	f()
}

func isolatingMachine(t *testing.T) *testMachine {
	t.Helper()
	m := newTestMachine(t)
	m.letPanic = false
	m.must(OpenSession{Session: 7})
	m.must(sqs.CreateQueue{Queue: testQueue("q")})
	return m
}

func (m *testMachine) expectPanicOf(command string) {
	m.t.Helper()
	if report, _ := m.LastPanic(); report.Command != command {
		m.t.Errorf("got a panic of %q, want one of %s", report.Command, command)
	}
}

func TestPanicInIAMUpdateFailsOnlyThatUpdate(t *testing.T) {
	m := isolatingMachine(t)
	before, create := m.Identities(), updateOf(iam.CreateUser{Account: m.Settings().Account, User: "app"})
	var o Outcome
	withNil(&m.state.identities.State, func() { o = m.as(Origin{Session: 7, Number: 1}, create) })
	if e, ok := errors.AsType[*iam.Error](o.Err); !ok || e.Code != iam.ServiceFailure || m.Identities() != before {
		t.Errorf("got %v, want %s and unchanged identities", o.Err, iam.ServiceFailure)
	}
	m.expectPanicOf("UpdateIdentities")
	m.must(create)
	m.restoreSelf() // the session's cached error must survive a snapshot
}

func TestPanicInSettingFailsOnlyThatCommand(t *testing.T) {
	m := isolatingMachine(t)
	set := SetSetting{Name: "access", Value: "enforce"}
	var o Outcome
	withNil(&m.state.queues, func() { o = m.do(set) })
	if !isCode(o.Err, sqs.InternalFailure) || m.Settings().Access != PoliciesOpen {
		t.Errorf("got %v and access %s, want %s and no change", o.Err, m.Settings().Access, sqs.InternalFailure)
	}
	m.expectPanicOf("SetSetting")
	m.must(set)
}

func TestPanicInPolicyParserDoesNotFailTheCommand(t *testing.T) {
	m := isolatingMachine(t)
	withNil(&m.permissions.Cache, func() { m.must(sqs.CreateQueue{Queue: testQueue("other")}) })
	m.expectPanicOf("ParsePolicy")
}

func TestPanicInRepeatedReceiveExecutesItAgain(t *testing.T) {
	m, origin := isolatingMachine(t), Origin{Session: 7, Number: 1}
	receive := sqs.ReceiveMessage{Queue: testQueue("q"), MaxMessages: 1, VisibilityTimeout: sqs.QueueDefault}
	m.must(testSend(receive.Queue, 1))
	received := m.as(origin, receive).Result
	withNil(&m.state.queues, func() {
		if m.repeatResponse(new(Outcome), receive, kept{result: received}) {
			t.Error("the kept result was returned")
		}
	})
	m.expectPanicOf("CheckReceipt")
}

// A watcher runs on only one replica, so its panic must not change that replica's state.
func TestPanicInWatcherDoesNotChangeTheState(t *testing.T) {
	watched, other := isolatingMachine(t), isolatingMachine(t)
	watched.Watch(func(Step) { panic("planted") })
	for _, m := range []*testMachine{watched, other} {
		m.must(sns.CreateTopic{Topic: testTopic("t")})
		m.subscribe(1, "t", "q")
		m.publishTexts("t", 1)
		m.receive(testQueue("q"))
	}
	watched.expectPanicOf("Watch")
	if got, want := watched.FullDigest(), other.FullDigest(); got != want {
		t.Errorf("got digest %v, want %v", got, want)
	}
}
