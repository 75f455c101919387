package iamapi

import (
	"cmp"
	"encoding/hex"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/iam"
)

const (
	statusActive   = "Active"
	statusInactive = "Inactive"
)

// createAccessKey is the only action that returns a secret. The secret is generated here, not read from the state.
func createAccessKey(c *call) error {
	u, err := c.userOrCaller()
	if err != nil {
		return err
	}
	id, secret := keyring.NewAccessKey()
	sealed, err := c.Keyring.Seal(c.Identities, id, secret)
	if err != nil {
		return err
	}
	made, err := c.update(iam.AddKey{Account: c.Account, User: u.Name, ID: id, Secret: sealed})
	if err != nil {
		return err
	}
	c.Out.OpenMember("AccessKey")
	c.writeKey(u, iam.Key{ID: id, Active: true, Created: made.At})
	c.Out.Text("SecretAccessKey", secret)
	c.Out.CloseMember("AccessKey")
	return nil
}

func listAccessKeys(c *call) error {
	page := c.readPage()
	u, err := c.userOrCaller()
	if err != nil {
		return err
	}
	keys := cut(c, page, u.Keys, func(k iam.Key) string { return hex.EncodeToString([]byte(k.ID)) }) // hex, because cut ignores case but key IDs are case-sensitive
	writeList(c, "AccessKeyMetadata", keys, func(k iam.Key) { c.writeKey(u, k) })
	return nil
}

func updateAccessKey(c *call) error {
	id, status := c.required("AccessKeyId"), c.oneOf("Status", "", statusActive, statusInactive)
	u, err := c.userOrCaller()
	if err != nil {
		return err
	}
	return c.apply(iam.SetKeyActive{Account: c.Account, User: u.Name, ID: id, Active: status == statusActive})
}

func deleteAccessKey(c *call) error {
	id := c.required("AccessKeyId")
	u, err := c.userOrCaller()
	if err != nil {
		return err
	}
	return c.apply(iam.DeleteKey{Account: c.Account, User: u.Name, ID: id})
}

// getAccessKeyLastUsed treats a key of another account exactly like a key that does not exist.
func getAccessKeyLastUsed(c *call) error {
	id := c.required("AccessKeyId")
	u, key := c.Identities.Key(id)
	if u == nil || u.Account != c.Account {
		return cmp.Or[error](c.authorize(c.action, c.userARN("/", ""), nil), iam.Missing(iam.ReasonNoSuchKey, id))
	}
	if err := c.authorize(c.action, u.ARNIn(c.Partition), u.Tags); err != nil {
		return err
	}
	c.Out.Text("UserName", u.Name)
	c.Out.OpenMember("AccessKeyLastUsed")
	service, region := "N/A", "N/A"
	if key.LastUsed != 0 {
		service, region = key.LastService, c.Region
		c.writeTime("LastUsedDate", key.LastUsed)
	}
	c.Out.Text("ServiceName", service)
	c.Out.Text("Region", region)
	c.Out.CloseMember("AccessKeyLastUsed")
	return nil
}

func (c *call) writeKey(u *iam.User, k iam.Key) {
	status := statusInactive
	if k.Active {
		status = statusActive
	}
	c.Out.Text("UserName", u.Name)
	c.Out.Text("AccessKeyId", k.ID)
	c.Out.Text("Status", status)
	c.writeTime("CreateDate", k.Created)
}
