package main

import (
	"net/http"
	"time"

	"holdfast.internal/httpapi/admin"
)

type tokenCommand struct {
	List   tokenList   `cmd:"" help:"List the tokens of the admin port."`
	Add    tokenAdd    `cmd:"" help:"Make a token, and print it this once. Commands take it from HOLDFAST_TOKEN or HOLDFAST_TOKEN_FILE."`
	Remove tokenRemove `cmd:"" help:"Refuse a token from now on, on all nodes."`
}

type tokenList struct{ identityClient }

func (c *tokenList) Run(out *console) error {
	var tokens []admin.Token
	if err := c.call(out, adminRequest{method: http.MethodGet, path: route{"tokens"}}, &tokens); err != nil {
		return err
	}
	lines := []string{row("id", "scope", "created", "expires")}
	for _, t := range tokens {
		lines = append(lines, row(t.ID, t.Scope, timeText(t.CreatedMS), timeOrNever(t.ExpiresMS)))
	}
	return c.print(out, tokens, lines...)
}

type tokenAdd struct {
	identityClient
	Scope string   `required:"" enum:"metrics,read,admin" placeholder:"metrics|read|admin" help:"metrics: scrapes; read: also status, queues and topics, without messages; admin: everything."`
	TTL   validity `name:"ttl" placeholder:"D" help:"How long it holds (for ever)."`
}

func (c *tokenAdd) Run(out *console) error {
	var token admin.Token
	wanted := admin.NewToken{Scope: c.Scope, TTLMS: time.Duration(c.TTL).Milliseconds()}
	if err := c.call(out, adminRequest{method: http.MethodPost, path: route{"tokens"}, body: wanted}, &token); err != nil {
		return err
	}
	return c.print(out, token, token.Text)
}

type tokenRemove struct {
	identityClient
	ID string `arg:"" help:"Id of the token, or the token itself."`
}

func (c *tokenRemove) Run(out *console) error {
	id := admin.TokenID(c.ID)
	return c.change(out, adminRequest{method: http.MethodDelete, path: route{"tokens", id}}, "removed token "+id)
}
