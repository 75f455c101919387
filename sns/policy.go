package sns

import (
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/semantics"
)

// ReplaceTopicPolicy is a compare-and-swap of a topic's access policy, used to implement AddPermission and
// RemovePermission. It counts as an edit, so the policy keeps its legacy and predates-Deny semantics.
type ReplaceTopicPolicy struct {
	Topic    TopicKey
	Old, New string // empty stands for the default policy
}

// ReplaceTopicPolicyResult reports whether the swap happened, and holds the topic's current policy.
type ReplaceTopicPolicyResult struct {
	Replaced bool
	Policy   string // empty: the default policy
}

// Target implements Command.
func (c ReplaceTopicPolicy) Target() TopicKey { return c.Topic }

func (ReplaceTopicPolicyResult) snsResult() {}

func (c ReplaceTopicPolicy) apply(s *State, at Moment) (Result, *Error) {
	t, err := s.sound(c.Topic)
	if err != nil {
		return nil, err
	}
	current := t.attributes.value(Policy)
	if current != c.Old {
		return ReplaceTopicPolicyResult{Policy: current}, nil
	}
	t.attributes = t.attributes.with(Policy, c.New)
	t.legacyPolicy = c.New != "" && (t.legacyPolicy || semantics.IsLegacy(at.Version))
	t.policyPredatesDeny = c.New != "" && (t.policyPredatesDeny || semantics.PredatesDeny(at.Version))
	return ReplaceTopicPolicyResult{Replaced: true, Policy: c.New}, nil
}

// maxPaddedPolicy is Holdfast's own limit on the size of an access policy including white space, in bytes.
const maxPaddedPolicy = 512 << 10

// boundedPolicy checks only the size of an access policy, which the command's creator has already validated. An empty
// value is rejected, because a topic always has a policy. A policy that fits only without white space is compacted.
func boundedPolicy(value string) (string, *Error) {
	if len(value) > MaxPolicySize && len(value) <= maxPaddedPolicy {
		value = compacted(value)
	}
	switch {
	case value == "":
		return "", Invalid(ReasonPolicyEmpty)
	case len(value) > MaxPolicySize:
		return "", Invalid(ReasonPolicyTooLong, MaxPolicySize)
	}
	return value, nil
}

// DefaultPolicyIn returns a topic's default access policy (AWS recording test_create_topic_with_attributes).
func DefaultPolicyIn(scope arns.Scope, topic TopicKey) string {
	return `{"Version":"2008-10-17","Id":"__default_policy_ID","Statement":[{"Sid":"__default_statement_ID","Effect":"Allow",` +
		`"Principal":{"AWS":"*"},"Action":["SNS:GetTopicAttributes","SNS:SetTopicAttributes","SNS:AddPermission",` +
		`"SNS:RemovePermission","SNS:DeleteTopic","SNS:Subscribe","SNS:ListSubscriptionsByTopic","SNS:Publish"],` +
		`"Resource":"` + scope.Topic(topic) + `","Condition":{"StringEquals":{"AWS:SourceOwner":"` + topic.Account + `"}}}]}`
}

// Policy returns a topic's access policy, or "" if it has the default policy. It returns false if the topic does not
// exist. It is read-only.
func (s *State) Policy(key TopicKey) (string, bool) {
	t := s.topics[key]
	if t == nil {
		return "", false
	}
	return t.attributes.value(Policy), true
}

// HasLegacyPolicy reports whether a topic's policy has the semantics of earlier releases. It is read-only.
func (s *State) HasLegacyPolicy(key TopicKey) bool {
	t := s.topics[key]
	return t != nil && t.legacyPolicy
}

// PolicyPredatesDeny reports whether a topic's policy was last set before state version 6. It is read-only.
func (s *State) PolicyPredatesDeny(key TopicKey) bool {
	t := s.topics[key]
	return t != nil && t.policyPredatesDeny
}

// notePolicySet records which evaluation semantics apply to a policy that was just set in the given state version.
func (h *header) notePolicySet(version uint32) {
	h.legacyPolicy = h.attributes.value(Policy) != "" && semantics.IsLegacy(version)
	h.policyPredatesDeny = h.attributes.value(Policy) != "" && semantics.PredatesDeny(version)
}
