package main

import (
	"fmt"
	"net/http"
	"os"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/httpapi/admin"
)

// readMasterKeys reads --master-key-file, if there is one.
func (f *serveFlags) readMasterKeys() error {
	if f.MasterKeyFile == "" {
		return nil
	}
	text, err := os.ReadFile(f.MasterKeyFile)
	if err != nil {
		return fmt.Errorf("--master-key-file: %w", err)
	}
	if f.masterKeys, err = keyring.Parse(string(text)); err != nil {
		return fmt.Errorf("--master-key-file %s: %w; generate a key with: head -c 32 /dev/urandom | base64", f.MasterKeyFile, err)
	}
	return nil
}

type settingsReseal struct {
	oneNode
	jsonFlag
}

func (c *settingsReseal) Run(out *console) error {
	var done admin.Resealed
	if err := callAdmin(out.ctx, http.MethodPost, adminURL(c.Admin)+"/settings/reseal", nil, settingTimeout, &done); err != nil {
		return err
	}
	if c.JSON {
		return writeJSON(out.stdout, done)
	}
	_, err := fmt.Fprintf(out.stdout, "all secrets are encrypted with master key %s; re-encrypted: %d\n", done.SealedUnder, done.Moved)
	return err
}

// secretsText is the cell of status about secrets; empty for a node that does not tell.
func secretsText(status *admin.Status) string {
	s := status.Secrets
	if s.State == "" {
		return ""
	}
	text := "unencrypted"
	if s.SealedUnder != "" {
		text = "encrypted with master key " + s.SealedUnder
	}
	switch {
	case len(s.MasterKeys) == 0:
		text += ", no master key"
	case s.MasterKeys[0] != s.SealedUnder:
		text += ", not yet re-encrypted with " + s.MasterKeys[0]
	}
	return text
}
