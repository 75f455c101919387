package iam

import (
	"maps"
	"slices"

	"holdfast.internal/pure/clustertime"
)

// Time is a timestamp in cluster time.
type Time = clustertime.Time

// State is an immutable view of all identities. Callers must not modify it or anything that its methods return.
type State struct {
	revision uint64
	accounts table[*Account]
	users    table[*User]
	roles    table[*Role]
	policies table[*Policy]
	tokens   table[*Token]

	deletions table[deletion]
	providers table[*OIDCProvider]

	owners    map[string]*User // user that owns each access key, by key ID
	signers   map[string]*Role // role that owns each session key, by key ID
	masterKey string           // fingerprint of the key that encrypts all secrets; valid only if secrets exist
}

// New returns a State without identities.
func New() *State {
	return &State{revision: 1, owners: map[string]*User{}, signers: map[string]*Role{}}
}

// Revision returns a counter that starts at 1 and increases with every Update that has a change other than NoteKeyUse.
func (s *State) Revision() uint64 { return s.revision }

// IsEmpty reports whether there are no identities of any kind.
func (s *State) IsEmpty() bool { return len(s.accounts) == 0 && len(s.tokens) == 0 }

// clone returns a copy of s whose tables may be modified. The rows are still shared with s.
func (s *State) clone() *State {
	next := *s
	next.accounts = slices.Clone(s.accounts)
	next.users = slices.Clone(s.users)
	next.roles = slices.Clone(s.roles)
	next.policies = slices.Clone(s.policies)
	next.tokens = slices.Clone(s.tokens)
	next.deletions = slices.Clone(s.deletions)
	next.providers = slices.Clone(s.providers)
	next.owners = maps.Clone(s.owners)
	next.signers = maps.Clone(s.signers)
	return &next
}

// SkipIdentifiers returns s with its revision advanced by gap. The ids of new users, roles and policies
// are derived from the revision.
func (s *State) SkipIdentifiers(gap uint64) *State {
	next := *s
	next.revision += gap
	return &next
}
