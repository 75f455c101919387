package iam

import (
	"cmp"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/rolespec"
)

// Role is an IAM role: a set of permissions that the principals in its trust policy can assume.
type Role struct {
	Account           string
	Name              string // unique in the account, ignoring case
	Path              string // begins and ends with a slash
	ID                string // unique ID with the prefix AROA, as in AWS
	Created           Time
	Description       string
	MaxSessionSeconds int
	Trust             string    // the trust policy in JSON, exactly as submitted
	Tags              []Tag     // sorted by key
	Inline            []*Policy // sorted by name; only Name and Document are set
	Attached          []string  // sorted names of the attached policies; look them up with State.Policy

	// SessionKey signs the role's sessions. It is nil before the first session, and after RevokeSessions.
	SessionKey *Key
	// Revision is the state's revision at the last change to the role, its session key or any of its policies.
	Revision uint64
}

func (r *Role) key() rowKey { return rowKey{r.Account, r.Name} }

// ARNIn returns the role's ARN in the given partition.
func (r *Role) ARNIn(p arns.Partition) string { return p.IAM(r.Account, "role"+r.Path+r.Name) }

// Role returns the account's role with the given name, or nil if there is none.
func (s *State) Role(account, name string) *Role { return s.roles.get(rowKey{account, name}) }

// RoleByARN returns the role with the account, path and name of an ARN in any partition, or nil if there is none.
func (s *State) RoleByARN(arn string) *Role {
	a, ok := arns.Parse(arn)
	rest, isRole := strings.CutPrefix(a.Resource, "role")
	if !ok || !isRole || a.Service != "iam" || a.Region != "" {
		return nil
	}
	name := strings.LastIndexByte(rest, '/') + 1
	if r := s.Role(a.Account, rest[name:]); r != nil && r.Path == rest[:name] {
		return r
	}
	return nil
}

// Roles returns the roles of an account, sorted by name.
func (s *State) Roles(account string) []*Role { return s.roles.of(account) }

// editRole replaces a role with a copy that has the next Revision, and returns the copy for the caller to modify.
func (d *draft) editRole(account, name string) (*Role, *Error) {
	old := d.Role(account, name)
	if old == nil {
		return nil, Missing(ReasonNoSuchRole, name)
	}
	r := d.copyRole(old)
	r.Revision = d.nextRevision
	return r, nil
}

func (d *draft) copyRole(old *Role) *Role {
	r := *old
	r.Inline, r.Attached = slices.Clone(r.Inline), slices.Clone(r.Attached)
	d.roles = d.roles.put(&r)
	if r.SessionKey != nil {
		d.signers[r.SessionKey.ID] = &r
	}
	return &r
}

func (r *Role) check() *Error {
	if r.MaxSessionSeconds < rolespec.DefaultSession || r.MaxSessionSeconds > rolespec.MaxSession {
		return refuse(ValidationError, ReasonBadMaxSession, r.MaxSessionSeconds, rolespec.DefaultSession, rolespec.MaxSession)
	}
	return cmp.Or(CheckTrustSize(r.Trust), checkLength("description", r.Description, 0, maxDescription))
}

// CheckTrustSize rejects a trust policy that is too large. Proposers call it before parsing the document.
func CheckTrustSize(document string) *Error {
	if documentSize(document) > maxTrustSize {
		return overQuota("ACLSizePerRole", maxTrustSize)
	}
	if len(document) > maxTrustBytes {
		return overQuota("TrustPolicyBytesIncludingWhiteSpace", maxTrustBytes)
	}
	return checkLength("assumeRolePolicyDocument", document, 1, maxDocument)
}

// CreateRole adds a role without permissions. The proposer must have validated the trust policy by parsing it.
type CreateRole struct {
	Account, Role     string
	Path              string // defaults to "/"
	Description       string
	MaxSessionSeconds int // defaults to an hour
	Trust             string
	Tags              []Tag
}

func (c CreateRole) apply(d *draft) *Error {
	tags, err := retag(nil, c.Tags, nil)
	r := &Role{
		Account: c.Account, Name: c.Role, Path: cmp.Or(c.Path, "/"), Created: d.at.Now, Description: c.Description,
		MaxSessionSeconds: cmp.Or(c.MaxSessionSeconds, rolespec.DefaultSession), Trust: c.Trust, Tags: tags, Revision: d.nextRevision,
	}
	switch err := cmp.Or(err, checkName("roleName", r.Name, maxUserName), checkPath(r.Path), r.check(), d.needAccount(r.Account)); {
	case err != nil:
		return err
	case d.Role(r.Account, r.Name) != nil:
		return refuse(EntityAlreadyExists, ReasonRoleExists, r.Name)
	case len(d.Roles(r.Account)) >= maxRoles:
		return overQuota("RolesPerAccount", maxRoles)
	}
	r.ID = d.mintID("AROA", r.key())
	d.roles = d.roles.put(r)
	return nil
}

// UpdateRole changes the fields of a role that are not nil. See CreateRole for the trust policy.
type UpdateRole struct {
	Account, Role      string
	Description, Trust *string
	MaxSessionSeconds  *int
}

func (c UpdateRole) apply(d *draft) *Error {
	r, err := d.editRole(c.Account, c.Role)
	if err != nil {
		return err
	}
	r.Description = *cmp.Or(c.Description, &r.Description)
	r.Trust = *cmp.Or(c.Trust, &r.Trust)
	r.MaxSessionSeconds = *cmp.Or(c.MaxSessionSeconds, &r.MaxSessionSeconds)
	return r.check()
}

// DeleteRole removes a role that has no policies, which ends its sessions.
type DeleteRole struct{ Account, Role string }

func (c DeleteRole) apply(d *draft) *Error {
	r := d.Role(c.Account, c.Role)
	switch {
	case r == nil:
		return Missing(ReasonNoSuchRole, c.Role)
	case len(r.Inline) > 0:
		return refuse(DeleteConflict, ReasonUserHasInline)
	case len(r.Attached) > 0:
		return refuse(DeleteConflict, ReasonUserHasAttached)
	}
	delete(d.signers, rolespec.SessionKeyID(r.ID))
	d.roles = d.roles.remove(r.key())
	return nil
}
