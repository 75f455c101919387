package cluster

import (
	"context"

	"holdfast.internal/internal/lib/ctxtime"
)

// removeOldMasterKeys completes a key rotation: master keys that were removed from the key file can no longer decrypt
// the data directory. It first waits until the node is ready and can decrypt the secrets. Otherwise, removing a key too
// early would leave the secrets and the directory under different keys, and restoring the previous key file would not
// help.
func (n *Node) removeOldMasterKeys(ctx context.Context) {
	if !n.stores.Encrypted {
		return
	}
	for len(n.unready()) > 0 || n.Keyring().Check(n.Identities()) != nil {
		if !ctxtime.Sleep(ctx, secretsCheckEvery) {
			return
		}
	}
	switch removed, err := n.stores.RemoveOldMasterKeys(); {
	case err != nil:
		n.config.Logger.Warn("cannot remove old master keys from the data directory; the next start tries again", "err", err)
	case removed:
		n.config.Logger.Info("old master keys removed from the data directory", "master_keys", n.Keyring().Fingerprints())
	}
}
