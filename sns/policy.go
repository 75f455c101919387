package sns

import (
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/semantics"
)

// ReplaceTopicPolicy gives a topic another access policy, but only while it
// has the one that the new one was made of. AddPermission and
// RemovePermission are carried out by it. It is an edit, so it does not change whether a policy is legacy or predates Deny.
type ReplaceTopicPolicy struct {
	Topic    TopicKey
	Old, New string // empty stands for the default policy
}

// ReplaceTopicPolicyResult has the policy that the topic has now.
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

// maxPaddedPolicy is the largest access policy with its white space, in bytes. It is our own limit.
const maxPaddedPolicy = 512 << 10

// boundedPolicy takes an access policy as it was given: whoever makes the command
// has checked it. There is always one, so it cannot be reset to none. One that fits
// only without its white space loses that.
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

// DefaultPolicyIn is the access policy of a topic that was given none (AWS recording
// test_create_topic_with_attributes).
func DefaultPolicyIn(scope arns.Scope, topic TopicKey) string {
	return `{"Version":"2008-10-17","Id":"__default_policy_ID","Statement":[{"Sid":"__default_statement_ID","Effect":"Allow",` +
		`"Principal":{"AWS":"*"},"Action":["SNS:GetTopicAttributes","SNS:SetTopicAttributes","SNS:AddPermission",` +
		`"SNS:RemovePermission","SNS:DeleteTopic","SNS:Subscribe","SNS:ListSubscriptionsByTopic","SNS:Publish"],` +
		`"Resource":"` + scope.Topic(topic) + `","Condition":{"StringEquals":{"AWS:SourceOwner":"` + topic.Account + `"}}}]}`
}

// Policy returns the access policy of a topic; empty if it has the default one, false if
// there is no such topic. It only reads.
func (s *State) Policy(key TopicKey) (string, bool) {
	t := s.topics[key]
	if t == nil {
		return "", false
	}
	return t.attributes.value(Policy), true
}

// HasLegacyPolicy reports whether a topic's policy has the semantics of earlier releases. It only reads.
func (s *State) HasLegacyPolicy(key TopicKey) bool {
	t := s.topics[key]
	return t != nil && t.legacyPolicy
}

// PolicyPredatesDeny reports whether a topic's policy was last set before state version 6. It only reads.
func (s *State) PolicyPredatesDeny(key TopicKey) bool {
	t := s.topics[key]
	return t != nil && t.policyPredatesDeny
}

// notePolicySet records the semantics of a policy that was set just now.
func (h *header) notePolicySet(version uint32) {
	h.legacyPolicy = h.attributes.value(Policy) != "" && semantics.IsLegacy(version)
	h.policyPredatesDeny = h.attributes.value(Policy) != "" && semantics.PredatesDeny(version)
}
