package httpapi

import (
	"errors"
	"maps"
	"slices"
	"testing"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// ActionsOf are the names of all actions of SQS or SNS.
func ActionsOf(service string) []string {
	if service == serviceSNS {
		return slices.Sorted(maps.Keys(snsActions))
	}
	return slices.Sorted(maps.Keys(sqsActions))
}

// Decider returns a function that decides, as for a request, whether a user may send to a queue.
func (s *Server) Decider(keyID string, queue sqs.QueueKey) func() error {
	identities := s.broker.Identities()
	user, _ := identities.Key(keyID)
	r := &request{server: s, settings: s.broker.Settings()}
	r.caller = caller{account: user.Account, signed: true, keyID: keyID, user: user, identities: identities}
	return func() error {
		r.beginDecision()
		return r.useQueue("sqs:SendMessage", queue)
	}
}

func TestWhatWasNotDecidedIsRefused(t *testing.T) {
	r := &request{name: "New", action: &action{namespace: sqsNamespace}, settings: raftfsm.Settings{Access: raftfsm.PoliciesEnforce}}
	if err := r.applyRule(); !errors.Is(err, errUndecided) {
		t.Errorf("action without a rule: got %v", err)
	}
	if _, err := do[any](r, sqs.ListQueues{}); !errors.Is(err, errUndecided) {
		t.Errorf("command without a decision: got %v", err)
	}
	r.decision.allowed = true
	if _, err := do[any](r, sqs.DeleteQueue{Queue: sqs.QueueKey{Name: "other"}}); !errors.Is(err, errUndecided) {
		t.Errorf("command about another queue: got %v", err)
	}
}
