package iamcmd

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/identityfile"
	"holdfast.internal/internal/cli/cmdutil"
)

// KeyCommand is the command holdfast key.
type KeyCommand struct {
	List     keyList     `cmd:"" help:"List the access keys of an account or of a user."`
	Add      keyAdd      `cmd:"" help:"Create an access key for a user. The secret is printed only once."`
	Disable  keyDisable  `cmd:"" help:"Disable an access key. All nodes reject it immediately."`
	Enable   keyEnable   `cmd:"" help:"Enable a disabled access key."`
	Remove   keyRemove   `cmd:"" help:"Delete an access key."`
	Generate keyGenerate `cmd:"" help:"Generate an access key offline, for use as the root key or in an identities file."`
}

type keyList struct {
	accountClient
	User string `arg:"" optional:"" help:"List only this user's keys."`
}

func (c *keyList) Run(out *cmdutil.Console) error {
	keys, err := c.keys(out, c.User)
	if err != nil {
		return err
	}
	lines := []string{row("id", "user", "state", "created", "last used")}
	for _, k := range keys {
		lines = append(lines, row(k.ID, k.User, keyState(k.Active), cmdutil.TimeText(k.CreatedMS), timeOrNever(k.LastUsedMS)))
	}
	return c.print(out, keys, lines...)
}

// keys returns the access keys of user, or of all users in the account if user is empty.
func (c *accountClient) keys(out *cmdutil.Console, user string) ([]admin.Key, error) {
	keys := []admin.Key{}
	if user != "" {
		err := c.call(out, adminRequest{method: http.MethodGet, path: route{"users", user, "keys"}}, &keys)
		return keys, err
	}
	users, err := c.users(out)
	for _, u := range users {
		keys = append(keys, u.Keys...)
	}
	return keys, err
}

func keyState(active bool) string {
	if active {
		return "active"
	}
	return "disabled"
}

type keyAdd struct {
	oneUser
	KeyID      string `placeholder:"ID" help:"Use this access key ID, such as one that an application already has."`
	SecretFile string `type:"path" placeholder:"FILE" help:"Read the secret from this file instead of generating one."`
}

func (c *keyAdd) Run(out *cmdutil.Console) (err error) {
	given := admin.KeyPair{ID: c.KeyID}
	if c.SecretFile != "" {
		if given.Secret, err = identityfile.ReadSecret(c.SecretFile); err != nil {
			return fmt.Errorf("read secret: %w", err)
		}
	}
	var added admin.KeyPair
	if err := c.call(out, adminRequest{method: http.MethodPost, path: route{"users", c.User, "keys"}, body: given}, &added); err != nil {
		return err
	}
	return c.print(out, added, keyVariables(added))
}

var plainKeyID = regexp.MustCompile(`^[\w.-]+$`)

// keyVariables formats a key as environment variables for shells, systemd and Docker, or as its ID if it has no secret.
func keyVariables(key admin.KeyPair) string {
	if key.Secret == "" {
		return key.ID
	}
	if !plainKeyID.MatchString(key.ID) {
		key.ID = cmdutil.ShellQuote(key.ID)
	}
	return "AWS_ACCESS_KEY_ID=" + key.ID + "\nAWS_SECRET_ACCESS_KEY=" + key.Secret
}

// oneKey is embedded in the commands that operate on an existing access key.
type oneKey struct {
	identityClient
	Account string `placeholder:"ID" help:"Search only this account for the key."`
	ID      string `arg:"" help:"Access key ID."`
}

// changeKey looks up the key's owner before changing the key, because the finder of a leaked key may know only its ID.
func (c *oneKey) changeKey(out *cmdutil.Console, method string, body any, done string) (err error) {
	accounts := []admin.Account{{ID: c.Account}}
	if c.Account == "" {
		if accounts, err = c.accounts(out); err != nil {
			return err
		}
	}
	for _, a := range accounts {
		client := accountClient{c.identityClient, a.ID}
		keys, err := client.keys(out, "")
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(keys, func(k admin.Key) bool { return k.ID == c.ID }); i >= 0 {
			request := adminRequest{method: method, path: route{"users", keys[i].User, "keys", c.ID}, body: body}
			return client.change(out, request, fmt.Sprintf("%s key %s of user %s/%s", done, c.ID, a.ID, keys[i].User))
		}
	}
	if len(accounts) == 1 {
		return fmt.Errorf("no user of account %s has the key %q", accounts[0].ID, c.ID)
	}
	return fmt.Errorf("no user has the key %q", c.ID)
}

type keyDisable struct{ oneKey }

func (c *keyDisable) Run(out *cmdutil.Console) error {
	return c.changeKey(out, http.MethodPatch, admin.KeyChange{Active: new(false)}, "disabled")
}

type keyEnable struct{ oneKey }

func (c *keyEnable) Run(out *cmdutil.Console) error {
	return c.changeKey(out, http.MethodPatch, admin.KeyChange{Active: new(true)}, "enabled")
}

type keyRemove struct{ oneKey }

func (c *keyRemove) Run(out *cmdutil.Console) error {
	return c.changeKey(out, http.MethodDelete, nil, "removed")
}

type keyGenerate struct {
	cmdutil.JSONFlag
	SecretFile string `type:"path" placeholder:"FILE" help:"Write the secret to this new file (mode 0600), and print only the access key ID."`
}

func (c *keyGenerate) Run(out *cmdutil.Console) error {
	key := admin.RandomKeyPair()
	if c.SecretFile != "" {
		if err := cmdutil.WriteNew(c.SecretFile, []byte(key.Secret+"\n"), cmdutil.SecretMode); err != nil {
			return fmt.Errorf("write secret: %w", err)
		}
		key.Secret = ""
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, key)
	}
	_, err := fmt.Fprintln(out.Stdout, keyVariables(key))
	return err
}
