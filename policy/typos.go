package policy

import (
	"net/netip"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/unicode15"
)

// similarServices are the real services whose prefix is one typo away from sqs or sns.
var similarServices = []string{"ses", "sms", "sts"}

func (*Document) misspelledServices(s *Statement) (found []string) {
	for _, action := range s.Actions {
		service, _, _ := strings.Cut(unicode15.ToLower(action), ":")
		if actionsOf[service] != nil || slices.Contains(similarServices, service) || strings.ContainsAny(service, "*? ") {
			continue
		}
		if isTypoOf(service, "sqs") || isTypoOf(service, "sns") || isTypoOf(service, "lambda") || isTypoOf(service, "holdfast") {
			found = append(found, "the service of the action "+quote(action)+" is misspelled")
		}
	}
	return found
}

// isTypoOf reports whether a and b differ by one inserted, deleted or replaced byte, or by two adjacent bytes swapped.
func isTypoOf(a, b string) bool {
	if a == b {
		return false
	}
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return len(a) <= 1 && len(b) <= 1 || len(a) == 2 && len(b) == 2 && a[0] == b[1] && a[1] == b[0]
}

// identifierKeys are the condition keys whose values never contain * or ?.
var identifierKeys = []string{
	"aws:PrincipalAccount", "aws:PrincipalArn", "aws:ResourceAccount", "aws:SourceAccount", "aws:SourceArn", "aws:SourceIp",
	"aws:SourceOwner", "aws:userid", "aws:username",
}

// wrongOperators warns about CIDR blocks and wildcards used with a string operator that compares them literally.
func (*Document) wrongOperators(s *Statement) (found []string) {
	for _, c := range s.Conditions {
		if c.valueType != nil || !containsFold(identifierKeys, c.Key) {
			continue
		}
		for _, value := range c.Values {
			if _, err := netip.ParsePrefix(value); err == nil && unicode15.EqualFold(c.Key, "aws:SourceIp") {
				found = append(found, c.Operator+" compares "+quote(value)+" as text; use IpAddress or NotIpAddress")
			} else if !c.pattern && strings.ContainsAny(value, "*?") && !hasVariable(value) {
				found = append(found, c.Operator+" does not expand the wildcard in "+quote(value)+"; use StringLike or StringNotLike")
			}
		}
	}
	return found
}
