package cluster

import "holdfast.internal/cluster/keyring"

// Keyring holds this node's master keys.
func (n *Node) Keyring() *keyring.Ring { return n.config.Keyring }
