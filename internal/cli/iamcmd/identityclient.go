package iamcmd

import (
	"bytes"
	"fmt"
	"io"
	"net/url"
	"strings"
	"text/tabwriter"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

// identityClient is embedded in the commands about identities.
type identityClient struct {
	adminclient.OneNode
	cmdutil.JSONFlag
}

// route is a path of the admin port, in segments that may be anything a person has typed.
type route []string

func (c *identityClient) url(path route) (string, error) {
	target := []string{adminclient.URL(c.Admin)}
	for _, segment := range path {
		if segment == "" {
			return "", cmdutil.UsageError("a name or ID must not be empty")
		}
		if segment = url.PathEscape(segment); segment == "." || segment == ".." { // names too, and no steps in a path
			segment = strings.Repeat("%2E", len(segment))
		}
		target = append(target, segment)
	}
	return strings.Join(target, "/"), nil
}

// adminRequest is a request of an identityClient.
type adminRequest struct {
	method string
	path   route
	query  url.Values
	body   any // sent as JSON; bytes as they are
}

func (c *identityClient) call(out *cmdutil.Console, r adminRequest, response any) error {
	target, err := c.url(r.path)
	if err != nil {
		return err
	}
	if len(r.query) > 0 {
		target += "?" + r.query.Encode()
	}
	var body bytes.Buffer
	switch content := r.body.(type) {
	case nil:
	case []byte:
		body.Write(content)
	default:
		if err := cmdutil.WriteJSON(&body, content); err != nil {
			return err
		}
	}
	return adminclient.Call(out.Ctx, r.method, target, &body, adminclient.SettingTimeout, response)
}

// change sends a request whose answer says only that it is done.
func (c *identityClient) change(out *cmdutil.Console, r adminRequest, done string) error {
	var committed admin.Committed
	if err := c.call(out, r, &committed); err != nil {
		return err
	}
	return c.print(out, committed, done)
}

// print writes the answer in JSON, or else the lines.
func (c *identityClient) print(out *cmdutil.Console, response any, lines ...string) error {
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, response)
	}
	table := tabwriter.NewWriter(out.Stdout, 0, 0, 2, ' ', 0)
	if _, err := io.WriteString(table, strings.Join(lines, "\n")+"\n"); err != nil {
		return fmt.Errorf("write output: %w", err)
	}
	return cmdutil.Flush(table)
}

// row is a line of a table.
func row(cells ...any) string {
	texts := make([]string, len(cells))
	for i, cell := range cells {
		if texts[i] = cmdutil.OneLine(fmt.Sprint(cell)); texts[i] == "" {
			texts[i] = "-"
		}
	}
	return strings.Join(texts, "\t")
}

func timeOrNever(ms int64) string {
	if ms == 0 {
		return "never"
	}
	return cmdutil.TimeText(ms)
}

// accountClient is embedded in the commands about what is in one account. Its paths begin there.
type accountClient struct {
	identityClient
	Account string `placeholder:"ID" help:"Account ID (default: the caller's account, or the cluster's default account)."`
}

func (c *accountClient) call(out *cmdutil.Console, r adminRequest, response any) (err error) {
	if r.path, err = c.inAccount(out, r.path); err != nil {
		return err
	}
	return c.identityClient.call(out, r, response)
}

func (c *accountClient) change(out *cmdutil.Console, r adminRequest, done string) (err error) {
	if r.path, err = c.inAccount(out, r.path); err != nil {
		return err
	}
	return c.identityClient.change(out, r, done)
}

func (c *accountClient) inAccount(out *cmdutil.Console, path route) (route, error) {
	account, err := adminclient.AccountOr(out, c.Admin, c.Account, adminclient.StaleFlag{Stale: true}) // the request itself waits for a leader
	return append(route{"accounts", account}, path...), err
}
