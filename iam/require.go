package iam

import "slices"

// RequireUser is a precondition and changes nothing. It fails its Update unless the user still has the ARN and tags
// that were used to authorize the Update. ARN is always in the "aws" partition, regardless of the cluster's partition.
type RequireUser struct {
	Account, User, ARN string
	Tags               []Tag
}

func (c RequireUser) apply(d *draft) *Error {
	switch u := d.User(c.Account, c.User); {
	case u == nil:
		return Missing(ReasonNoSuchUser, c.User)
	case u.ARN() != c.ARN || !slices.Equal(u.Tags, c.Tags):
		return refuse(ConcurrentModification, ReasonOtherRevision)
	}
	return nil
}

// RequirePolicy fails its Update unless a managed policy still has the given ARN and tags. See RequireUser.
type RequirePolicy struct {
	Account, Policy, ARN string
	Tags                 []Tag
}

func (c RequirePolicy) apply(d *draft) *Error {
	switch p := d.Policy(c.Account, c.Policy); {
	case p == nil:
		return Missing(ReasonNoSuchPolicy, c.ARN)
	case p.ARN() != c.ARN || !slices.Equal(p.Tags, c.Tags):
		return refuse(ConcurrentModification, ReasonOtherRevision)
	}
	return nil
}

// RequireRole fails its Update unless a role still has the given ID and tags. See RequireUser.
type RequireRole struct {
	Account, Role, ID string
	Tags              []Tag
	Revision          uint64 // if nonzero, the role must be entirely unchanged
}

func (c RequireRole) apply(d *draft) *Error {
	switch r := d.Role(c.Account, c.Role); {
	case r == nil:
		return Missing(ReasonNoSuchRole, c.Role)
	case r.ID != c.ID || !slices.Equal(r.Tags, c.Tags) || c.Revision != 0 && c.Revision != r.Revision:
		return refuse(ConcurrentModification, ReasonOtherRevision)
	}
	return nil
}
