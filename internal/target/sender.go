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

// ExemptionText explains Exempt in a finding about a target, alarm or mapping.
func ExemptionText(noun string) string {
	return "The Deny does not stop the " + noun + " yet. It will when access is enforced and the " + noun +
		" or the policy has been written at state version 6 or later."
}
