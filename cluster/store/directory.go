package store

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/internal/lib/encryption"
	"holdfast.internal/raftfsm"
)

// Directory identifies a data directory for a command that reads it without running a node.
type Directory struct {
	Path       string
	MasterKeys *keyring.Ring     // required if the directory is encrypted
	Services   *raftfsm.Registry // nil selects SQS, SNS and IAM
}

// DataKey returns the key for package wal, or nil if the directory is not encrypted. It fails with
// keyring.ErrKeyMissing or wal.ErrCorrupt. It works even if the IdentityFile is missing or damaged.
func (d Directory) DataKey() (*encryption.Key, error) {
	id, known, _ := loadIdentity(d.Path)
	_, err := os.Stat(filepath.Join(d.Path, keysFile))
	if known && !id.encrypted() || !known && errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	k, err := readDataKey(d.Path, d.MasterKeys)
	if err != nil {
		return nil, openError(d.Path, err)
	}
	return k.key, nil
}
