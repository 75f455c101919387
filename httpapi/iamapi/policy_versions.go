package iamapi

import (
	"strconv"
	"strings"

	"holdfast.internal/iam"
)

func versionID(version int) string { return "v" + strconv.Itoa(version) }

func (c *call) readVersion() int {
	id := c.required("VersionId")
	version, err := strconv.Atoi(strings.TrimPrefix(id, "v"))
	if err != nil || version < 1 || id != versionID(version) {
		c.violate("VersionId", "satisfy regular expression pattern: v[1-9][0-9]*")
	}
	return version
}

func (c *call) noSuchVersion(p *iam.Policy, version int) error {
	return &Error{iam.NoSuchEntity, "Policy " + p.ARNIn(c.Partition) + " version " + versionID(version) + " does not exist or is not attachable."}
}

func createPolicyVersion(c *call) error {
	document, asDefault := c.required("PolicyDocument"), c.flag("SetAsDefault")
	p, err := c.policy()
	if err != nil {
		return err
	}
	if err := checkDocument(document, iam.CheckPolicySize(document), p); err != nil {
		return err
	}
	if !asDefault {
		return &Error{iam.InvalidInput, "Only the default version of a policy is kept, so SetAsDefault must be true."}
	}
	made, err := c.update(iam.UpdatePolicy{Account: c.Account, Policy: p.Name, Document: document})
	if err != nil {
		return err
	}
	c.Out.OpenMember("PolicyVersion")
	c.writeVersion(&iam.Policy{Version: made.PolicyVersion, Updated: made.At})
	c.Out.CloseMember("PolicyVersion")
	return nil
}

func getPolicyVersion(c *call) error {
	version := c.readVersion()
	p, err := c.policy()
	if err != nil {
		return err
	}
	if version != p.Version {
		return c.noSuchVersion(p, version)
	}
	c.Out.OpenMember("PolicyVersion")
	c.writeDocument("Document", p.Document)
	c.writeVersion(p)
	c.Out.CloseMember("PolicyVersion")
	return nil
}

func listPolicyVersions(c *call) error {
	p, err := c.policy()
	if err != nil {
		return err
	}
	c.Out.Bool("IsTruncated", false)
	writeList(c, "Versions", []*iam.Policy{p}, c.writeVersion)
	return nil
}

// deletePolicyVersion succeeds for an older version, although only the latest is stored, because clients delete the
// version that they have just replaced.
func deletePolicyVersion(c *call) error {
	version := c.readVersion()
	p, err := c.policy()
	switch {
	case err != nil:
		return err
	case version > p.Version:
		return c.noSuchVersion(p, version)
	case version == p.Version:
		return &Error{iam.DeleteConflict, "Cannot delete the default version of a policy."}
	}
	return nil
}

func (c *call) writeVersion(p *iam.Policy) {
	c.Out.Text("VersionId", versionID(p.Version))
	c.Out.Bool("IsDefaultVersion", true)
	c.writeTime("CreateDate", p.Updated)
}
