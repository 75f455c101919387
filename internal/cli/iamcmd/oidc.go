package iamcmd

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cluster/oidc"
	"holdfast.internal/internal/lib/yamlfile"
)

// OIDCCommand is the command holdfast oidc.
type OIDCCommand struct {
	List       oidcList       `cmd:"" help:"List the OpenID Connect providers of an account."`
	SetKeys    oidcSetKeys    `cmd:"" help:"Store a provider's public keys, for an issuer that the nodes cannot query. They replace discovery and any earlier keys."`
	RemoveKeys oidcRemoveKeys `cmd:"" help:"Remove a provider's stored keys, so that the nodes discover its keys again."`
}

type oidcList struct{ accountClient }

func (c *oidcList) Run(out *cmdutil.Console) error {
	var providers []admin.OIDCProvider
	if err := c.call(out, adminRequest{method: http.MethodGet, path: route{"oidc-providers"}}, &providers); err != nil {
		return err
	}
	lines := []string{row("issuer", "audiences", "keys")}
	for _, p := range providers {
		keys := "by discovery (each node logs its failures)"
		if len(p.StoredKeys) > 0 {
			keys = "stored: " + strings.Join(p.StoredKeys, " ")
		}
		lines = append(lines, row(p.Issuer, strings.Join(p.ClientIDs, " "), keys))
	}
	return c.print(out, providers, lines...)
}

// oneProvider is embedded in commands about the keys of one provider.
type oneProvider struct {
	accountClient
	Issuer string `arg:"" help:"URL of the provider, as in the iss claim of its tokens."`
}

func (c *oneProvider) keysRequest(method string, body any) adminRequest {
	return adminRequest{method: method, path: route{"oidc-keys"}, query: url.Values{"issuer": {c.Issuer}}, body: body}
}

type oidcSetKeys struct {
	oneProvider
	File string `arg:"" type:"path" help:"JSON Web Key Set, such as the output of kubectl get --raw /openid/v1/jwks, or - for standard input."`
}

func (c *oidcSetKeys) Run(out *cmdutil.Console) error {
	saved, err := cmdutil.ReadFileOrStdin(out, c.File)
	if err != nil {
		return err
	}
	text := []byte(yamlfile.Text(saved)) // Windows PowerShell redirects output as UTF-16
	keys, err := oidc.ParseKeys(text)    // checked here too, so that a private key never leaves this machine
	if err != nil {
		return fmt.Errorf("nothing stored: %s: %w", c.File, err)
	}
	return c.change(out, c.keysRequest(http.MethodPut, text), fmt.Sprintf("stored the keys of %s (%d usable)", c.Issuer, len(keys)))
}

type oidcRemoveKeys struct{ oneProvider }

func (c *oidcRemoveKeys) Run(out *cmdutil.Console) error {
	return c.change(out, c.keysRequest(http.MethodDelete, nil), "removed the stored keys of "+c.Issuer)
}
