package raftfsm

import (
	"strings"
	"testing"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sqs"
)

func TestDenialCostsTheSameStepsBeforeAndAfterThePolicyIsParsed(t *testing.T) {
	m, queue := newTestMachine(t), testQueue("q")
	resources := strings.Repeat(`"*a*0*x",`, 800) + `"*"`
	policy := `{"Version":"2012-10-17","Statement":[{"Effect":"Deny","Principal":"*","Action":"sqs:*","Resource":[` + resources + `]}]}`
	m.must(sqs.CreateQueue{Queue: queue, Attributes: []sqs.Attribute{{Name: sqs.Policy, Value: policy}}})
	m.must(SetSetting{Name: "access", Value: "enforce"})
	restored := New(newMemoryBodies(), nil)
	if err := restore(restored, snapshotOf(t, m.Machine)); err != nil {
		t.Fatal(err)
	}
	from := target.Sender{ARN: "arn:aws:events:us-east-1:" + queue.Account + ":rule/r"}
	_, want := m.denies(from, queueID(queue))
	for _, machine := range []*Machine{m.Machine, restored} {
		if denied, steps := machine.denies(from, queueID(queue)); !denied || steps != want || steps < 100 {
			t.Errorf("got %v in %d steps, want a denial in %d, and at least 100", denied, steps, want)
		}
	}
}
