package sns

// PutDataProtectionPolicy stores a topic's data protection policy. The policy is not enforced.
type PutDataProtectionPolicy struct {
	Topic  TopicKey
	Policy string // result of CanonicalDataProtectionPolicy; empty removes the policy
}

// Target implements Command.
func (c PutDataProtectionPolicy) Target() TopicKey { return c.Topic }

func (c PutDataProtectionPolicy) apply(s *State, _ Moment) (Result, *Error) {
	t, err := s.sound(c.Topic)
	if err != nil {
		return nil, err
	}
	t.dataProtection = c.Policy
	return Done{}, nil
}

// GetDataProtectionPolicy reads a topic's data protection policy.
type GetDataProtectionPolicy struct{ Topic TopicKey }

// GetDataProtectionPolicyResult holds the policy, which is empty if the topic has none.
type GetDataProtectionPolicyResult struct{ Policy string }

// Target implements Command.
func (c GetDataProtectionPolicy) Target() TopicKey { return c.Topic }

func (GetDataProtectionPolicy) readOnly() {}

func (GetDataProtectionPolicyResult) snsResult() {}

func (c GetDataProtectionPolicy) apply(s *State, _ Moment) (Result, *Error) {
	t, err := s.sound(c.Topic)
	if err != nil {
		return nil, err
	}
	return GetDataProtectionPolicyResult{Policy: t.dataProtection}, nil
}

// CanonicalDataProtectionPolicy checks the basic structure of a data protection policy, and returns it unchanged. The
// policy is stored, but not enforced. FIFO topics cannot have one (SNS developer guide, "Message data protection").
func CanonicalDataProtectionPolicy(topic TopicKey, value string) (string, *Error) {
	switch {
	case value == "":
		return "", nil
	case IsFIFO(topic.Name):
		return "", Invalid(ReasonProtectionOnFIFO)
	case len(value) > MaxPolicySize:
		return "", Invalid(ReasonValueTooLong, "DataProtectionPolicy", MaxPolicySize)
	}
	document, _ := parseMembers(value)
	statements, ok := elements(document.value("Statement"))
	if !ok || len(statements) == 0 || document.value("Name") == "" {
		return "", Invalid(ReasonProtectionMalformed)
	}
	for _, text := range statements {
		s, _ := parseMembers(text)
		if direction, _ := plain(s.value("DataDirection")); direction != "Inbound" && direction != "Outbound" {
			return "", Invalid(ReasonProtectionDirection)
		}
	}
	return value, nil
}
