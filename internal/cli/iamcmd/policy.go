package iamcmd

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/lib/yamlfile"
)

// PolicyCommand is the command holdfast policy.
type PolicyCommand struct {
	List   policyList   `cmd:"" help:"List an account's policies and the built-in policies."`
	Put    policyPut    `cmd:"" help:"Create a policy, or replace its document."`
	Show   policyShow   `cmd:"" help:"Print the document of a policy."`
	Attach policyAttach `cmd:"" help:"Attach a policy to a user."`
	Detach policyDetach `cmd:"" help:"Detach a policy from a user."`
	Remove policyRemove `cmd:"" help:"Remove a policy that is not attached to any user or role."`
	Check  policyCheck  `cmd:"" help:"Check whether a user or role is authorized for an action, and show the deciding statement."`
}

type policyList struct{ accountClient }

func (c *policyList) Run(out *cmdutil.Console) error {
	var policies []admin.Policy
	if err := c.call(out, adminRequest{method: http.MethodGet, path: route{"policies"}}, &policies); err != nil {
		return err
	}
	lines := []string{row("name", "version", "users", "arn", "roles")}
	for _, p := range policies {
		lines = append(lines, row(p.Name, p.Version, p.Users, p.ARN, p.Roles))
	}
	return c.print(out, policies, lines...)
}

// onePolicy is embedded in commands about one named policy.
type onePolicy struct {
	accountClient
	Name string `arg:"" help:"Name of the policy."`
}

type policyPut struct {
	onePolicy
	File string `arg:"" type:"path" help:"JSON policy document, or - for standard input."`
}

func (c *policyPut) Run(out *cmdutil.Console) error {
	document, err := cmdutil.ReadFileOrStdin(out, c.File)
	if err != nil {
		return err
	}
	var stored admin.StoredPolicy
	if err := c.call(out, adminRequest{method: http.MethodPut, path: route{"policies", c.Name}, body: []byte(yamlfile.Text(document))}, &stored); err != nil {
		return err
	}
	for _, warning := range stored.Warnings {
		cmdutil.Remark(out, "warning: "+warning)
	}
	if !stored.Changed {
		return c.print(out, stored, "nothing to change")
	}
	return c.print(out, stored, "stored policy "+c.Name)
}

type policyShow struct{ onePolicy }

func (c *policyShow) Run(out *cmdutil.Console) error {
	var p admin.Policy
	if err := c.call(out, adminRequest{method: http.MethodGet, path: route{"policies", c.Name}}, &p); err != nil {
		return err
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, p)
	}
	return cmdutil.WriteIndented(out.Stdout, p.Document)
}

type policyAttach struct {
	onePolicy
	User string `arg:"" help:"Name of the user."`
}

func (c *policyAttach) Run(out *cmdutil.Console) error {
	request := adminRequest{method: http.MethodPut, path: route{"users", c.User, "policies", c.Name}}
	return c.change(out, request, fmt.Sprintf("attached policy %s to user %s", c.Name, c.User))
}

type policyDetach policyAttach

func (c *policyDetach) Run(out *cmdutil.Console) error {
	request := adminRequest{method: http.MethodDelete, path: route{"users", c.User, "policies", c.Name}}
	return c.change(out, request, fmt.Sprintf("detached policy %s from user %s", c.Name, c.User))
}

type policyRemove struct{ onePolicy }

func (c *policyRemove) Run(out *cmdutil.Console) error {
	return c.change(out, adminRequest{method: http.MethodDelete, path: route{"policies", c.Name}}, "removed policy "+c.Name)
}

type policyCheck struct {
	accountClient
	User     string   `arg:"" help:"Name of the user, or role/NAME for a role."`
	Action   string   `arg:"" help:"An action such as sqs:SendMessage."`
	Resource string   `arg:"" help:"An ARN, *, or the name of a queue or topic of the account."`
	Context  []string `placeholder:"KEY=VALUE" help:"Condition keys of the request, such as aws:SourceIp=10.1.2.3."`
}

// Run prints the authorization decision, and succeeds only if the action is allowed.
func (c *policyCheck) Run(out *cmdutil.Console) error {
	check := admin.Check{User: c.User, Action: c.Action, Resource: c.Resource, Context: map[string][]string{}}
	if role, isRole := strings.CutPrefix(c.User, "role/"); isRole {
		check.User, check.Role = "", role
	}
	for _, pair := range c.Context {
		key, value, ok := strings.Cut(pair, "=")
		if key = strings.TrimSpace(key); !ok || key == "" {
			return cmdutil.UsageError("--context %q: expected KEY=VALUE", pair)
		}
		check.Context[key] = append(check.Context[key], strings.TrimSpace(value))
	}
	var d admin.Decision
	if err := c.call(out, adminRequest{method: http.MethodPost, path: route{"check"}, body: check}, &d); err != nil {
		return err
	}
	if !d.Enforced && !c.JSON {
		cmdutil.Remark(out, "the access setting is open, so this decision applies to API requests only after you set it to enforce")
	}
	if err := c.print(out, d, row(d.Reason), decidingStatement(d)); err != nil || d.Allowed {
		return err
	}
	return &cmdutil.ExitError{Code: cmdutil.ExitNo, Err: errors.New("")}
}

func decidingStatement(d admin.Decision) string {
	if d.Statement == 0 {
		return "denied because no statement allows the action"
	}
	verdict, sid, policy := "denied", "", "the resource's policy"
	if d.Allowed {
		verdict = "allowed"
	}
	if d.Sid != "" {
		sid = fmt.Sprintf(" (%q)", d.Sid)
	}
	if d.Policy != "" {
		policy = "policy " + d.Policy
	}
	return fmt.Sprintf("%s by statement %d%s of %s", verdict, d.Statement, sid, policy)
}
