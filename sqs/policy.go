package sqs

import "holdfast.internal/internal/pure/semantics"

// ReplacePolicy is a compare-and-swap of a queue's access policy, used by AddPermission and RemovePermission. It counts
// as an edit, so a policy keeps its legacy and predates-Deny flags (see HasLegacyPolicy and PolicyPredatesDeny).
type ReplacePolicy struct {
	Queue    QueueKey
	Old, New string // canonical policy text; empty means no policy
}

// ReplacePolicyResult holds the queue's policy after the command.
type ReplacePolicyResult struct {
	Replaced bool
	Policy   string // empty if the queue has no policy
}

// Target implements Command.
func (c ReplacePolicy) Target() QueueKey { return c.Queue }

func (ReplacePolicyResult) sqsResult() {}

// apply returns the current policy unchanged if it differs from c.Old, so that the caller can redo its edit and retry.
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

// Policies yields the access policies of all queues that have one. It is read-only.
func (s *State) Policies(yield func(queue QueueKey, text string) bool) {
	for _, q := range s.directory {
		if q.settings.policy != "" && !yield(q.key, q.settings.policy) {
			return
		}
	}
}

// Policy returns a queue's access policy, or "" if it has none, and whether the queue exists. It is read-only.
func (s *State) Policy(key QueueKey) (string, bool) {
	q := s.queues[key]
	if q == nil {
		return "", false
	}
	return q.settings.policy, true
}

// HasLegacyPolicy reports whether a queue's policy has the semantics of earlier releases. It is read-only.
func (s *State) HasLegacyPolicy(key QueueKey) bool {
	q := s.queues[key]
	return q != nil && q.settings.legacyPolicy
}

// PolicyPredatesDeny reports whether a queue's policy was last set before state version 6. It is read-only.
func (s *State) PolicyPredatesDeny(key QueueKey) bool {
	q := s.queues[key]
	return q != nil && q.settings.policyPredatesDeny
}
