package policy

import (
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/unicode15"
)

// assumeRole is the action for which a role's trust policy acts as its resource policy.
const assumeRole = "sts:AssumeRole"

// RoleResource returns a role as the resource of sts:AssumeRole, with its trust policy parsed.
func RoleResource(partition arns.Partition, r *iam.Role) *Resource {
	trust, _ := Parse(r.Trust) // a nil document allows nothing
	return &Resource{ARN: r.ARNIn(partition), Account: r.Account, Tags: Tags(r.Tags), Policy: trust}
}

// Trusted returns the sorted names of the principals that the Allow statements of a trust policy list, for display.
func Trusted(text string) (names []string) {
	d, _ := Parse(text) // a nil document has no statements
	for _, s := range d.statements() {
		for _, p := range s.Principals {
			if !s.Deny {
				names = append(names, p.Name)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// ParseTrust parses a trust policy that is about to be stored. Errors wrap ErrMalformed or ErrPrincipal.
func ParseTrust(text string) (*Document, error) {
	if err := checkSyntax(text); err != nil {
		return nil, malformed("%v", err)
	}
	d, err := Parse(text)
	if err != nil {
		return nil, err
	}
	for i := range d.Statements {
		if err := d.Statements[i].checkForTrust(); err != nil {
			return nil, fmt.Errorf("statement %d: %w", i+1, err)
		}
	}
	if key := d.unsupportedClaim(); key != "" {
		return nil, malformed("Holdfast does not support the condition key %.100q; of a token's claims, it has only sub and aud", key)
	}
	if d.hasPrincipalPattern() {
		return nil, malformed("a principal has a wildcard; use * with a condition on aws:PrincipalArn")
	}
	if err := d.CheckValues(nil); err != nil {
		return nil, malformed("%v", err)
	}
	return d, nil
}

func (s *Statement) checkForTrust() error {
	if len(s.Resources) > 0 || s.NotPrincipal {
		return malformed("a trust policy must not have Resource, NotResource or NotPrincipal")
	}
	for _, action := range s.Actions {
		if action != "*" && !strings.HasPrefix(unicode15.ToLower(action), "sts:") {
			return malformed("a trust policy can have only actions of sts, such as %s, and not %.100q", assumeRole, action)
		}
	}
	return nil
}
