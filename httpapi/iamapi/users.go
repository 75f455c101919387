package iamapi

import (
	"cmp"
	"strings"

	"holdfast.internal/iam"
)

// user returns the user that the request names, after authorizing the action on that user.
func (c *call) user() (*iam.User, error) { return c.userNamed(c.required("UserName")) }

// userOrCaller is like user, for actions in which an omitted UserName means the caller.
func (c *call) userOrCaller() (*iam.User, error) {
	name := c.optional("UserName", c.Caller)
	if name == "" {
		c.reject("Must specify userName when calling with non-User credentials")
	}
	return c.userNamed(name)
}

func (c *call) userNamed(name string) (*iam.User, error) {
	u := c.Identities.User(c.Account, name)
	if u == nil {
		return nil, cmp.Or[error](c.authorize(c.action, c.userARN("/", name), nil), iam.Missing(iam.ReasonNoSuchUser, name))
	}
	if err := c.authorize(c.action, u.ARNIn(c.Partition), u.Tags); err != nil {
		return nil, err
	}
	c.premises = append(c.premises, iam.RequireUser{Account: c.Account, User: u.Name, ARN: u.ARN(), Tags: u.Tags})
	return u, nil
}

func (c *call) userARN(path, name string) string {
	return (&iam.User{Account: c.Account, Path: path, Name: name}).ARNIn(c.Partition)
}

func createUser(c *call) error {
	u := &iam.User{Account: c.Account, Name: c.required("UserName"), Path: c.optional("Path", "/"), Tags: c.readTags()}
	if err := c.authorizeCreation(u.ARNIn(c.Partition), "TagUser"); err != nil {
		return err
	}
	if err := c.rejectBoundary(); err != nil {
		return err
	}
	made, err := c.update(iam.CreateUser{Account: c.Account, User: u.Name, Path: u.Path, Tags: u.Tags})
	if err != nil {
		return err
	}
	u.ID, u.Created = made.ID, made.At
	c.writeUser(u)
	return nil
}

func getUser(c *call) error {
	if c.optional("UserName", c.Caller) == "" {
		return getRoot(c)
	}
	u, err := c.userOrCaller()
	if err != nil {
		return err
	}
	c.writeUser(u)
	return nil
}

// getRoot responds to GetUser from the account's root as AWS does. Tools use this to discover their account ID.
func getRoot(c *call) error {
	if err := c.authorize(c.action, c.Partition.Root(c.Account), nil); err != nil {
		return err
	}
	c.Out.OpenMember("User")
	c.Out.Text("UserId", c.Account)
	c.Out.Text("Arn", c.Partition.Root(c.Account))
	if a := c.Identities.Account(c.Account); a != nil {
		c.writeTime("CreateDate", a.Created)
	}
	c.Out.CloseMember("User")
	return nil
}

// updateUser requires permission on both the old and the new ARN (IAM API reference).
func updateUser(c *call) error {
	u, err := c.user()
	if err != nil {
		return err
	}
	name, path := c.optional("NewUserName", u.Name), c.optional("NewPath", u.Path)
	if err := c.authorize(c.action, c.userARN(path, name), u.Tags); err != nil {
		return err
	}
	return c.apply(iam.UpdateUser{Account: c.Account, User: u.Name, NewName: name, NewPath: path})
}

func deleteUser(c *call) error {
	u, err := c.user()
	if err != nil {
		return err
	}
	return c.apply(iam.DeleteUser{Account: c.Account, User: u.Name})
}

func listUsers(c *call) error {
	page, prefix := c.readPage(), c.optional("PathPrefix", "/")
	if err := c.authorize(c.action, c.userARN(prefix, ""), nil); err != nil {
		return err
	}
	found := filter(c.Identities.Users(c.Account), func(u *iam.User) bool { return strings.HasPrefix(u.Path, prefix) })
	writeList(c, "Users", cut(c, page, found, func(u *iam.User) string { return u.Name }), c.writeUserSummary)
	return nil
}

func (c *call) writeUser(u *iam.User) {
	c.Out.OpenMember("User")
	c.writeUserSummary(u)
	c.writeAnyTags(u.Tags)
	c.Out.CloseMember("User")
}

func (c *call) writeUserSummary(u *iam.User) {
	c.Out.Text("Path", u.Path)
	c.Out.Text("UserName", u.Name)
	c.Out.Text("UserId", u.ID)
	c.Out.Text("Arn", u.ARNIn(c.Partition))
	c.writeTime("CreateDate", u.Created)
}
