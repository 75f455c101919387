package main

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/cluster/store"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/encryption"
	"holdfast.internal/internal/services"
)

// readMasterKeys reads --master-key-file, if there is one.
func (f *serveFlags) readMasterKeys() (err error) {
	if f.Encrypt && f.MasterKeyFile == "" {
		return errEncryptNeedsKey
	}
	f.masterKeys, err = readMasterKeyFile(f.MasterKeyFile)
	if err != nil && f.startsEmpty() {
		return fmt.Errorf("%w; for a new cluster, generate a key with: head -c 32 /dev/urandom | base64", err)
	}
	return err
}

// startsEmpty reports whether the node has no data that could depend on an existing key.
func (f *serveFlags) startsEmpty() bool {
	entries, err := os.ReadDir(f.Data)
	return !f.ExpectData && len(entries) == 0 && (err == nil || errors.Is(err, fs.ErrNotExist))
}

// masterKeyReader returns nil unless --master-key-file is a regular file: a pipe can be read only once.
func (f *serveFlags) masterKeyReader() func() (*keyring.Ring, error) {
	if info, err := os.Stat(f.MasterKeyFile); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	return func() (*keyring.Ring, error) { return readMasterKeyFile(f.MasterKeyFile) }
}

var errEncryptNeedsKey = errors.New("--encrypt requires --master-key-file")

// readMasterKeyFile returns nil for an empty path.
func readMasterKeyFile(path string) (*keyring.Ring, error) {
	if path == "" {
		return nil, nil
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("--master-key-file: %w", err)
	}
	keys, err := keyring.Parse(string(text))
	if err != nil {
		return nil, fmt.Errorf("--master-key-file %s: %w", path, err)
	}
	return keys, nil
}

// masterKeyFlag is embedded in the commands that read a data directory or a backup.
type masterKeyFlag struct {
	MasterKeyFile string `type:"path" placeholder:"FILE" help:"Master keys for an encrypted data directory or backup."`
}

func (f masterKeyFlag) directory(path string) (store.Directory, error) {
	keys, err := readMasterKeyFile(f.MasterKeyFile)
	return dataDirectory(path, keys), err
}

func dataDirectory(path string, keys *keyring.Ring) store.Directory {
	return store.Directory{Path: path, MasterKeys: keys, Services: services.All().Registry()}
}

// unlock returns a data directory and its data key, which is nil if it is not encrypted.
func (f masterKeyFlag) unlock(path string) (store.Directory, *encryption.Key, error) {
	dir, err := f.directory(path)
	if err != nil {
		return dir, nil, err
	}
	key, err := dir.DataKey()
	return dir, key, err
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
