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

// ErrCannotReseal is a refusal, as when a master key is not where it is needed. Nothing was changed.
var ErrCannotReseal = errors.New("cannot re-encrypt the secrets")

// secretsCheckEvery is how often a node looks whether it has something to say about secrets.
const secretsCheckEvery = time.Second

// Keyring holds this node's master keys.
func (n *Node) Keyring() *keyring.Ring { return n.config.Keyring }

// SecretsStatus tells how the secrets of access keys are kept, by the fingerprints of master keys.
type SecretsStatus struct {
	SealedUnder string   // the stored ones, or else the first to come; empty: plain
	MasterKeys  []string // of this node, newest first
}

func (n *Node) secretsStatus() SecretsStatus {
	return SecretsStatus{SealedUnder: n.Keyring().InUse(n.Identities()), MasterKeys: n.Keyring().Fingerprints()}
}

// Reseal moves all secrets to this node's newest master key, in one entry. It returns the key's
// fingerprint, and how many were not there yet. The error is ErrCannotReseal, or that of Do.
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
	if lacking := n.membersWithout(ctx, newest); len(lacking) > 0 {
		return 0, fmt.Errorf("%w: master key %s is missing on %s: add it to --master-key-file there and restart",
			ErrCannotReseal, newest, strings.Join(lacking, ", "))
	}
	if changed := n.membersWithChangedKeyFile(); len(changed) > 0 { // membersWithout has just pinged them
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

// membersWithout names the members that lack a master key, as they say now or have said last:
// to seal under it would take them out of service.
func (n *Node) membersWithout(ctx context.Context, fingerprint string) (names []string) {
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
		if len(n.unready()) == 0 { // or the state may be one from before a Reseal
			problem := n.secretsProblem()
			if problem != "" && problem != said {
				n.config.Logger.Warn("access key secrets need attention", "problem", problem)
			}
			said = problem
		}
		if !ctxtime.Sleep(ctx, secretsCheckEvery) {
			return
		}
	}
}

// secretsProblem is empty if there is none, as in an open cluster without keys.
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
