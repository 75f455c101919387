package iam

import "holdfast.internal/internal/pure/usage"

var (
	kindUsers    = &usage.Kind{Name: "users", Class: usage.Definitions, Itemized: true}
	kindPolicies = &usage.Kind{Name: "managed policies", Class: usage.Definitions, Itemized: true}
)

// Estimated bytes of memory, besides texts.
const (
	userMemory       = 300
	policyMemory     = 250
	keyMemory        = 250
	attachmentMemory = 32 // an attachment
)

// Usage computes what each account holds. Like an update, it takes time for every identity.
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

// Defines returns the account in which an update that Grows first creates a user or a managed
// policy, or "" if it creates none.
func (u Update) Defines() string {
	if !u.Grows() {
		return ""
	}
	for _, c := range u.Changes {
		switch c := c.(type) { // the others add little to a user or policy that exists
		case CreateUser:
			return c.Account
		case CreatePolicy:
			return c.Account
		}
	}
	return ""
}

// Grows reports whether an update should wait under backpressure: it adds to the state and revokes
// nothing. An update is atomic, so one that replaces a key passes as a whole.
func (u Update) Grows() bool {
	adds := false
	for _, c := range u.Changes {
		switch c := c.(type) {
		case DeleteAccount, DeleteUser, DeleteKey, DeleteToken, DeletePolicy, DeleteUserPolicy, DetachPolicy:
			return false
		case PutUserPolicy, AttachPolicy: // a Deny is a usual way to lock a user out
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
