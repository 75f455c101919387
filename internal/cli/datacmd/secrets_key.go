package datacmd

import (
	"fmt"
	"slices"

	"holdfast.internal/cluster/keyring"
)

// lacksKey reports whether keys lack the master key of the secret access keys. That can differ from
// the key that opens a backup or a data directory, between a restart with a new key and a reseal.
func lacksKey(keys *keyring.Ring, needed string) bool {
	return needed != "" && !slices.Contains(keys.Fingerprints(), needed)
}

func lackingKeyText(needed string) string {
	return fmt.Sprintf("secret access keys are encrypted with master key %s, which is not in --master-key-file; a node is not ready without it", needed)
}
