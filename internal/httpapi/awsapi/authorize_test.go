package awsapi

import (
	"errors"
	"testing"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

func TestWhatWasNotDecidedIsRefused(t *testing.T) {
	r := &Request{Config: &Config{}, Action: &Action{Name: "New"}, Settings: raftfsm.Settings{Access: raftfsm.PoliciesEnforce}}
	if err := r.applyRule(); !errors.Is(err, errUndecided) {
		t.Errorf("action without a rule: got %v", err)
	}
	if _, err := Do[any](r, sqs.ListQueues{}); !errors.Is(err, errUndecided) {
		t.Errorf("command without a decision: got %v", err)
	}
	r.decision.allowed = true
	if _, err := Do[any](r, sqs.DeleteQueue{Queue: sqs.QueueKey{Name: "other"}}); !errors.Is(err, errUndecided) {
		t.Errorf("command about another queue: got %v", err)
	}
	if _, err := Do[any](r, struct{}{}); !errors.Is(err, errUndecided) {
		t.Errorf("command of a service that is not in the registry: got %v", err)
	}
	if _, err := r.Inspect(sqs.PurgeQueue{}); !errors.Is(err, errUndecided) {
		t.Errorf("change in place of a rule's read: got %v", err)
	}
	if _, err := r.Receive(sqs.ReceiveMessage{Queue: sqs.QueueKey{Name: "other"}}, 0); !errors.Is(err, errUndecided) {
		t.Errorf("receive from another queue: got %v", err)
	}
}
