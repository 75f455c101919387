package sns

// ReplaceTopicPolicy gives a topic another access policy, but only while it
// has the one that the new one was made of. AddPermission and
// RemovePermission are carried out by it.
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

func (c ReplaceTopicPolicy) apply(s *State, _ Moment) (Result, *Error) {
	t, err := s.sound(c.Topic)
	if err != nil {
		return nil, err
	}
	current := t.attributes.value(Policy)
	if current != c.Old {
		return ReplaceTopicPolicyResult{Policy: current}, nil
	}
	t.attributes = t.attributes.with(Policy, c.New)
	return ReplaceTopicPolicyResult{Replaced: true, Policy: c.New}, nil
}

// boundedPolicy takes an access policy as it was given: whoever makes the command
// has checked it. There is always one, so it cannot be reset to none. One that fits
// only without its white space loses that.
func boundedPolicy(value string) (string, *Error) {
	if len(value) > MaxPolicySize {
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

// DefaultPolicy is the access policy of a topic that was given none (AWS recording
// test_create_topic_with_attributes).
func DefaultPolicy(region string, topic TopicKey) string {
	return `{"Version":"2008-10-17","Id":"__default_policy_ID","Statement":[{"Sid":"__default_statement_ID","Effect":"Allow",` +
		`"Principal":{"AWS":"*"},"Action":["SNS:GetTopicAttributes","SNS:SetTopicAttributes","SNS:AddPermission",` +
		`"SNS:RemovePermission","SNS:DeleteTopic","SNS:Subscribe","SNS:ListSubscriptionsByTopic","SNS:Publish"],` +
		`"Resource":"` + TopicARN(region, topic) + `","Condition":{"StringEquals":{"AWS:SourceOwner":"` + topic.Account + `"}}}]}`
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
