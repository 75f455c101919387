package iamcmd

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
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
	Role string `arg:"" help:"Name of the role."`
}

type roleShow struct{ oneRole }

func (c *roleShow) Run(out *cmdutil.Console) error {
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
	return c.change(out, adminRequest{method: http.MethodDelete, path: route{"roles", c.Role, "sessions"}}, "revoked the sessions of role "+c.Role)
}
