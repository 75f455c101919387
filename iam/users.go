package iam

import (
	"cmp"
	"slices"

	"holdfast.internal/internal/pure/arns"
)

// User is an IAM user: a person or application in an account.
type User struct {
	Account  string
	Name     string // unique in the account, ignoring case
	Path     string // begins and ends with a slash
	ID       string // unique ID with the prefix AIDA, as in AWS
	Created  Time
	Tags     []Tag     // sorted by key
	Keys     []Key     // oldest first
	Inline   []*Policy // sorted by name; only Name, Document and Legacy are set
	Attached []string  // sorted names of the attached policies; look them up with State.Policy

	// Revision is the state's revision at the last change to the user, its keys or any of its policies. An
	// authorization decision about the user remains valid while Revision is unchanged.
	Revision uint64
}

func (u *User) key() rowKey { return rowKey{u.Account, u.Name} }

// ARN returns the user's ARN in the "aws" partition.
func (u *User) ARN() string { return u.ARNIn(arns.Default) }

// ARNIn returns the user's ARN in the given partition.
func (u *User) ARNIn(p arns.Partition) string { return p.IAM(u.Account, "user"+u.Path+u.Name) }

// User returns the account's user with the given name, or nil if there is none.
func (s *State) User(account, name string) *User { return s.users.get(rowKey{account, name}) }

// Users returns the users of an account, sorted by name.
func (s *State) Users(account string) []*User { return s.users.of(account) }

// HasUsers reports whether any account has a user.
func (s *State) HasUsers() bool { return len(s.users) > 0 }

// HasCallers reports whether anyone could authenticate without the root key: a user, or a web identity that assumes a
// role of its provider's account. Roles alone do not count, because assuming one takes other credentials.
func (s *State) HasCallers() bool {
	return s.HasUsers() || slices.ContainsFunc(s.providers, func(p *OIDCProvider) bool { return len(s.Roles(p.Account)) > 0 })
}

// editUser replaces a user with a copy that has the next Revision, and returns the copy for the caller to modify.
func (d *draft) editUser(account, name string) (*User, *Error) {
	old := d.User(account, name)
	if old == nil {
		return nil, Missing(ReasonNoSuchUser, name)
	}
	u := d.copyUser(old)
	u.Revision = d.nextRevision
	return u, nil
}

// copyUser is like editUser but keeps Revision, for changes that do not affect authorization decisions.
func (d *draft) copyUser(old *User) *User {
	u := *old
	u.Keys, u.Inline, u.Attached = slices.Clone(u.Keys), slices.Clone(u.Inline), slices.Clone(u.Attached)
	d.users = d.users.put(&u)
	for _, k := range u.Keys {
		d.owners[k.ID] = &u
	}
	return &u
}

// addUser validates and inserts a user. It fails if the name is already taken.
func (d *draft) addUser(u *User) *Error {
	if err := cmp.Or(checkName("userName", u.Name, maxUserName), checkPath(u.Path), d.needAccount(u.Account)); err != nil {
		return err
	}
	switch {
	case d.User(u.Account, u.Name) != nil:
		return refuse(EntityAlreadyExists, ReasonUserExists, u.Name)
	case len(d.Users(u.Account)) >= maxUsers:
		return overQuota("UsersPerAccount", maxUsers)
	}
	d.users = d.users.put(u)
	return nil
}

// CreateUser adds a user without keys and policies.
type CreateUser struct {
	Account, User string
	Path          string // defaults to "/"
	Tags          []Tag
}

func (c CreateUser) apply(d *draft) *Error {
	tags, err := retag(nil, c.Tags, nil)
	if err != nil {
		return err
	}
	u := &User{Account: c.Account, Name: c.User, Path: cmp.Or(c.Path, "/"), Created: d.at.Now, Tags: tags, Revision: d.nextRevision}
	u.ID = d.mintID("AIDA", u.key())
	return d.addUser(u)
}

// UpdateUser changes a user's name or path, and therefore its ARN. An empty NewName or NewPath keeps the old value.
type UpdateUser struct{ Account, User, NewName, NewPath string }

func (c UpdateUser) apply(d *draft) *Error {
	u, err := d.editUser(c.Account, c.User)
	if err != nil {
		return err
	}
	d.users = d.users.remove(u.key())
	u.Name, u.Path = cmp.Or(c.NewName, u.Name), cmp.Or(c.NewPath, u.Path)
	return d.addUser(u)
}

// DeleteUser removes a user.
type DeleteUser struct {
	Account, User string
	Force         bool // delete the user even if it has keys or policies
}

func (c DeleteUser) apply(d *draft) *Error {
	u := d.User(c.Account, c.User)
	switch {
	case u == nil:
		return Missing(ReasonNoSuchUser, c.User)
	case c.Force:
	case len(u.Keys) > 0:
		return refuse(DeleteConflict, ReasonUserHasKeys)
	case len(u.Inline) > 0:
		return refuse(DeleteConflict, ReasonUserHasInline)
	case len(u.Attached) > 0:
		return refuse(DeleteConflict, ReasonUserHasAttached)
	}
	for _, k := range u.Keys {
		delete(d.owners, k.ID)
	}
	d.users = d.users.remove(u.key())
	return nil
}
