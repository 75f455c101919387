package store

import (
	"errors"
	"fmt"
	"os"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/internal/lib/encryption"
)

// OpenEphemeral is like Open, but for a node that is never restarted and so never syncs. The node must be a single node
// with an empty directory. The identity, vote and data key stay in memory. Open rejects a log without an identity, so
// no other node can reuse the directory by accident.
func OpenEphemeral(c Config) (*Stores, Identity, error) {
	switch entries, err := os.ReadDir(c.DataDir); {
	case err != nil:
		return nil, Identity{}, fmt.Errorf("read data directory: %w", err)
	case len(entries) > 0:
		return nil, Identity{}, openError(c.DataDir, errors.New("an ephemeral node needs an empty directory"))
	case c.Member:
		return nil, Identity{}, openError(c.DataDir, errors.New("an ephemeral node cannot be a member of a cluster"))
	}
	c.noSync = true
	s := &Stores{
		Stable:        raft.NewInmemStore(),
		Committed:     &Committed{elapsed: c.Elapsed},
		Close:         func() error { return nil },
		writeIdentity: func(Identity) error { return nil },
	}
	if c.Encrypt {
		if c.MasterKeys.Newest() == "" { // encrypted backups need a master key
			return nil, Identity{}, keyring.ErrNoMasterKey
		}
		s.dataKey.key, s.Encrypted = encryption.NewKey(), true
	}
	id := mintIdentity(c.NodeName, false)
	if err := s.begin(id); err != nil {
		return nil, id, err
	}
	log, err := s.openLog(c)
	if err != nil {
		return nil, id, err
	}
	if err := s.openSnapshots(c, log); err != nil {
		return nil, id, errors.Join(err, s.Close())
	}
	return s, id, nil
}
