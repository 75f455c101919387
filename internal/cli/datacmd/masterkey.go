package datacmd

import (
	"holdfast.internal/cluster/keyring"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cli/servecmd"
	"holdfast.internal/internal/lib/encryption"
	"holdfast.internal/internal/services"
)

// MasterKeyFlag is embedded in the commands that read a data directory or a backup.
type MasterKeyFlag struct {
	MasterKeyFile string `type:"path" placeholder:"FILE" help:"Master keys for an encrypted data directory or backup."`
}

func (f MasterKeyFlag) directory(path string) (store.Directory, error) {
	keys, err := servecmd.ReadMasterKeyFile(f.MasterKeyFile)
	return dataDirectory(path, keys), err
}

func dataDirectory(path string, keys *keyring.Ring) store.Directory {
	return store.Directory{Path: path, MasterKeys: keys, Services: services.All().Registry()}
}

// Unlock returns the data directory at path and its data key. The key is nil if the directory is not encrypted.
func (f MasterKeyFlag) Unlock(path string) (store.Directory, *encryption.Key, error) {
	dir, err := f.directory(path)
	if err != nil {
		return dir, nil, err
	}
	key, err := dir.DataKey()
	return dir, key, err
}
