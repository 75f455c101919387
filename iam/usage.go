package iam

import "holdfast.internal/internal/pure/usage"

var (
	kindUsers    = &usage.Kind{Name: "users", Class: usage.Definitions, Itemized: true}
	kindPolicies = &usage.Kind{Name: "managed policies", Class: usage.Definitions, Itemized: true}
)

// Estimated memory per object in bytes, excluding the contents of strings.
const (
	userMemory       = 300
	policyMemory     = 250
	keyMemory        = 250
	attachmentMemory = 32 // per policy attached to a user
)

// Usage computes the identity counts and memory of each account. Like Apply, it is linear in the number of identities.
func (s *State) Usage() (ledger usage.Ledger) {
	for _, u := range s.users {
		memory := userMemory + len(u.Name) + len(u.Path) + tagsMemory(u.Tags) + len(u.Keys)*keyMemory + len(u.Attached)*attachmentMemory
		for _, p := range u.Inline {
			memory += p.memory()
		}
		ledger.Add(u.Account, kindUsers, usage.Amount{Count: 1, Memory: memory})
	}
	for _, p := range s.policies {
		ledger.Add(p.Account, kindPolicies, usage.Amount{Count: 1, Memory: p.memory()})
	}
	return ledger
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

// Defines returns the account of the first user or managed policy that u creates. It returns "" if u creates neither,
// or if u.Grows is false.
func (u Update) Defines() string {
	if !u.Grows() {
		return ""
	}
	for _, c := range u.Changes {
		switch c := c.(type) { // other changes add little to an existing user or policy
		case CreateUser:
			return c.Account
		case CreatePolicy:
			return c.Account
		}
	}
	return ""
}

// Grows reports whether an update should wait under backpressure, which is the case if it adds to the state and revokes
// nothing. Updates are atomic, so an update that replaces a key (an add and a delete) is exempt as a whole.
func (u Update) Grows() bool {
	adds := false
	for _, c := range u.Changes {
		switch c := c.(type) {
		case DeleteAccount, DeleteUser, DeleteKey, DeleteToken, DeletePolicy, DeleteUserPolicy, DetachPolicy:
			return false
		case PutUserPolicy, AttachPolicy: // not counted as growth: a Deny policy is a common way to lock a user out
		case SetKeyActive:
			if !c.Active {
				return false
			}
		case CreateAccount, CreateUser, AddKey, AddToken, CreatePolicy:
			adds = true
		case TagUser:
			adds = adds || len(c.Set) > 0
		case TagPolicy:
			adds = adds || len(c.Set) > 0
		}
	}
	return adds
}
