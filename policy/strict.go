package policy

import (
	"slices"
	"strings"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// The checks in this file apply only when a policy is set. A stored policy that fails them must still be evaluated, so
// Parse must not run them.

// CheckNewForQueue runs SQS's checks that QueueAttribute omits, in the same order as SQS. why gives the cause when
// AWS's error message does not. Wildcards in principals are accepted unless access control is enforced.
func CheckNewForQueue(text string, enforced bool) (why string, refusal *sqs.Error) {
	d, err := Parse(text)
	if err != nil {
		return err.Error(), sqs.InvalidValue(sqs.Policy)
	}
	for _, s := range d.Statements {
		if i := slices.IndexFunc(s.Actions, isUnknownToSQS); i >= 0 {
			return "", sqs.Invalid(sqs.ReasonUnknownPolicyAction, s.Actions[i])
		}
	}
	for _, s := range d.Statements {
		if len(s.Actions) > maxActions {
			return "", sqs.Refuse(sqs.OverLimit, sqs.ReasonTooManyPolicyActions, len(s.Actions), maxActions)
		}
	}
	switch {
	case !d.hasSingleResources():
		return "each statement needs exactly one Resource", sqs.InvalidValue(sqs.Policy)
	case enforced && d.hasPrincipalPattern():
		return "a principal has a wildcard; use * with a condition on aws:PrincipalArn", sqs.InvalidValue(sqs.Policy)
	}
	return "", nil
}

// CheckNewForTopic runs SNS's checks that CheckTopic omits.
func CheckNewForTopic(text string, enforced bool) *sns.Error {
	d, err := Parse(text)
	switch {
	case err != nil:
		return sns.Invalid(sns.ReasonPolicyMalformed)
	case !d.hasSingleResources():
		return sns.Invalid(sns.ReasonNotOneResource)
	case enforced && d.hasPrincipalPattern():
		return sns.Invalid(sns.ReasonBadPrincipal)
	}
	seen := map[string]bool{}
	for _, s := range d.Statements {
		if seen[s.Sid] { // two statements without a Sid also count as duplicates
			return sns.Invalid(sns.ReasonRepeatedSid)
		}
		seen[s.Sid] = true
	}
	return nil
}

func isUnknownToSQS(action string) bool {
	_, name, _ := strings.Cut(action, ":")
	return !strings.ContainsAny(action, "*?") && !containsFold(grantable, name) && !containsFold(ownersOnly, name)
}

func (d *Document) hasSingleResources() bool {
	return !slices.ContainsFunc(d.Statements, func(s Statement) bool { return len(s.Resources) != 1 })
}

func (d *Document) hasPrincipalPattern() bool {
	isPattern := func(p Principal) bool { return p.Kind == AWS && p.Name != "*" && strings.ContainsAny(p.Name, "*?") }
	return slices.ContainsFunc(d.Statements, func(s Statement) bool { return slices.ContainsFunc(s.Principals, isPattern) })
}
