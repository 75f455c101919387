package policy

import (
	"slices"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
)

// Placement is where a policy is stored.
type Placement struct {
	Scope      arns.Scope
	Resource   string     // the ARN of the queue or topic; empty for an identity or trust policy
	Account    string     // ID of the account that owns the policy
	Identities *iam.State // may be nil
}

// WarningsAt supplements Warnings with the elements that can never match where the policy is stored. It checks
// resources only in a Deny, because a shared policy has Allows for other resources, and users notice a mistyped Allow.
func (d *Document) WarningsAt(at Placement) []string {
	if at.Resource == "" {
		return d.check(at.foreignResources, at.foreignProviders)
	}
	return d.check(at.uncoveredResource, at.misspelledPrincipals)
}

// foreignResources warns about queues and topics in another partition or region, unless the statement also lists the
// same name in this cluster.
func (at Placement) foreignResources(_ *Document, s *Statement) (found []string) {
	if !s.Deny || s.NotResource {
		return nil
	}
	name := func(arn string) string { return arn[strings.LastIndexByte(arn, ':')+1:] }
	local := map[string]bool{}
	for _, resource := range s.Resources {
		if !at.isForeign(resource) {
			local[name(resource)] = true
		}
	}
	for _, resource := range s.Resources {
		if !local[name(resource)] {
			found = append(found, "the resource "+quote(resource)+" is not in this cluster's partition "+at.Scope.Partition.String()+" and region "+at.Scope.Region)
		}
	}
	return found
}

func (at Placement) isForeign(resource string) bool {
	parts := strings.Split(resource, ":")
	if len(parts) < 4 || parts[2] != "sqs" && parts[2] != "sns" || hasVariable(resource) {
		return false
	}
	if len(parts) < arnParts && strings.Contains(parts[1]+parts[3], "*") { // a * may stand for several parts
		return !strings.Contains(parts[1], "*") && !like(new(budget), at.Scope.Partition.String(), parts[1])
	}
	return !like(new(budget), at.Scope.Partition.String(), parts[1]) || !like(new(budget), at.Scope.Region, parts[3])
}

// uncoveredResource warns about a Deny that does not cover the policy's own queue or topic, unless an equivalent Deny
// does. A policy shared by several resources may repeat the statement for each.
func (at Placement) uncoveredResource(d *Document, s *Statement) []string {
	if !s.Deny || s.NotResource || len(s.Resources) == 0 {
		return nil
	}
	covers := func(resource string) bool { return hasVariable(resource) || like(new(budget), at.Resource, resource) }
	sameKey := func(a, b Condition) bool { return a.Key == b.Key }
	if slices.ContainsFunc(s.Resources, covers) || slices.ContainsFunc(d.Statements, func(other Statement) bool {
		return other.Deny && slices.Equal(other.Actions, s.Actions) && slices.EqualFunc(other.Conditions, s.Conditions, sameKey) &&
			slices.ContainsFunc(other.Resources, covers)
	}) {
		return nil
	}
	return []string{"the resource " + quote(s.Resources[0]) + " does not match " + at.Resource}
}

// misspelledPrincipals warns about ARNs that name the account's root or one of its users or roles with the wrong case,
// path or partition. It ignores unknown names, which may be created later, and other accounts, whose users must not be
// revealed.
func (at Placement) misspelledPrincipals(_ *Document, s *Statement) (found []string) {
	for _, p := range s.Principals {
		if p.Account() != at.Account || strings.ContainsAny(p.Name, "*?") {
			continue
		}
		actual := p.Name
		if s.Deny && strings.HasSuffix(p.Name, ":root") {
			actual = at.Scope.Partition.Root(at.Account)
		} else if at.Identities != nil && strings.Contains(p.Name, ":user/") {
			if u := at.Identities.User(at.Account, p.Name[strings.LastIndexByte(p.Name, '/')+1:]); u != nil {
				actual = u.ARNIn(at.Scope.Partition)
			}
		} else if at.Identities != nil && strings.Contains(p.Name, ":role/") {
			if r := at.Identities.Role(at.Account, p.Name[strings.LastIndexByte(p.Name, '/')+1:]); r != nil {
				actual = r.ARNIn(at.Scope.Partition)
			}
		}
		if !slices.Contains(s.Principals, Principal{AWS, actual}) {
			found = append(found, "the principal "+quote(p.Name)+" does not match "+actual)
		}
	}
	return found
}
