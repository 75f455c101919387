package main

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/sigv4"
)

// rootKeyFlags name the one key that is not in the state, and so is the way back in after any mishap.
type rootKeyFlags struct {
	RootAccessKey     string `placeholder:"ID" help:"Access key of the operator, and of the root of --account; the same on all nodes (holdfast key generate). A new cluster that has one verifies every request."`
	RootSecretKeyFile string `type:"path" placeholder:"FILE" help:"Secret of that key."`

	rootKey sigv4.Credentials // zero: there is none
}

const rootKeyAdvice = "make one with `holdfast key generate --secret-file root.secret`, " +
	"and start with --root-access-key ID --root-secret-key-file root.secret"

// A short secret could be guessed from one request that was overheard.
var rootSecretForm = regexp.MustCompile(`^[!-~]{16,128}$`)

func (f *rootKeyFlags) readRootKey() error {
	id := strings.TrimSpace(f.RootAccessKey)
	switch {
	case id == "" && f.RootSecretKeyFile == "":
		return nil
	case id == "" || f.RootSecretKeyFile == "":
		return errors.New("--root-access-key and --root-secret-key-file go together")
	case !iam.IsKeyID(id):
		return errors.New("--root-access-key: want 3 to 128 characters without blank, slash, comma or equals sign, and no account id")
	}
	content, err := os.ReadFile(f.RootSecretKeyFile)
	if err != nil {
		return fmt.Errorf("--root-secret-key-file: %w", err)
	}
	secret := strings.TrimSpace(strings.TrimPrefix(string(content), "\ufeff"))
	if !rootSecretForm.MatchString(secret) {
		return fmt.Errorf("--root-secret-key-file %q: want the secret alone, 16 to 128 ASCII characters without blanks", f.RootSecretKeyFile)
	}
	f.rootKey = sigv4.Credentials{ID: id, Secret: secret}
	return nil
}

// rootKeyVariables begins a command line that signs with the root key; empty if there is none.
func (f *rootKeyFlags) rootKeyVariables() string {
	if f.rootKey.ID == "" {
		return ""
	}
	return fmt.Sprintf("AWS_ACCESS_KEY_ID=%s AWS_SECRET_ACCESS_KEY=$(cat %s) ", shellQuote(f.rootKey.ID), shellQuote(wholePath(f.RootSecretKeyFile)))
}
