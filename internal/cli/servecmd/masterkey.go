package servecmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"holdfast.internal/cluster/keyring"
)

// readMasterKeys reads --master-key-file, if there is one.
func (f *serveFlags) readMasterKeys() (err error) {
	if f.Encrypt && f.MasterKeyFile == "" {
		return ErrEncryptNeedsKey
	}
	f.masterKeys, err = ReadMasterKeyFile(f.MasterKeyFile)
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

// masterKeyReader returns a function that rereads --master-key-file. It returns nil unless that is a regular file,
// because a pipe can be read only once.
func (f *serveFlags) masterKeyReader() func() (*keyring.Ring, error) {
	if info, err := os.Stat(f.MasterKeyFile); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	return func() (*keyring.Ring, error) { return ReadMasterKeyFile(f.MasterKeyFile) }
}

// ErrEncryptNeedsKey rejects --encrypt without a master key.
var ErrEncryptNeedsKey = errors.New("--encrypt requires --master-key-file")

// ReadMasterKeyFile parses the master keys in the file at path. It returns nil if path is empty.
func ReadMasterKeyFile(path string) (*keyring.Ring, error) {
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
