package iamcmd

import (
	"net/http"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
)

// TokenCommand is the command holdfast token.
type TokenCommand struct {
	List   tokenList   `cmd:"" help:"List admin port tokens."`
	Add    tokenAdd    `cmd:"" help:"Create a token, which is printed only once. Commands read it from HOLDFAST_TOKEN or HOLDFAST_TOKEN_FILE."`
	Remove tokenRemove `cmd:"" help:"Revoke a token. All nodes reject it immediately."`
}

type tokenList struct{ identityClient }

func (c *tokenList) Run(out *cmdutil.Console) error {
	var tokens []admin.Token
	if err := c.call(out, adminRequest{method: http.MethodGet, path: route{"tokens"}}, &tokens); err != nil {
		return err
	}
	lines := []string{row("id", "scope", "created", "expires")}
	for _, t := range tokens {
		lines = append(lines, row(t.ID, t.Scope, cmdutil.TimeText(t.CreatedMS), timeOrNever(t.ExpiresMS)))
	}
	return c.print(out, tokens, lines...)
}

type tokenAdd struct {
	identityClient
	Scope string           `required:"" enum:"metrics,read,admin" placeholder:"metrics|read|admin" help:"What the token allows. metrics: only /metrics; read: also status, queues and topics, but not message contents; admin: everything."`
	TTL   cmdutil.Validity `name:"ttl" placeholder:"DURATION" help:"Lifetime of the token, such as 90d (default: never expires)."`
}

func (c *tokenAdd) Run(out *cmdutil.Console) error {
	var token admin.Token
	wanted := admin.NewToken{Scope: c.Scope, TTLMS: time.Duration(c.TTL).Milliseconds()}
	if err := c.call(out, adminRequest{method: http.MethodPost, path: route{"tokens"}, body: wanted}, &token); err != nil {
		return err
	}
	return c.print(out, token, token.Text)
}

type tokenRemove struct {
	identityClient
	ID string `arg:"" help:"Token ID, or the token itself."`
}

func (c *tokenRemove) Run(out *cmdutil.Console) error {
	id := admin.TokenID(c.ID)
	return c.change(out, adminRequest{method: http.MethodDelete, path: route{"tokens", id}}, "removed token "+id)
}
