package target

// Sender is a resource on whose behalf a service sends to queues and topics: a rule, a schedule or an alarm.
type Sender struct {
	ARN string // whose service is the principal, as in events.amazonaws.com
	// HonorsDeny says that it was last written at semantics.DenyVersion or later.
	HonorsDeny bool
}

// Sender returns the rule or schedule of a target.
func (t *Target) Sender() Sender { return Sender{t.SourceARN, t.HonorsDeny} }

// Denial says whether an explicit Deny stops a sender or an event source mapping.
type Denial uint8

// The denials.
const (
	NotDenied Denial = iota
	Exempt           // a Deny matches, but access is open, or both the policy and what it denies predate semantics.DenyVersion
	Denied
)

// DenialOf returns the effect of a Deny that matches.
func DenialOf(enforced, honorsDeny, policyPredatesDeny bool) Denial {
	if !enforced || policyPredatesDeny && !honorsDeny {
		return Exempt
	}
	return Denied
}

// ExemptionText says, in a finding about a target, alarm or mapping, what must happen next for an Exempt
// Deny to apply. upgraded says that the cluster's state version is semantics.DenyVersion or later.
func ExemptionText(noun string, enforced, upgraded bool) string {
	text := "The Deny does not stop the " + noun + " yet, because "
	switch {
	case !enforced:
		return text + "access is open. Set access to enforce."
	case !upgraded:
		return text + "the cluster is below state version 6. Upgrade all nodes, and then set the policy again."
	}
	return text + "both were last written before state version 6. Set the policy again."
}
