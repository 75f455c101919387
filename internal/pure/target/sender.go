package target

// Sender is a resource on whose behalf a service sends to queues and topics: a rule, a schedule or an alarm.
type Sender struct {
	ARN string // the ARN's service determines the principal, such as events.amazonaws.com
	// HonorsDeny is true if the resource was last written at semantics.DenyVersion or later.
	HonorsDeny bool
}

// Sender returns the rule or schedule of a target.
func (t *Target) Sender() Sender { return Sender{t.SourceARN, t.HonorsDeny} }

// Denial describes whether an explicit Deny stops a sender or an event source mapping.
type Denial uint8

// The values of Denial.
const (
	NotDenied  Denial = iota
	Exempt            // a Deny matches, but both policy and sender predate semantics.DenyVersion
	Unenforced        // a Deny matches, and will apply once access is enforced
	Denied
)

// DenialOf returns the effect of a Deny that matches.
func DenialOf(enforced, honorsDeny, policyPredatesDeny bool) Denial {
	switch {
	case policyPredatesDeny && !honorsDeny:
		return Exempt
	case !enforced:
		return Unenforced
	}
	return Denied
}

// ExemptionText explains why a Deny does not yet stop an Exempt or Unenforced target, alarm or mapping, and what the
// operator must do to apply it. upgraded is true if the cluster's state version is semantics.DenyVersion or later.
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
