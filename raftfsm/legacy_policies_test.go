package raftfsm

import (
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func machineInVersion(t *testing.T, version uint32) *testMachine {
	t.Helper()
	m, settings := &testMachine{t: t, bodies: newMemoryBodies(), now: testStart}, formedSettings()
	m.Machine, settings.Version = New(m.bodies, nil).WithoutRecovery(), version
	m.must(Form{ClusterID: "c-1", Settings: settings})
	return m
}

// denyProduction denies deliveries to a queue tagged env=prod. Under legacy semantics, deliveries do not see the tag.
const denyProduction = `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":"*","Action":"*"},` +
	`{"Effect":"Deny","Principal":"*","Action":"*","Condition":{"StringEquals":{"aws:ResourceTag/env":"prod"}}}]}`

// taggedQueueLog subscribes a queue that has the tag env=prod and the policy denyProduction. The returned function
// publishes a message and reports whether the queue received it.
func taggedQueueLog(m *testMachine) (delivers func() bool) {
	q := testQueue("tagged")
	m.must(sns.CreateTopic{Topic: testTopic("tagged")})
	m.subscribe(1, "tagged", q.Name)
	m.must(sqs.TagQueue{Queue: q, Tags: []sqs.Tag{{Key: "env", Value: "prod"}}})
	m.must(sqs.SetQueueAttributes{Queue: q, Attributes: []sqs.Attribute{{Name: sqs.Policy, Value: denyProduction}}})
	return func() bool {
		m.publish(sns.Message{TopicARN: topicARN("tagged"), Text: []byte("x")})
		return len(m.receive(q).Bodies) > 0
	}
}

func TestDeliveriesKeepTheirMeaningUntilThePolicyIsSetAgain(t *testing.T) {
	m, q := machineInVersion(t, 4), testQueue("tagged")
	delivers := taggedQueueLog(m)
	same := []sqs.Attribute{{Name: sqs.Policy, Value: denyProduction}}
	for i, step := range []struct {
		command Command
		want    bool
	}{
		{sqs.SetQueueAttributes{Queue: q, Attributes: same}, true}, // members may still be running the earlier release
		{SetVersion{Version: 5}, true},
		{sqs.CreateQueue{Queue: q, Attributes: same}, true},
		{sqs.SetQueueAttributes{Queue: q, Attributes: []sqs.Attribute{{Name: sqs.VisibilityTimeout, Value: "60"}}}, true},
		{sqs.ReplacePolicy{Queue: q, Old: denyProduction, New: denyProduction + " "}, true},
		{sqs.SetQueueAttributes{Queue: q, Attributes: same}, false},
		{sqs.UntagQueue{Queue: q, Keys: []string{"env"}}, true},
	} {
		m.must(step.command)
		before := delivers()
		m.restoreSelf()
		if after := delivers(); before != step.want || after != step.want {
			t.Errorf("step %d: delivers %t, and %t after a restart; want %t", i, before, after, step.want)
		}
	}
}

func TestEveryKindOfPolicyRecordsItsSemantics(t *testing.T) {
	const account, text = "000000000000", "{}"
	q, topic := testQueue("q"), testTopic("t")
	queuePolicy, topicPolicy := []sqs.Attribute{{Name: sqs.Policy, Value: text}}, []sns.Attribute{{Name: sns.Policy, Value: text}}
	create := []Command{sqs.CreateQueue{Queue: q, Attributes: queuePolicy}, sns.CreateTopic{Topic: topic, Attributes: topicPolicy}}
	identities := updateOf(iam.CreateUser{Account: account, User: "u"}, iam.CreatePolicy{Account: account, Policy: "p", Document: text},
		iam.PutUserPolicy{Account: account, User: "u", Policy: "p", Document: text})
	expect := func(m *testMachine, when string, want bool, commands ...Command) {
		t.Helper()
		for _, c := range commands {
			m.must(c)
		}
		for _, machine := range []*Machine{m.Machine, cloneOf(t, m)} {
			got := [...]bool{
				machine.Resource(QueueResource(q)).LegacyPolicy, machine.Resource(TopicResource(topic)).LegacyPolicy,
				machine.Identities().Policy(account, "p").Legacy, machine.Identities().User(account, "u").Inline[0].Legacy,
			}
			if got != [...]bool{want, want, want, want} {
				t.Errorf("%s: queue, topic, named and inline policy are legacy: %v; want %t", when, got, want)
			}
		}
	}
	expect(newTestMachine(t), "in a new cluster", false, append(create, identities)...)

	m := machineInVersion(t, 4)
	expect(m, "in state version 4", true, append(create, identities)...)
	expect(m, "after the upgrade", true, SetVersion{Version: 5})
	expect(m, "created again", true, create...)
	expect(m, "edited", true, sqs.ReplacePolicy{Queue: q, Old: text, New: text}, sns.ReplaceTopicPolicy{Topic: topic, Old: text, New: text},
		updateOf(iam.AttachPolicy{Account: account, User: "u", Policy: "p"}))
	decided := m.Resource(QueueResource(q)).Premise(false)
	expect(m, "set again", false, sqs.SetQueueAttributes{Queue: q, Attributes: queuePolicy}, sns.SetTopicAttributes{Topic: topic, Attribute: topicPolicy[0]},
		updateOf(iam.UpdatePolicy{Account: account, Policy: "p", Document: text}, iam.PutUserPolicy{Account: account, User: "u", Policy: "p", Document: text}))
	if m.Resource(QueueResource(q)).Premise(false) == decided {
		t.Error("a decision under the legacy policy still holds")
	}
}
