package raftfsm

import (
	"errors"
	"reflect"
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

var (
	guardedQueue = testQueue("guarded")
	guardedTopic = sns.TopicKey(guardedQueue)
)

// enforcing enables access enforcement and creates a user, a queue and a topic. It returns the preconditions of an
// authorization decision about them.
func (m *testMachine) enforcing(withTags bool) Premises {
	account := guardedQueue.Account
	m.must(SetSetting{"access", "enforce"})
	m.must(iam.Update{Changes: []iam.Change{
		iam.CreateUser{Account: account, User: "guarded"},
		iam.AddKey{Account: account, User: "guarded", ID: "GUARDED", Secret: iam.Secret{Data: "a-secret-of-some-length"}},
	}})
	m.must(sqs.CreateQueue{Queue: guardedQueue, Tags: []sqs.Tag{{Key: "k", Value: "v"}}})
	m.must(sns.CreateTopic{Topic: guardedTopic, Tags: []sns.Tag{{Key: "k", Value: "v"}}})
	user, _ := m.Identities().Key("GUARDED")
	return Premises{true, "GUARDED", user.Revision, []ResourcePremise{
		m.Resource(QueueResource(guardedQueue)).Premise(withTags), m.Resource(TopicResource(guardedTopic)).Premise(withTags),
	}}
}

func TestWhatOutdatesPremises(t *testing.T) {
	const (
		never = iota
		ifTagsWereRead
		always
	)
	q, topic, account := guardedQueue, guardedTopic, guardedQueue.Account
	update := func(c iam.Change) Command { return iam.Update{Changes: []iam.Change{c}} }
	for _, c := range []struct {
		outdates int
		change   Command
	}{
		{always, SetSetting{"access", "open"}},
		{always, update(iam.SetKeyActive{Account: account, User: "guarded", ID: "GUARDED"})},
		{always, update(iam.DeleteKey{Account: account, User: "guarded", ID: "GUARDED"})},
		{always, update(iam.PutUserPolicy{Account: account, User: "guarded", Policy: "p", Document: "{}"})},
		{always, sqs.SetQueueAttributes{Queue: q, Attributes: []sqs.Attribute{{Name: sqs.Policy, Value: "{}"}}}},
		{always, sqs.ReplacePolicy{Queue: q, New: "{}"}},
		{always, sns.SetTopicAttributes{Topic: topic, Attribute: sns.Attribute{Name: sns.Policy, Value: "{}"}}},
		{always, sns.ReplaceTopicPolicy{Topic: topic, New: "{}"}},
		{ifTagsWereRead, sqs.TagQueue{Queue: q, Tags: []sqs.Tag{{Key: "k", Value: "w"}}}},
		{ifTagsWereRead, sqs.UntagQueue{Queue: q, Keys: []string{"k"}}},
		{ifTagsWereRead, sqs.DeleteQueue{Queue: q}},
		{ifTagsWereRead, sns.TagResource{Topic: topic, Tags: []sns.Tag{{Key: "k", Value: "w"}}}},
		{ifTagsWereRead, sns.UntagResource{Topic: topic, Keys: []string{"k"}}},
		{ifTagsWereRead, sns.DeleteTopic{Topic: topic}},
		{never, update(iam.CreateUser{Account: account, User: "other"})},
		{never, sqs.CreateQueue{Queue: testQueue("other"), Attributes: []sqs.Attribute{{Name: sqs.Policy, Value: "{}"}}}},
		{never, sqs.SetQueueAttributes{Queue: q, Attributes: []sqs.Attribute{{Name: sqs.DelaySeconds, Value: "1"}}}},
	} {
		for _, withTags := range []bool{false, true} {
			m := newTestMachine(t)
			p, want := m.enforcing(withTags), c.outdates == always || c.outdates == ifTagsWereRead && withTags
			made := sqs.CreateQueue{Queue: testQueue("made")}
			outcomes := m.Apply(m.entry(c.change, &Guarded{p, made})).(*Applied).Outcomes
			asked, _ := m.Read(m.now, &Guarded{p, Probe()})
			got := [...]bool{errors.Is(outcomes[1].Err, ErrOutdated), !m.state.queues.Has(made.Queue), errors.Is(asked.Err, ErrOutdated), !m.Holds(&p)}
			if outcomes[0].Err != nil || got != [...]bool{want, want, want, want} {
				t.Errorf("%T%+[1]v (%v), tags read %v: outdated %v, want %v", c.change, outcomes[0].Err, withTags, got, want)
			}
		}
	}
}

// A repeated operation returns its first response. Otherwise a request that is authorized again could execute twice.
func TestRepetitionKeepsItsFirstResponse(t *testing.T) {
	m := newTestMachine(t)
	send := &Guarded{m.enforcing(false), testSend(guardedQueue, 1)}
	m.must(OpenSession{Session: 1, Node: "n1"})
	expect := func(number uint64, want error) {
		t.Helper()
		if o := m.as(Origin{Session: 1, Number: number}, send); !errors.Is(o.Err, want) {
			t.Errorf("number %d: got %v, want %v", number, o.Err, want)
		}
	}
	expect(1, nil)
	m.must(sqs.ReplacePolicy{Queue: guardedQueue, New: "{}"})
	expect(1, nil)
	expect(2, ErrOutdated)
	m.must(sqs.ReplacePolicy{Queue: guardedQueue, Old: "{}"})
	expect(2, ErrOutdated)
	expect(3, nil)
}

func TestGuardTravels(t *testing.T) {
	m := newTestMachine(t)
	for _, p := range []Premises{{}, m.enforcing(true)} {
		want := &Guarded{p, sns.PublishBatch{Topic: guardedTopic, Entries: make([]sns.PublishEntry, 3)}}
		b, _ := AppendQuestion(nil, want)
		if got, err := DecodeGuarded(b); !reflect.DeepEqual(got, want) || m.FanOut(b) != 3 {
			t.Errorf("got %+v, %v and %d steps; want %+v and 3", got, err, m.FanOut(b), want)
		}
		for cut := range b {
			if _, err := DecodeGuarded(b[:cut]); err == nil {
				t.Errorf("%d of %d bytes were decoded", cut, len(b))
			}
		}
	}
}

// TestGuardBytes pins the on-disk encoding of preconditions and their fingerprints.
func TestGuardBytes(t *testing.T) {
	const want = "x\x01\x03KEY\a\x01\f000000000000\aguarded\x00\x8a\xcf\u036d\xb5\xf4\u06c9D\x01\xdd\xf7\xb2\xf5\x85\xbb\u0102:\x05"
	m := machineInVersion(t, GuardVersion)
	m.enforcing(true)
	m.must(sqs.ReplacePolicy{Queue: guardedQueue, New: "{}"})
	p := Premises{true, "KEY", 7, []ResourcePremise{m.Resource(QueueResource(guardedQueue)).Premise(true)}}
	if got, _ := AppendCommand(nil, &Guarded{p, Tick{}}, nil); string(got) != want {
		t.Errorf("got %+q, want %+q", got, want)
	}
}
