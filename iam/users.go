package iam

import (
	"cmp"
	"slices"

	"holdfast.internal/internal/pure/arns"
)

// User is a person or program in an account.
type User struct {
	Account  string
	Name     string // unique in the account without regard to case
	Path     string // begins and ends with a slash
	ID       string // AIDA…
	Created  Time
	Tags     []Tag     // in the order of their keys
	Keys     []Key     // oldest first
	Inline   []*Policy // in the order of their names; each has Name and Document only
	Attached []string  // names for State.Policy, in order

	// Revision is that of the state when the user, its keys or any of its policies last
	// changed. A decision about the user holds as long as it stays.
	Revision uint64
}

func (u *User) key() rowKey { return rowKey{u.Account, u.Name} }

// ARN names the user in the partition aws.
func (u *User) ARN() string { return u.ARNIn(arns.Default) }

// ARNIn names the user in a partition.
func (u *User) ARNIn(p arns.Partition) string { return p.IAM(u.Account, "user"+u.Path+u.Name) }

// User returns nil if there is none.
func (s *State) User(account, name string) *User { return s.users.get(rowKey{account, name}) }

// Users are those of an account, in the order of their names.
func (s *State) Users(account string) []*User { return s.users.of(account) }

// HasUsers reports whether any account has a user.
func (s *State) HasUsers() bool { return len(s.users) > 0 }

// editUser replaces a user by a copy, which the caller may change.
func (d *draft) editUser(account, name string) (*User, *Error) {
	old := d.User(account, name)
	if old == nil {
		return nil, Missing(ReasonNoSuchUser, name)
	}
	u := d.copyUser(old)
	u.Revision = d.nextRevision
	return u, nil
}

// copyUser is editUser for a change that no decision depends on.
func (d *draft) copyUser(old *User) *User {
	u := *old
	u.Keys, u.Inline, u.Attached = slices.Clone(u.Keys), slices.Clone(u.Inline), slices.Clone(u.Attached)
	d.users = d.users.put(&u)
	for _, k := range u.Keys {
		d.owners[k.ID] = &u
	}
	return &u
}

// addUser puts in a user whose name is to be new.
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
	Path          string // empty: "/"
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

// UpdateUser gives a user the name and the path that are not empty, and so another ARN.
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
	Force         bool // also if it has keys or policies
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
