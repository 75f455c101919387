package iamapi

import (
	"cmp"
	"strconv"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/rolespec"
	"holdfast.internal/policy"
)

// role returns the role that the request names, after authorizing the action on that role.
func (c *call) role() (*iam.Role, error) {
	name := c.required("RoleName")
	r := c.Identities.Role(c.Account, name)
	if r == nil {
		return nil, cmp.Or[error](c.authorize(c.action, c.roleARN("/", name), nil), iam.Missing(iam.ReasonNoSuchRole, name))
	}
	if err := c.authorize(c.action, r.ARNIn(c.Partition), r.Tags); err != nil {
		return nil, err
	}
	c.premises = append(c.premises, iam.RequireRole{Account: c.Account, Role: r.Name, ID: r.ID, Tags: r.Tags})
	return r, nil
}

func (c *call) roleARN(path, name string) string {
	return (&iam.Role{Account: c.Account, Path: path, Name: name}).ARNIn(c.Partition)
}

// readMaxSession returns nil if the parameter is absent. The state machine checks the range, but reads 0 as the default.
func (c *call) readMaxSession() *int {
	seconds, ok := c.In.Int("MaxSessionDuration")
	if !ok {
		return nil
	}
	if seconds == 0 {
		c.violate("MaxSessionDuration", "have value greater than or equal to "+strconv.Itoa(rolespec.DefaultSession))
	}
	return new(int(seconds))
}

func checkTrust(document string) error {
	if tooLarge := iam.CheckTrustSize(document); tooLarge != nil {
		return tooLarge
	}
	if _, err := policy.ParseTrust(document); err != nil {
		return &Error{malformedPolicy, err.Error()}
	}
	return nil
}

// readRole reads the parameters of CreateRole.
func (c *call) readRole() *iam.Role {
	r := &iam.Role{
		Account: c.Account, Name: c.required("RoleName"), Path: c.optional("Path", "/"), Trust: c.required("AssumeRolePolicyDocument"),
		MaxSessionSeconds: *cmp.Or(c.readMaxSession(), new(rolespec.DefaultSession)), Tags: c.readTags(),
	}
	r.Description, _ = c.In.Text("Description")
	return r
}

func creationOf(r *iam.Role) iam.CreateRole {
	return iam.CreateRole{
		Account: r.Account, Role: r.Name, Path: r.Path, Description: r.Description, MaxSessionSeconds: r.MaxSessionSeconds,
		Trust: r.Trust, Tags: r.Tags,
	}
}

func createRole(c *call) error {
	r := c.readRole()
	if err := c.authorizeCreation(r.ARNIn(c.Partition), "TagRole"); err != nil {
		return err
	}
	if err := cmp.Or(c.rejectBoundary(), checkTrust(r.Trust)); err != nil {
		return err
	}
	made, err := c.update(creationOf(r))
	if err != nil {
		return err
	}
	r.ID, r.Created = made.ID, made.At
	c.writeRole(r)
	return nil
}

func getRole(c *call) error {
	r, err := c.role()
	if err != nil {
		return err
	}
	c.writeRole(r)
	return nil
}

func updateRole(c *call) error {
	change := iam.UpdateRole{Account: c.Account, MaxSessionSeconds: c.readMaxSession()}
	if description, ok := c.In.Text("Description"); ok {
		change.Description = &description
	}
	r, err := c.role()
	if err != nil {
		return err
	}
	change.Role = r.Name
	return c.apply(change)
}

func updateRoleDescription(c *call) error {
	description, ok := c.In.Text("Description") // an empty value removes the description
	if !ok {
		c.violate("Description", "not be null")
	}
	r, err := c.role()
	if err != nil {
		return err
	}
	if err := c.apply(iam.UpdateRole{Account: c.Account, Role: r.Name, Description: &description}); err != nil {
		return err
	}
	updated := *r
	updated.Description = description
	c.writeRole(&updated)
	return nil
}

func updateAssumeRolePolicy(c *call) error {
	document := c.required("PolicyDocument")
	r, err := c.role()
	if err != nil {
		return err
	}
	if err := checkTrust(document); err != nil {
		return err
	}
	return c.apply(iam.UpdateRole{Account: c.Account, Role: r.Name, Trust: &document})
}

func deleteRole(c *call) error {
	r, err := c.role()
	if err != nil {
		return err
	}
	return c.apply(iam.DeleteRole{Account: c.Account, Role: r.Name})
}

func listRoles(c *call) error {
	page, prefix := c.readPage(), c.optional("PathPrefix", "/")
	if err := c.authorize(c.action, c.roleARN(prefix, ""), nil); err != nil {
		return err
	}
	found := filter(c.Identities.Roles(c.Account), func(r *iam.Role) bool { return strings.HasPrefix(r.Path, prefix) })
	writeList(c, "Roles", cut(c, page, found, func(r *iam.Role) string { return r.Name }), c.writeRoleSummary)
	return nil
}

func (c *call) writeRole(r *iam.Role) {
	c.Out.OpenMember("Role")
	c.writeRoleSummary(r)
	c.writeAnyTags(r.Tags)
	c.Out.CloseMember("Role")
}

func (c *call) writeRoleSummary(r *iam.Role) {
	c.Out.Text("Path", r.Path)
	c.Out.Text("RoleName", r.Name)
	c.Out.Text("RoleId", r.ID)
	c.Out.Text("Arn", r.ARNIn(c.Partition))
	c.writeTime("CreateDate", r.Created)
	c.writeDocument("AssumeRolePolicyDocument", r.Trust)
	if r.Description != "" {
		c.Out.Text("Description", r.Description)
	}
	c.Out.Int("MaxSessionDuration", int64(r.MaxSessionSeconds))
}
