package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/iam"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
)

// ErrCannotReseal means that Reseal was rejected, for example because a member lacks a master key. Nothing was changed.
var ErrCannotReseal = errors.New("cannot re-encrypt the secrets")

// secretsCheckEvery is how often a node checks for problems with the secrets and the master key file.
const secretsCheckEvery = time.Second

// Keyring returns this node's master keys.
func (n *Node) Keyring() *keyring.Ring { return n.config.Keyring }

// SecretsStatus describes how the secrets of access keys are encrypted. Master keys are identified by fingerprint.
type SecretsStatus struct {
	SealedUnder string   // key that encrypts the stored secrets, or will encrypt the first; empty for plain text
	MasterKeys  []string // this node's master keys, newest first
}

func (n *Node) secretsStatus() SecretsStatus {
	return SecretsStatus{SealedUnder: n.Keyring().InUse(n.Identities()), MasterKeys: n.Keyring().Fingerprints()}
}

// Reseal re-encrypts all secrets with this node's newest master key, in one log entry. It returns the key's fingerprint
// and the number of secrets that it re-encrypted. It fails with ErrCannotReseal, or like Do.
func (n *Node) Reseal(ctx context.Context) (masterKey string, moved int, err error) {
	for {
		moved, err = n.tryReseal(ctx)
		if refusal, ok := errors.AsType[*iam.Error](err); !ok || refusal.Reason != iam.ReasonOtherRevision {
			return n.Keyring().Newest(), moved, err
		}
	}
}

func (n *Node) tryReseal(ctx context.Context) (int, error) {
	newest := n.Keyring().Newest()
	if lacking := n.MembersWithoutMasterKey(ctx, newest); len(lacking) > 0 {
		return 0, fmt.Errorf("%w: master key %s is missing on %s: add it to --master-key-file there and restart",
			ErrCannotReseal, newest, strings.Join(lacking, ", "))
	}
	if changed := n.membersWithChangedKeyFile(); len(changed) > 0 { // uses the ping responses that were just refreshed
		return 0, fmt.Errorf("%w: --master-key-file has changed since startup on %s: keep the old keys in the file, and restart there first",
			ErrCannotReseal, strings.Join(changed, ", "))
	}
	identities, err := n.CurrentIdentities(ctx)
	if err != nil {
		return 0, err
	}
	change, err := n.Keyring().Reseal(identities)
	if err != nil {
		return 0, fmt.Errorf("%w: %w", ErrCannotReseal, err)
	}
	if len(change.Secrets) == 0 {
		return 0, nil
	}
	outcome, err := n.Do(ctx, iam.Update{IfRevision: identities.Revision(), Changes: []iam.Change{change}})
	if err := errors.Join(err, outcome.Err); err != nil {
		return 0, err
	}
	return len(change.Secrets), nil
}

// MembersWithoutMasterKey pings the other members, and returns those whose latest response lacks the given master key.
// Encrypting with that key would take them out of service.
func (n *Node) MembersWithoutMasterKey(ctx context.Context, fingerprint string) (names []string) {
	if n.pings == nil || fingerprint == "" {
		return nil
	}
	others := n.members.roster().without(n.config.NodeName)
	n.pings.askAll(ctx, others)
	for _, name := range others.names() {
		if said, ok := n.members.newest(name); ok && !slices.Contains(said.MasterKeys, fingerprint) {
			names = append(names, name)
		}
	}
	return names
}

// warnOfSecrets logs what is wrong with secrets or the key file, once after each start and after each change.
func (n *Node) warnOfSecrets(ctx context.Context) {
	var said string
	for {
		n.pollKeyFile()
		if len(n.unready()) == 0 { // an unready node's state may predate a Reseal
			problem := n.secretsProblem()
			if problem != "" && problem != said {
				n.config.Logger.Warn("access key secrets or session keys need attention", "problem", problem)
			}
			said = problem
		}
		if !ctxtime.Sleep(ctx, secretsCheckEvery) {
			return
		}
	}
}

// secretsProblem describes what is wrong with how secrets are stored. It returns "" if nothing is, as in an open
// cluster without keys.
func (n *Node) secretsProblem() string {
	const plain = "the log, snapshots and backups contain them in plain text: "
	ring, identities := n.Keyring(), n.Identities()
	switch err := ring.Check(identities); {
	case err != nil:
		return err.Error()
	case ring.InUse(identities) != "", !identities.HasSecrets() && n.Settings().Access == raftfsm.PoliciesOpen:
		return ""
	case ring.Newest() == "":
		return plain + "start every node with --master-key-file"
	}
	return plain + "run holdfast settings reseal"
}
