package store

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/internal/lib/encryption"
	"holdfast.internal/wal"
)

// keysFile holds the data key of an encrypted directory, wrapped with each master key. It is
// durable before the IdentityFile exists, and is only ever replaced atomically.
const keysFile = "keys.json"

type storedKeys struct {
	Keys []keyring.WrappedKey `json:"keys"`
}

var errNotEncrypted = errors.New("--encrypt is set, but the directory is not encrypted and cannot be converted in place: " +
	"omit the flag, replace this member with one that has an empty directory, or restore a backup with --encrypt")

// dataKey is the key of an encrypted directory, and the contents of its keysFile.
// Its zero value stands for an unencrypted directory.
type dataKey struct {
	key        *encryption.Key
	wrapped    []keyring.WrappedKey
	masterKeys *keyring.Ring
	path       string
}

// readDataKey reads and unwraps the data key in dir. It never writes, and fails with keyring.ErrKeyMissing or
// wal.ErrCorrupt.
func readDataKey(dir string, masterKeys *keyring.Ring) (dataKey, error) {
	path := filepath.Join(dir, keysFile)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return dataKey{}, fmt.Errorf("%w: the directory is encrypted, but %s is missing", wal.ErrCorrupt, keysFile)
	}
	if err != nil {
		return dataKey{}, err
	}
	var stored storedKeys
	if err := json.Unmarshal(data, &stored); err != nil {
		return dataKey{}, fmt.Errorf("%w: %s: %w", wal.ErrCorrupt, keysFile, err)
	}
	key, err := masterKeys.Unwrap(stored.Keys...)
	if errors.Is(err, keyring.ErrKeyCorrupt) {
		err = fmt.Errorf("%w: %s: %w", wal.ErrCorrupt, keysFile, err)
	}
	return dataKey{key, stored.Keys, masterKeys, path}, err
}

// ownFiles adds the keysFile to names if a node wrote it. Earlier releases did not use that name,
// so the file may be the operator's, and even hold the master keys.
func ownFiles(dir string, names ...string) []string {
	var stored storedKeys
	data, err := os.ReadFile(filepath.Join(dir, keysFile))
	if err == nil && json.Unmarshal(data, &stored) == nil && len(stored.Keys) > 0 && stored.Keys[0].MasterKey != "" {
		return append(names, keysFile)
	}
	return names
}

// createDataKey generates a data key and writes its keysFile in a directory that has no data yet.
func createDataKey(dir string, masterKeys *keyring.Ring) (dataKey, error) {
	if masterKeys.Newest() == "" {
		return dataKey{}, keyring.ErrNoMasterKey
	}
	k := dataKey{key: encryption.NewKey(), masterKeys: masterKeys, path: filepath.Join(dir, keysFile)}
	if _, err := os.Lstat(k.path); err == nil {
		return dataKey{}, fmt.Errorf("%s already exists, and an encrypted directory needs that name: move the file elsewhere", k.path)
	}
	err := k.addMasterKeys()
	return k, err
}

// addMasterKeys wraps the key with every master key that cannot unwrap it yet.
func (k *dataKey) addMasterKeys() error {
	if k.key == nil {
		return nil
	}
	missing := slices.DeleteFunc(k.masterKeys.Wrap(k.key), func(fresh keyring.WrappedKey) bool {
		return slices.ContainsFunc(k.wrapped, func(w keyring.WrappedKey) bool { return w.MasterKey == fresh.MasterKey && !k.isUnusable(w) })
	})
	if len(missing) == 0 {
		return nil
	}
	return k.write(slices.Concat(missing, k.wrapped))
}

// DataKey returns the key for encrypting other files in the directory, or nil if the directory is not encrypted.
func (s *Stores) DataKey() *encryption.Key { return s.dataKey.key }

// RemoveOldMasterKeys removes the copies of the data key that this node's master keys cannot unwrap, and reports
// whether there were any. Open only adds copies, so that the previous master key file keeps working until the caller
// knows that the new one is sufficient.
func (s *Stores) RemoveOldMasterKeys() (removed bool, err error) {
	k := &s.dataKey
	if !slices.ContainsFunc(k.wrapped, k.isUnusable) {
		return false, nil
	}
	err = k.write(slices.DeleteFunc(slices.Clone(k.wrapped), k.isUnusable))
	return err == nil, err
}

func (k *dataKey) isUnusable(w keyring.WrappedKey) bool {
	_, err := k.masterKeys.Unwrap(w)
	return err != nil
}

func (k *dataKey) write(wrapped []keyring.WrappedKey) error {
	data, err := json.MarshalIndent(storedKeys{wrapped}, "", "  ")
	if err != nil {
		return fmt.Errorf("encode %s: %w", keysFile, err)
	}
	if err := replaceFile(k.path, append(data, '\n')); err != nil {
		return fmt.Errorf("write %s: %w", keysFile, err)
	}
	k.wrapped = wrapped
	return nil
}
