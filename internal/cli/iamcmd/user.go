package iamcmd

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

// UserCommand is the command holdfast user.
type UserCommand struct {
	List   userList   `cmd:"" help:"List the users of an account."`
	Add    userAdd    `cmd:"" help:"Create a user, optionally with policies and an access key."`
	Show   userShow   `cmd:"" help:"Show the keys, policies and tags of a user."`
	Remove userRemove `cmd:"" help:"Remove a user."`
}

type userList struct{ accountClient }

func (c *userList) Run(out *cmdutil.Console) error {
	users, err := c.users(out)
	if err != nil {
		return err
	}
	lines := []string{row("name", "keys", "policies")}
	for _, u := range users {
		policies := slices.Concat(u.Attached, slices.Sorted(maps.Keys(u.Inline)))
		lines = append(lines, row(u.Name, len(u.Keys), strings.Join(policies, " ")))
	}
	return c.print(out, users, lines...)
}

func (c *accountClient) users(out *cmdutil.Console) (users []admin.User, err error) {
	err = c.call(out, adminRequest{method: http.MethodGet, path: route{"users"}}, &users)
	return users, err
}

// oneUser is embedded in commands about one user.
type oneUser struct {
	accountClient
	User string `arg:"" help:"Name of the user."`
}

type userAdd struct {
	oneUser
	Policy []string `placeholder:"NAME" help:"Policies to attach (see holdfast policy list)."`
	Key    bool     `help:"Also create an access key. The secret is printed only once."`
}

func (c *userAdd) Run(out *cmdutil.Console) error {
	var added admin.AddedUser
	wanted := admin.NewUser{Name: c.User, Attach: c.Policy, Key: c.Key}
	if err := c.call(out, adminRequest{method: http.MethodPost, path: route{"users"}, body: wanted}, &added); err != nil {
		return err
	}
	if !c.Key || c.JSON {
		return c.print(out, added, "added "+added.ARN)
	}
	cmdutil.Remark(out, "added "+added.ARN)
	return c.print(out, added, keyVariables(added.Key))
}

type userShow struct{ oneUser }

func (c *userShow) Run(out *cmdutil.Console) error {
	var u admin.User
	if err := c.call(out, adminRequest{method: http.MethodGet, path: route{"users", c.User}}, &u); err != nil {
		return err
	}
	lines := []string{row("arn", u.ARN), row("id", u.ID), row("created", cmdutil.TimeText(u.CreatedMS))}
	for _, k := range u.Keys {
		lines = append(lines, row("key", fmt.Sprintf("%s, %s, last used: %s", k.ID, keyState(k.Active), timeOrNever(k.LastUsedMS))))
	}
	return c.print(out, u, append(lines, policyAndTagRows(u.Attached, u.Inline, u.Tags)...)...)
}

func policyAndTagRows(attached []string, inline map[string]json.RawMessage, tags map[string]string) (lines []string) {
	for _, name := range attached {
		lines = append(lines, row("policy", name))
	}
	for _, name := range slices.Sorted(maps.Keys(inline)) {
		lines = append(lines, row("inline policy", name+" "+string(inline[name])))
	}
	for _, key := range slices.Sorted(maps.Keys(tags)) {
		lines = append(lines, row("tag", key+"="+tags[key]))
	}
	return lines
}

type userRemove struct {
	oneUser
	Force bool `env:"-" help:"Remove the user even if it has access keys or policies."`
}

func (c *userRemove) Run(out *cmdutil.Console) error {
	query := url.Values{"force": {strconv.FormatBool(c.Force)}}
	err := c.change(out, adminRequest{method: http.MethodDelete, path: route{"users", c.User}, query: query}, "removed user "+c.User)
	if adminclient.HasStatus(err, http.StatusConflict) {
		return fmt.Errorf("%w (use --force to remove the user with its keys and policies)", err)
	}
	return err
}
