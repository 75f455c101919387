package sns

// PutDataProtectionPolicy stores a policy, which nothing enforces.
type PutDataProtectionPolicy struct {
	Topic  TopicKey
	Policy string // from CanonicalDataProtectionPolicy; empty removes it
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

// GetDataProtectionPolicy asks for it.
type GetDataProtectionPolicy struct{ Topic TopicKey }

// GetDataProtectionPolicyResult has an empty Policy if there is none.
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

// CanonicalDataProtectionPolicy checks the outline of a data protection policy,
// which is stored and returned as it was given, and not enforced. A FIFO topic has
// none (SNS developer guide, "Message data protection").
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
