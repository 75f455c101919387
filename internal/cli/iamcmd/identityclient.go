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

// identityClient sends admin port requests for the IAM commands, which embed it.
type identityClient struct {
	adminclient.OneNode
	cmdutil.JSONFlag
}

// route is an admin port path as a list of unescaped segments, which may contain arbitrary user input.
type route []string

func (c *identityClient) url(path route) (string, error) {
	target := []string{adminclient.URL(c.Admin)}
	for _, segment := range path {
		if segment == "" {
			return "", cmdutil.UsageError("a name or ID must not be empty")
		}
		if segment = url.PathEscape(segment); segment == "." || segment == ".." { // valid names, so escape the dots to prevent path traversal
			segment = strings.Repeat("%2E", len(segment))
		}
		target = append(target, segment)
	}
	return strings.Join(target, "/"), nil
}

// adminRequest describes an HTTP request that an identityClient sends to the admin port.
type adminRequest struct {
	method string
	path   route
	query  url.Values
	body   any // encoded as JSON, except that a []byte is sent as is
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

// change sends a request whose response only confirms the commit, and prints done on success.
func (c *identityClient) change(out *cmdutil.Console, r adminRequest, done string) error {
	var committed admin.Committed
	if err := c.call(out, r, &committed); err != nil {
		return err
	}
	return c.print(out, committed, done)
}

// print writes response as JSON if --json is set, and otherwise lines as a table.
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

// row formats cells as a tab-separated table row, with "-" for empty cells.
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

// accountClient is embedded in commands that work within one account. Its routes are relative to /accounts/ID.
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
	account, err := adminclient.AccountOr(out, c.Admin, c.Account, adminclient.StaleFlag{Stale: true}) // a stale read is enough, because the main request waits for a leader
	return append(route{"accounts", account}, path...), err
}
