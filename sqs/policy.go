package sqs

import "holdfast.internal/internal/pure/semantics"

// ReplacePolicy gives a queue another access policy, but only while it has
// the one that the new one was made of. AddPermission and RemovePermission
// are carried out by it. It is an edit, so it does not change whether a policy is legacy or predates Deny.
type ReplacePolicy struct {
	Queue    QueueKey
	Old, New string // canonical; empty stands for no policy
}

// ReplacePolicyResult has the policy that the queue has now.
type ReplacePolicyResult struct {
	Replaced bool
	Policy   string // empty: none
}

// Target implements Command.
func (c ReplacePolicy) Target() QueueKey { return c.Queue }

func (ReplacePolicyResult) sqsResult() {}

// apply answers with the present policy when it is not the one that the
// new one was made of; the caller makes another then.
func (c ReplacePolicy) apply(s *State, at Moment) (Result, []Event, *Error) {
	q, err := s.sound(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	if q.settings.policy != c.Old {
		return ReplacePolicyResult{Policy: q.settings.policy}, nil, nil
	}
	q.settings.legacyPolicy = c.New != "" && (q.settings.legacyPolicy || semantics.IsLegacy(at.Version))
	q.settings.policyPredatesDeny = c.New != "" && (q.settings.policyPredatesDeny || semantics.PredatesDeny(at.Version))
	q.settings.policy, q.modifiedAt = c.New, at.Now
	return ReplacePolicyResult{Replaced: true, Policy: c.New}, nil, nil
}

// Policies yields the access policies of all queues that have one. It only reads.
func (s *State) Policies(yield func(queue QueueKey, text string) bool) {
	for _, q := range s.directory {
		if q.settings.policy != "" && !yield(q.key, q.settings.policy) {
			return
		}
	}
}

// Policy returns the access policy of a queue; empty if it has none, false if
// there is no such queue. It only reads.
func (s *State) Policy(key QueueKey) (string, bool) {
	q := s.queues[key]
	if q == nil {
		return "", false
	}
	return q.settings.policy, true
}

// HasLegacyPolicy reports whether a queue's policy has the semantics of earlier releases. It only reads.
func (s *State) HasLegacyPolicy(key QueueKey) bool {
	q := s.queues[key]
	return q != nil && q.settings.legacyPolicy
}

// PolicyPredatesDeny reports whether a queue's policy was last set before state version 6. It only reads.
func (s *State) PolicyPredatesDeny(key QueueKey) bool {
	q := s.queues[key]
	return q != nil && q.settings.policyPredatesDeny
}
