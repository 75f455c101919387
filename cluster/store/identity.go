package store

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/google/uuid"

	"holdfast.internal/wal"
)

// Format is the version of the IdentityFile and of the set of files in a data directory. A format 1 directory can also
// be opened, and keeps that format until Stores.Upgrade. The individual files (see wal) and the contents of entries and
// snapshots (see raftfsm) are versioned separately.
const Format = 2

// encryptedFormat is Format plus a keysFile and encrypted data, which older releases must not open. A directory can get
// this format only when it is created.
const encryptedFormat = 3

// IdentityFile is the file in a data directory that holds its Identity.
const IdentityFile = "node.json"

// Identity identifies the node and cluster that a data directory belongs to. It is written when the directory is
// created and when its format is upgraded. A member also rewrites it when it promises to bootstrap a cluster, completes
// the bootstrap, joins a cluster, or is removed or superseded.
type Identity struct {
	Format    int    `json:"format"`
	Name      string `json:"name"`
	RaftID    string `json:"raft_id"`    // NAME/xxxxxxxx; the random suffix makes each directory a distinct member
	ClusterID string `json:"cluster_id"` // cluster that the node belongs to or is bootstrapping; empty if none
	// Founders lists the nodes that bootstrapped the cluster, which need not be its current members. It is empty on a
	// node that started as a single node or joined later.
	Founders []Founder `json:"founders,omitempty"`
	// Forming is set from this node's promise to bootstrap until the bootstrap. Other nodes may not have promised yet.
	Forming bool `json:"forming,omitempty"`
	// JoinedAt is the index of a committed configuration that includes the node, or 0 for an initial member. Only a
	// later configuration that omits the node proves its removal.
	JoinedAt uint64 `json:"joined_at,omitempty"`
	// Joining is set until the node has applied the entry at JoinedAt. Until then it may have no data, and cannot vote.
	Joining bool `json:"joining,omitempty"`
	// Removed is set permanently when the node learns that it is no longer a member.
	Removed bool `json:"removed,omitempty"`
	// SupersededBy is the ID of the cluster that has taken over from this node's. Removed is set with it, so that a
	// release without this field does not serve either.
	SupersededBy string `json:"superseded_by,omitempty"`
	// Supersedes lists the IDs of the clusters from which this one, or one of its predecessors, has taken over, oldest
	// first. A node that joins copies the list.
	Supersedes []string `json:"supersedes,omitempty"`
	// Unfenced lists the IDs of the clusters that this directory was recovered from without superseding them.
	Unfenced []string `json:"unfenced,omitempty"`
}

// supersede moves the clusters in Unfenced to Supersedes.
func (id *Identity) supersede() {
	for _, cluster := range id.Unfenced {
		if !slices.Contains(id.Supersedes, cluster) {
			id.Supersedes = append(slices.Clip(id.Supersedes), cluster)
		}
	}
	id.Unfenced = nil
}

// Founder is a bootstrap node: one of the initial members of a cluster.
type Founder struct {
	Name    string `json:"name"`
	Address string `json:"address"` // host:port of the node's peer port
	RaftID  string `json:"raft_id"`
}

// mintIdentity creates the identity of a new data directory. A single node gets a new cluster ID immediately, while a
// member of a multi-node cluster starts without one.
func mintIdentity(name string, member bool) Identity {
	var nonce [4]byte
	_, _ = rand.Read(nonce[:]) // never fails
	id := Identity{Format: Format, Name: name, RaftID: name + "/" + hex.EncodeToString(nonce[:])}
	if !member {
		id.ClusterID = uuid.NewString()
	}
	return id
}

func (id Identity) encrypted() bool { return id.Format == encryptedFormat }

// intact returns an error if the identity is incomplete or has an unsupported format.
func (id Identity) intact() error {
	switch {
	case id.Format < 1 || id.Format > encryptedFormat:
		return fmt.Errorf("%w: %w", ErrIdentity, wal.CheckFormat(IdentityFile, id.Format, 1, encryptedFormat))
	case id.RaftID == "" || id.Forming && len(id.Founders) == 0:
		return fmt.Errorf("%w: %s is incomplete", ErrIdentity, IdentityFile)
	}
	return nil
}

// fits returns an error if the named node must not run on the directory; member is false for a single node. It cannot
// check whether the cluster has other members, which only Raft's configuration records.
func (id Identity) fits(name string, member bool) error {
	switch {
	case id.ClusterID == "" && !member:
		return fmt.Errorf("%w: %s is incomplete", ErrIdentity, IdentityFile)
	case id.Name != name:
		return fmt.Errorf("%w: it belongs to node %q, not to %q", ErrIdentity, id.Name, name)
	case !member && id.SupersededBy != "":
		return fmt.Errorf("%w: its cluster was superseded by cluster %s in a failover; to read its messages, run holdfast export on it",
			ErrIdentity, id.SupersededBy)
	case !member && id.Removed:
		return fmt.Errorf("%w: it belongs to a node that was removed from its cluster", ErrIdentity)
	case !member && (id.Forming || id.Joining):
		return fmt.Errorf("%w: it belongs to a member of a cluster, but --cluster lists no other members", ErrIdentity)
	}
	return nil
}

// readIdentity is like loadIdentity, but also checks that the named node may run on the directory (see Identity.fits).
func readIdentity(dir, name string, member bool) (id Identity, known bool, err error) {
	id, known, err = loadIdentity(dir)
	if err != nil || !known {
		return id, false, err
	}
	if err := id.fits(name, member); err != nil {
		return id, false, err
	}
	return id, true, nil
}

// loadIdentity reads the identity in dir; known is false if there is none yet. It fails with ErrIdentity if the
// identity is invalid, or if the directory has data but no identity.
func loadIdentity(dir string) (id Identity, known bool, err error) {
	data, err := os.ReadFile(filepath.Join(dir, IdentityFile))
	if errors.Is(err, fs.ErrNotExist) {
		return Identity{}, false, checkEmpty(dir)
	}
	if err != nil {
		return Identity{}, false, fmt.Errorf("read identity: %w", err)
	}
	if err := json.Unmarshal(data, &id); err != nil {
		return Identity{}, false, fmt.Errorf("decode %s: %w: %w", IdentityFile, ErrIdentity, err)
	}
	if err := id.intact(); err != nil {
		return id, false, err
	}
	return id, true, nil
}

// checkEmpty fails if dir holds a log or snapshots. Without an identity file, such data belongs to a node whose
// identity was lost, and which could vote twice under a new one.
func checkEmpty(dir string) error {
	for _, sub := range []string{wal.LogDir, wal.SnapshotDir} {
		entries, err := os.ReadDir(filepath.Join(dir, sub))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("read %s: %w", sub, err)
		}
		if len(entries) > 0 {
			return fmt.Errorf("%w: there is data in %s, but no %s", ErrIdentity, sub, IdentityFile)
		}
	}
	return nil
}

// write durably stores the identity in dir.
func (id Identity) write(dir string) error {
	data, err := json.MarshalIndent(id, "", "  ")
	if err != nil {
		return fmt.Errorf("encode identity: %w", err)
	}
	if err := replaceFile(filepath.Join(dir, IdentityFile), append(data, '\n')); err != nil {
		return fmt.Errorf("write identity: %w", err)
	}
	return nil
}

// ErrIdentity means that a data directory belongs to another node or has an unsupported format. The directory was not
// modified.
var ErrIdentity = errors.New("wrong data directory")
