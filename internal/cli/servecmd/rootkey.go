package servecmd

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/lib/yamlfile"
	"holdfast.internal/sigv4"
)

// rootKeyFlags configure the root key. It is not stored in the replicated state, so it can always restore access.
type rootKeyFlags struct {
	RootAccessKey     string `placeholder:"ID" help:"Access key ID of the root key, which has full access to the admin port and to --account. Use the same key on all nodes (see holdfast key generate). A new cluster with a root key requires authentication."`
	RootSecretKeyFile string `type:"path" placeholder:"FILE" help:"File that contains the secret of the root key."`

	rootKey sigv4.Credentials // zero if no root key is configured
}

const rootKeyAdvice = "create one with `holdfast key generate --secret-file root.secret`, " +
	"and start with --root-access-key ID --root-secret-key-file root.secret"

// rootSecretForm requires 16 characters, because a short secret could be brute-forced from one captured request.
var rootSecretForm = regexp.MustCompile(`^[!-~]{16,128}$`)

func (f *rootKeyFlags) readRootKey() error {
	id := strings.TrimSpace(f.RootAccessKey)
	switch {
	case id == "" && f.RootSecretKeyFile == "":
		return nil
	case id == "" || f.RootSecretKeyFile == "":
		return errors.New("--root-access-key and --root-secret-key-file must be used together")
	case !iam.IsKeyID(id):
		return errors.New("--root-access-key: expected 3 to 128 characters without spaces, slashes, commas or equals signs, and not a 12-digit account ID")
	}
	content, err := os.ReadFile(f.RootSecretKeyFile)
	if err != nil {
		return fmt.Errorf("--root-secret-key-file: %w", err)
	}
	secret := strings.TrimSpace(yamlfile.Text(content))
	if !rootSecretForm.MatchString(secret) {
		return fmt.Errorf("--root-secret-key-file %q: the file must contain only the secret: 16 to 128 ASCII characters without spaces", f.RootSecretKeyFile)
	}
	f.rootKey = sigv4.Credentials{ID: id, Secret: secret}
	return nil
}

// rootKeyVariables returns shell variable assignments that make a command use the root key, or "" if there is none.
func (f *rootKeyFlags) rootKeyVariables() string {
	if f.rootKey.ID == "" {
		return ""
	}
	return fmt.Sprintf("AWS_ACCESS_KEY_ID=%s AWS_SECRET_ACCESS_KEY=$(cat %s) ", cmdutil.ShellQuote(f.rootKey.ID), cmdutil.ShellQuote(cmdutil.WholePath(f.RootSecretKeyFile)))
}
