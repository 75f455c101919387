package iamcmd

import (
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
)

// RoleCommand is the command holdfast role.
type RoleCommand struct {
	List   roleList   `cmd:"" help:"List the roles of an account."`
	Show   roleShow   `cmd:"" help:"Show the trust policy, policies and tags of a role."`
	Revoke roleRevoke `cmd:"" help:"End all sessions of a role. Its trust policy still allows new ones."`
}

type roleList struct{ accountClient }

func (c *roleList) Run(out *cmdutil.Console) error {
	var roles []admin.Role
	if err := c.call(out, adminRequest{method: http.MethodGet, path: route{"roles"}}, &roles); err != nil {
		return err
	}
	lines := []string{row("name", "trusts", "policies")}
	for _, r := range roles {
		policies := slices.Concat(r.Attached, slices.Sorted(maps.Keys(r.Inline)))
		lines = append(lines, row(r.Name, strings.Join(policy.Trusted(string(r.Trust)), " "), strings.Join(policies, " ")))
	}
	return c.print(out, roles, lines...)
}

// oneRole is embedded in commands about one role.
type oneRole struct {
	accountClient
	Role string `arg:"" help:"Name or ARN of the role."`
}

// splitARN replaces an ARN with the name and the account that it contains.
func (c *oneRole) splitARN() {
	if a, ok := arns.Parse(c.Role); ok && a.Service == "iam" && strings.HasPrefix(a.Resource, "role/") {
		c.Account, c.Role = a.Account, path.Base(a.Resource)
	}
}

type roleShow struct{ oneRole }

func (c *roleShow) Run(out *cmdutil.Console) error {
	c.splitARN()
	var r admin.Role
	if err := c.call(out, adminRequest{method: http.MethodGet, path: route{"roles", c.Role}}, &r); err != nil {
		return err
	}
	sessions := "none"
	if r.Assumed {
		sessions = "issued; some may be active"
	}
	lines := []string{
		row("arn", r.ARN), row("id", r.ID), row("created", cmdutil.TimeText(r.CreatedMS)), row("description", r.Description),
		row("max session", time.Duration(r.MaxSessionSeconds)*time.Second), row("sessions", sessions), row("trust policy", string(r.Trust)),
	}
	return c.print(out, r, append(lines, policyAndTagRows(r.Attached, r.Inline, r.Tags)...)...)
}

type roleRevoke struct{ oneRole }

func (c *roleRevoke) Run(out *cmdutil.Console) error {
	c.splitARN()
	return c.change(out, adminRequest{method: http.MethodDelete, path: route{"roles", c.Role, "sessions"}}, "revoked the sessions of role "+c.Role)
}
