package iam

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/rolespec"
	"holdfast.internal/pure/fields"
)

// changeKinds assigns each type of Change its number in the Raft log encoding. As with command kinds, a number must
// never be reused, and the encoded fields of a change must never be altered.
var changeKinds = [...]changeKind{
	kindOf[CreateAccount](1),
	kindOf[UpdateAccount](2),
	kindOf[DeleteAccount](3),
	kindOf[CreateUser](4),
	kindOf[UpdateUser](5),
	kindOf[TagUser](6),
	kindOf[DeleteUser](7),
	kindOf[AddKey](8),
	kindOf[SetKeyActive](9),
	kindOf[DeleteKey](10),
	kindOf[NoteKeyUse](11),
	kindOf[Reseal](12),
	kindOf[CreatePolicy](13),
	kindOf[UpdatePolicy](14),
	kindOf[TagPolicy](15),
	kindOf[DeletePolicy](16),
	kindOf[AttachPolicy](17),
	kindOf[DetachPolicy](18),
	kindOf[PutUserPolicy](19),
	kindOf[DeleteUserPolicy](20),
	kindOf[AddToken](21),
	kindOf[DeleteToken](22),
	kindOf[RequireUser](23),
	kindOf[RequirePolicy](24),
	kindOf[SetStorageQuotas](25).since(storageQuotaVersion),
	kindOf[CreateRole](26).since(rolespec.Version),
	kindOf[UpdateRole](27).since(rolespec.Version),
	kindOf[TagRole](28).since(rolespec.Version),
	kindOf[DeleteRole](29).since(rolespec.Version),
	kindOf[AttachRolePolicy](30).since(rolespec.Version),
	kindOf[DetachRolePolicy](31).since(rolespec.Version),
	kindOf[PutRolePolicy](32).since(rolespec.Version),
	kindOf[DeleteRolePolicy](33).since(rolespec.Version),
	kindOf[RequireRole](34).since(rolespec.Version),
	kindOf[AddSessionKey](35).since(rolespec.Version),
	kindOf[RevokeSessions](36).since(rolespec.Version),
	kindOf[CreateOIDCProvider](37).since(rolespec.Version),
	kindOf[UpdateOIDCProvider](38).since(rolespec.Version),
	kindOf[DeleteOIDCProvider](39).since(rolespec.Version),
	kindOf[RequireOIDCProvider](40).since(rolespec.Version),
}

type changeKind struct {
	number  byte
	zero    Change
	is      func(Change) bool
	version uint32 // state version that introduced the change; 0 if it is as old as Update
}

func kindOf[C Change](number byte) changeKind {
	var zero C
	return changeKind{number: number, zero: zero, is: func(c Change) bool { _, ok := c.(C); return ok }}
}

func (k changeKind) since(version uint32) changeKind {
	k.version = version
	return k
}

// Version returns the state version that the update's changes require, or 0 if every version that supports identities
// can apply them.
func (u Update) Version() (version uint32) {
	for _, k := range changeKinds {
		if k.version > version && slices.ContainsFunc(u.Changes, k.is) {
			version = k.version
		}
	}
	return version
}

// ChangeNames returns the type names of the Update's changes, for displaying log entries.
func (u Update) ChangeNames() (names []string) {
	for _, c := range u.Changes {
		names = append(names, strings.TrimPrefix(fmt.Sprintf("%T", c), "iam."))
	}
	return names
}

var errChange = errors.New("unknown kind of change")

// UpdateFields encodes or decodes an Update.
func UpdateFields(f *fields.Walk, u Update) Update {
	u.IfRevision = f.U64(u.IfRevision)
	u.Changes = fields.Slice(f, u.Changes, changeFields)
	return u
}

func changeFields(f *fields.Walk, c Change) Change {
	if f.Reading {
		return readChange(f)
	}
	for _, k := range changeKinds {
		if k.is(c) {
			f.Byte(k.number)
			return c.walk(f)
		}
	}
	f.Fail(fmt.Errorf("%w: %T", errChange, c))
	return c
}

func readChange(f *fields.Walk) Change {
	number := f.Byte(0)
	for _, k := range changeKinds {
		if k.number == number {
			return k.zero.walk(f)
		}
	}
	f.Fail(fmt.Errorf("%w: %d", errChange, number))
	return nil
}

// UpdatedFields encodes or decodes an Updated.
func UpdatedFields(f *fields.Walk, u Updated) Updated {
	u.Revision = f.U64(u.Revision)
	u.At = fields.Time(f, u.At)
	u.ID = f.Text(u.ID)
	u.PolicyVersion = f.Int(u.PolicyVersion)
	return u
}

