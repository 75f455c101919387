package iamapi

import "holdfast.internal/iam"

// userHasNo lists what users have at AWS only. Terraform asks before it deletes a user.
func userHasNo(list string) func(*call) error {
	return func(c *call) error {
		if _, err := c.userOrCaller(); err != nil {
			return err
		}
		c.writeEmpty(list)
		return nil
	}
}

// accountHasNo lists what accounts have at AWS only.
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
