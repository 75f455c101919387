package iam

import (
	"cmp"

	"holdfast.internal/internal/pure/usage"
)

var (
	kindUsers     = &usage.Kind{Name: "users", Class: usage.Definitions, Itemized: true}
	kindRoles     = &usage.Kind{Name: "roles", Class: usage.Definitions}
	kindPolicies  = &usage.Kind{Name: "managed policies", Class: usage.Definitions, Itemized: true}
	kindProviders = &usage.Kind{Name: "OIDC providers", Class: usage.Definitions}
)

// Estimated memory per object in bytes, excluding the contents of strings.
const (
	userMemory       = 300
	roleMemory       = 600 // includes the session key
	policyMemory     = 250
	keyMemory        = 250
	providerMemory   = 200
	stringMemory     = 16 // per element of a provider's lists
	attachmentMemory = 32 // per policy attached to a user or role
)

// Usage computes the identity counts and memory of each account. Like Apply, it is linear in the number of identities.
func (s *State) Usage() (ledger usage.Ledger) {
	for _, u := range s.users {
		memory := userMemory + len(u.Name) + len(u.Path) + tagsMemory(u.Tags) + len(u.Keys)*keyMemory + policiesMemory(u.Inline, u.Attached)
		ledger.Add(u.Account, kindUsers, usage.Amount{Count: 1, Memory: memory})
	}
	for _, r := range s.roles {
		memory := roleMemory + len(r.Name) + len(r.Path) + len(r.Description) + len(r.Trust) + tagsMemory(r.Tags) + policiesMemory(r.Inline, r.Attached)
		ledger.Add(r.Account, kindRoles, usage.Amount{Count: 1, Memory: memory})
	}
	for _, p := range s.policies {
		ledger.Add(p.Account, kindPolicies, usage.Amount{Count: 1, Memory: p.memory()})
	}
	for _, p := range s.providers {
		ledger.Add(p.Account, kindProviders, usage.Amount{Count: 1, Memory: p.memory()})
	}
	return ledger
}

func policiesMemory(inline []*Policy, attached []string) int {
	memory := len(attached) * attachmentMemory
	for _, p := range inline {
		memory += p.memory()
	}
	return memory
}

func (p *Policy) memory() int {
	return policyMemory + len(p.Name) + len(p.Path) + len(p.Description) + len(p.Document) + tagsMemory(p.Tags)
}

func tagsMemory(tags []Tag) (n int) {
	for _, t := range tags {
		n += usage.TagMemory(t.Key, t.Value)
	}
	return n
}

// Defines returns the first account whose definitions u enlarges. It returns "" if there is none, or if u.Grows is false.
func (u Update) Defines() string {
	if !u.Grows() {
		return ""
	}
	for _, c := range u.Changes {
		if account, adds := enlarges(c); adds {
			return account
		}
	}
	return ""
}

// enlarges reports whether a change can add much to the definitions of an account, and which.
//
// A Deny is a common way to lock a user out, so changes to the policies of users are exempt. A role can be locked out
// by attaching AWSDenyAll or revoking its sessions, neither of which adds anything.
func enlarges(c Change) (account string, adds bool) {
	switch c := c.(type) {
	case CreateUser:
		return c.Account, true
	case CreateRole:
		return c.Account, true
	case CreatePolicy:
		return c.Account, true
	case CreateOIDCProvider:
		return c.Account, true
	case PutRolePolicy:
		return c.Account, true
	case UpdateRole:
		return c.Account, c.Trust != nil || c.Description != nil
	case TagUser:
		return c.Account, len(c.Set) > 0
	case TagRole:
		return c.Account, len(c.Set) > 0
	case TagPolicy:
		return c.Account, len(c.Set) > 0
	case UpdateOIDCProvider: // replacing keys revokes the old ones, and consumers need the new ones
		return c.Account, len(c.SetTags) > 0 || c.AddClientID != ""
	}
	return "", false
}

// Grows reports whether an update should wait under backpressure, which is the case if it adds to the state and revokes
// nothing but a role's policies. Updates are atomic, so one that replaces a key (an add and a delete) is exempt as a whole.
// A session key is not growth, because consumers need credentials to end the backpressure.
func (u Update) Grows() bool {
	adds := false
	for _, c := range u.Changes {
		switch c := c.(type) {
		case DeleteAccount, DeleteUser, DeleteKey, DeleteToken, DeletePolicy, DeleteUserPolicy, DetachPolicy,
			DeleteRole, RevokeSessions, DeleteOIDCProvider:
			return false
		case SetKeyActive:
			if !c.Active {
				return false
			}
		case CreateAccount, AddKey, AddToken:
			adds = true
		default:
			_, more := enlarges(c)
			adds = adds || more
		}
	}
	return adds
}

// NarrowsRoles reports whether an update that Grows only rewrites policies of roles, without taking more memory in
// total. That is how access is revoked, so it must not be throttled.
func (s *State) NarrowsRoles(u Update) bool {
	role := func(account, name string) *Role { return cmp.Or(s.Role(account, name), &Role{}) }
	inline := func(r *Role, name string) int {
		if p := table[*Policy](r.Inline).get(rowKey{name: name}); p != nil {
			return p.memory()
		}
		return 0
	}
	growth := 0
	for _, change := range u.Changes {
		switch c := change.(type) {
		case UpdateRole:
			r := role(c.Account, c.Role)
			growth += len(*cmp.Or(c.Trust, &r.Trust)) - len(r.Trust) + len(*cmp.Or(c.Description, &r.Description)) - len(r.Description)
		case PutRolePolicy:
			growth += (&Policy{Name: c.Policy, Document: c.Document}).memory() - inline(role(c.Account, c.Role), c.Policy)
		case DeleteRolePolicy:
			growth -= inline(role(c.Account, c.Role), c.Policy)
		default:
			if (Update{Changes: []Change{c}}).Grows() {
				return false
			}
		}
	}
	return growth <= 0
}