func (c CreateAccount) walk(f *fields.Walk) Change {
	c.ID = f.Text(c.ID)
	c.Name = f.Text(c.Name)
	return c
}

func (c UpdateAccount) walk(f *fields.Walk) Change {
	c.ID = f.Text(c.ID)
	c.Name = fields.Optional(f, c.Name, (*fields.Walk).Text)
	c.Quotas = fields.Optional(f, c.Quotas, quotasFields)
	return c
}

func (c DeleteAccount) walk(f *fields.Walk) Change {
	c.ID = f.Text(c.ID)
	return c
}

func (c CreateUser) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.User = f.Text(c.User)
	c.Path = f.Text(c.Path)
	c.Tags = fields.Slice(f, c.Tags, fields.Tag)
	return c
}

func (c UpdateUser) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.User = f.Text(c.User)
	c.NewName = f.Text(c.NewName)
	c.NewPath = f.Text(c.NewPath)
	return c
}

func (c TagUser) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.User = f.Text(c.User)
	c.Set = fields.Slice(f, c.Set, fields.Tag)
	c.Remove = fields.Slice(f, c.Remove, (*fields.Walk).Text)
	return c
}

func (c DeleteUser) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.User = f.Text(c.User)
	c.Force = f.Bool(c.Force)
	return c
}

func (c AddKey) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.User = f.Text(c.User)
	c.ID = f.Text(c.ID)
	c.Secret = secretFields(f, c.Secret)
	return c
}

func (c SetKeyActive) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.User = f.Text(c.User)
	c.ID = f.Text(c.ID)
	c.Active = f.Bool(c.Active)
	return c
}

func (c DeleteKey) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.User = f.Text(c.User)
	c.ID = f.Text(c.ID)
	return c
}

func (c NoteKeyUse) walk(f *fields.Walk) Change {
	c.ID = f.Text(c.ID)
	c.At = fields.Time(f, c.At)
	c.Service = f.Text(c.Service)
	return c
}

func (c Reseal) walk(f *fields.Walk) Change {
	c.Secrets = fields.Slice(f, c.Secrets, keySecretFields)
	return c
}

func (c CreatePolicy) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.Policy = f.Text(c.Policy)
	c.Path = f.Text(c.Path)
	c.Description = f.Text(c.Description)
	c.Document = f.Text(c.Document)
	c.Tags = fields.Slice(f, c.Tags, fields.Tag)
	return c
}

func (c UpdatePolicy) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.Policy = f.Text(c.Policy)
	c.Document = f.Text(c.Document)
	return c
}

func (c TagPolicy) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.Policy = f.Text(c.Policy)
	c.Set = fields.Slice(f, c.Set, fields.Tag)
	c.Remove = fields.Slice(f, c.Remove, (*fields.Walk).Text)
	return c
}

func (c DeletePolicy) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.Policy = f.Text(c.Policy)
	return c
}

func (c AttachPolicy) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.User = f.Text(c.User)
	c.Policy = f.Text(c.Policy)
	return c
}

func (c DetachPolicy) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.User = f.Text(c.User)
	c.Policy = f.Text(c.Policy)
	return c
}

func (c PutUserPolicy) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.User = f.Text(c.User)
	c.Policy = f.Text(c.Policy)
	c.Document = f.Text(c.Document)
	return c
}

func (c DeleteUserPolicy) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.User = f.Text(c.User)
	c.Policy = f.Text(c.Policy)
	return c
}

func (c AddToken) walk(f *fields.Walk) Change {
	c.ID = f.Text(c.ID)
	f.Fixed(c.Hash[:])
	c.Scope = Scope(f.Text(string(c.Scope)))
	c.Expires = fields.Time(f, c.Expires)
	return c
}

func (c DeleteToken) walk(f *fields.Walk) Change {
	c.ID = f.Text(c.ID)
	return c
}

func (c RequireUser) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.User = f.Text(c.User)
	c.ARN = f.Text(c.ARN)
	c.Tags = fields.Slice(f, c.Tags, fields.Tag)
	return c
}

func (c RequirePolicy) walk(f *fields.Walk) Change {
	c.Account = f.Text(c.Account)
	c.Policy = f.Text(c.Policy)
	c.ARN = f.Text(c.ARN)
	c.Tags = fields.Slice(f, c.Tags, fields.Tag)
	return c
}

func keySecretFields(f *fields.Walk, k KeySecret) KeySecret {
	k.ID = f.Text(k.ID)
	k.Secret = secretFields(f, k.Secret)
	return k
}
