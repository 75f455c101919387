package iamapi

import "holdfast.internal/iam"

// userHasNo returns a handler that responds with an empty list, for user resources that Holdfast does not support.
// Terraform lists them before it deletes a user.
func userHasNo(list string) func(*call) error {
	return func(c *call) error {
		if _, err := c.userOrCaller(); err != nil {
			return err
		}
		c.writeEmpty(list)
		return nil
	}
}

// accountHasNo is like userHasNo for account resources that Holdfast does not support.
func accountHasNo(list string) func(*call) error {
	return func(c *call) error {
		if err := c.authorize(c.action, "*", nil); err != nil {
			return err
		}
		c.writeEmpty(list)
		return nil
	}
}

func (c *call) writeEmpty(list string) {
	c.Out.Bool("IsTruncated", false)
	c.Out.OpenList(members(list))
	c.Out.CloseList(members(list))
}

func deleteLoginProfile(c *call) error {
	u, err := c.userOrCaller()
	if err != nil {
		return err
	}
	return &Error{iam.NoSuchEntity, "Login Profile for User " + u.Name + " cannot be found."}
}

// listInstanceProfilesForRole responds with an empty list. Terraform calls it before it deletes a role.
func listInstanceProfilesForRole(c *call) error {
	if _, err := c.role(); err != nil {
		return err
	}
	c.writeEmpty("InstanceProfiles")
	return nil
}

// rejectBoundary fails if the request has a permissions boundary. Ignoring it would grant more than the caller intended.
func (c *call) rejectBoundary() error {
	if _, bounded := c.In.Text("PermissionsBoundary"); bounded {
		return &Error{iam.InvalidInput, "Permissions boundaries are not supported."}
	}
	return nil
}
