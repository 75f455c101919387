package cluster

import (
	"errors"
	"io/fs"
	"slices"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/cluster/store"
)

// MemberKeys describes a member's master keys, as of its last response.
type MemberKeys struct {
	Name   string
	Loaded []string // fingerprints, newest first
	// FileError is why the member could not start again with its key file as it is now.
	FileError string
}

// keyFileState compares a node's key file with the keys that it loaded at startup.
type keyFileState struct {
	Changed bool   `json:"changed,omitempty"`
	Error   string `json:"error,omitempty"` // see MemberKeys.FileError
}

// checkKeyFile reads the key file again. The node keeps using the keys that it loaded.
func (n *Node) checkKeyFile() keyFileState {
	if n.config.ReadKeyring == nil {
		return keyFileState{}
	}
	keys, err := n.config.ReadKeyring()
	if err == nil {
		if slices.Equal(keys.Fingerprints(), n.Keyring().Fingerprints()) {
			return keyFileState{}
		}
		err = n.checkMasterKeys(keys)
	}
	if err != nil { // a missing file is not a change, or deleting the file after each start would block Reseal forever
		return keyFileState{Changed: !errors.Is(err, fs.ErrNotExist), Error: err.Error()}
	}
	return keyFileState{Changed: true}
}

// checkMasterKeys returns an error unless the keys decrypt the data directory and the secrets.
func (n *Node) checkMasterKeys(keys *keyring.Ring) error {
	if n.stores.Encrypted && !n.config.Ephemeral {
		if _, err := (store.Directory{Path: n.config.DataDir, MasterKeys: keys}).DataKey(); errors.Is(err, keyring.ErrKeyMissing) {
			return err
		}
	}
	if missing, ok := errors.AsType[*keyring.MissingError](keys.Check(n.Identities())); ok {
		return errors.New("--master-key-file lacks master key " + missing.Needed + ", which encrypts the secrets")
	}
	return nil
}

// pollKeyFile updates lastKeyFile, so that pings and status never wait for the file.
func (n *Node) pollKeyFile() {
	state := n.checkKeyFile()
	if state.Error != "" && state != n.lastKeyFile() {
		n.config.Logger.Error("the master key file has become unusable; restore it before this node stops", "err", state.Error)
	}
	n.keyFile.Store(state)
}

func (n *Node) lastKeyFile() keyFileState {
	state, _ := n.keyFile.Load().(keyFileState)
	return state
}

// membersWithChangedKeyFile names the members that would load other keys at their next start.
func (n *Node) membersWithChangedKeyFile() (names []string) {
	if n.checkKeyFile().Changed {
		names = append(names, n.config.NodeName)
	}
	for _, name := range n.members.roster().without(n.config.NodeName).names() {
		if p, ok := n.members.newest(name); ok && p.KeyFile.Changed {
			names = append(names, name)
		}
	}
	return names
}

// memberKeys omits the members that are down, whose key files may have changed since.
func (n *Node) memberKeys() []MemberKeys {
	list := []MemberKeys{{n.config.NodeName, n.Keyring().Fingerprints(), n.lastKeyFile().Error}}
	for _, p := range n.members.up() {
		list = append(list, MemberKeys{p.Name, p.MasterKeys, p.KeyFile.Error})
	}
	return list
}
