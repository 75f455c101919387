package iam

import (
	"holdfast.internal/internal/pure/rolespec"
	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/pure/fields"
)

// StateFields encodes from or, if f is reading, decodes and returns a new State.
func StateFields(f *fields.Walk, from *State) *State {
	s := *from
	s.revision = f.U64(s.revision)
	s.accounts = fields.Ascending(f, s.accounts, compareRows, shared(accountFields))
	s.users = fields.Ascending(f, s.users, compareRows, shared(userFields))
	s.policies = fields.Ascending(f, s.policies, compareRows, shared(policyFields))
	s.tokens = fields.Ascending(f, s.tokens, compareRows, shared(tokenFields))
	if f.Since(deletionsVersion) {
		s.deletions = fields.Ascending(f, s.deletions, compareRows, deletionFields)
	}
	if f.Since(rolespec.Version) {
		s.roles = fields.Ascending(f, s.roles, compareRows, shared(roleFields))
		s.providers = fields.Ascending(f, s.providers, compareRows, shared(providerFields))
	}
	if f.Reading {
		s.index(f)
	}
	return &s
}

// index rebuilds the fields that snapshots omit, and rejects a state that no sequence of Updates could produce.
func (s *State) index(f *fields.Walk) {
	f.Check(s.revision > 0, "revisions begin at 1")
	s.owners, s.signers, s.masterKey = map[string]*User{}, map[string]*Role{}, ""
	for _, u := range s.users {
		s.checkReferences(f, u.Account, u.Attached)
		for _, k := range u.Keys {
			f.Check(s.owners[k.ID] == nil, "two access keys have one id")
			f.Check(s.takes(k.Secret), "secrets under two master keys")
			s.owners[k.ID], s.masterKey = u, k.Secret.MasterKey
		}
	}
	for _, p := range s.providers {
		f.Check(s.Account(p.Account) != nil, "OIDC provider without an account")
	}
	for _, r := range s.roles {
		s.checkReferences(f, r.Account, r.Attached)
		if k := r.SessionKey; k != nil {
			f.Check(k.ID == rolespec.SessionKeyID(r.ID) && s.signers[k.ID] == nil, "session key of another role")
			f.Check(s.takes(k.Secret), "secrets under two master keys")
			s.signers[k.ID], s.masterKey = r, k.Secret.MasterKey
		}
	}
}

func (s *State) checkReferences(f *fields.Walk, account string, attached []string) {
	f.Check(s.Account(account) != nil, "user or role without an account")
	for _, name := range attached {
		f.Check(s.Policy(account, name) != nil, "attached policy is missing")
	}
}

func compareRows[R row](a, b R) int { return a.key().compare(b.key()) }

// shared adapts walk to a row pointer. Encoding does not write to the row, which other goroutines may be reading.
func shared[T any](walk func(*fields.Walk, T) T) func(*fields.Walk, *T) *T {
	return func(f *fields.Walk, v *T) *T {
		if f.Reading {
			var zero T
			return new(walk(f, zero))
		}
		walk(f, *v)
		return v
	}
}

func accountFields(f *fields.Walk, a Account) Account {
	a.ID = f.Text(a.ID)
	a.Name = f.Text(a.Name)
	a.Created = fields.Time(f, a.Created)
	a.Quotas = quotasFields(f, a.Quotas)
	if f.Since(storageQuotaVersion) {
		a.Storage = storageQuotasFields(f, a.Storage)
	}
	return a
}

func quotasFields(f *fields.Walk, q Quotas) Quotas {
	q.Queues = f.Int(q.Queues)
	q.Topics = f.Int(q.Topics)
	q.Rate = f.Int(q.Rate)
	return q
}

func userFields(f *fields.Walk, u User) User {
	u.Account = f.Text(u.Account)
	u.Name = f.Text(u.Name)
	u.Path = f.Text(u.Path)
	u.ID = f.Text(u.ID)
	u.Created = fields.Time(f, u.Created)
	u.Tags = fields.Ascending(f, u.Tags, compareRows, fields.Tag)
	u.Keys = fields.List(f, u.Keys, maxKeys, keyFields)
	u.Inline = fields.Ascending(f, u.Inline, compareRows, shared(policyFields))
	u.Attached = fields.Ascending(f, u.Attached, CompareNames, (*fields.Walk).Text)
	u.Revision = f.U64(u.Revision)
	return u
}

func keyFields(f *fields.Walk, k Key) Key {
	k.ID = f.Text(k.ID)
	k.Secret = secretFields(f, k.Secret)
	k.Active = f.Bool(k.Active)
	k.Created = fields.Time(f, k.Created)
	k.LastUsed = fields.Time(f, k.LastUsed)
	k.LastService = f.Text(k.LastService)
	return k
}

func secretFields(f *fields.Walk, s Secret) Secret {
	s.MasterKey = f.Text(s.MasterKey)
	s.Data = f.Text(s.Data)
	return s
}

func policyFields(f *fields.Walk, p Policy) Policy {
	p.Account = f.Text(p.Account)
	p.Name = f.Text(p.Name)
	p.Path = f.Text(p.Path)
	p.ID = f.Text(p.ID)
	p.Description = f.Text(p.Description)
	p.Document = f.Text(p.Document)
	p.Version = f.Int(p.Version)
	p.Created = fields.Time(f, p.Created)
	p.Updated = fields.Time(f, p.Updated)
	p.Tags = fields.Ascending(f, p.Tags, compareRows, fields.Tag)
	p.Legacy = semantics.Walk(f, p.Document, p.Legacy)
	return p
}

func tokenFields(f *fields.Walk, t Token) Token {
	t.ID = f.Text(t.ID)
	f.Fixed(t.Hash[:])
	t.Scope = Scope(f.Text(string(t.Scope)))
	t.Created = fields.Time(f, t.Created)
	t.Expires = fields.Time(f, t.Expires)
	return t
}
