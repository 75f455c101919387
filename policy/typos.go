package policy

import (
	"net/netip"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/typo"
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
		if typo.Of(service, "sqs") || typo.Of(service, "sns") || typo.Of(service, "lambda") || typo.Of(service, "holdfast") {
			found = append(found, "the service of the action "+quote(action)+" is misspelled")
		}
	}
	return found
}

// identifierKeys are the condition keys whose values never contain * or ?.
var identifierKeys = []string{
	"aws:PrincipalAccount", "aws:PrincipalArn", "aws:ResourceAccount", "aws:SourceAccount", "aws:SourceArn", "aws:SourceIp",
	"aws:SourceOwner", "aws:userid", "aws:username",
}

// wrongOperators warns about CIDR blocks and wildcards used with a string operator that compares them literally.
func (*Document) wrongOperators(s *Statement) (found []string) {
	for _, c := range s.Conditions {
		if c.valueType != nil || !containsFold(identifierKeys, c.Key) && !isClaimKey(c.Key) {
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
