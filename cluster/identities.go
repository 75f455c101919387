package cluster

import (
	"context"

	"holdfast.internal/iam"
)

// Identities are those that this node has applied. It takes no lock.
func (n *Node) Identities() *iam.State { return n.machine.Identities() }

// CurrentIdentities include every change that any node had answered when the call began.
// The error is that of Do.
func (n *Node) CurrentIdentities(ctx context.Context) (*iam.State, error) {
	if err := n.Sync(ctx); err != nil {
		return nil, err
	}
	return n.Identities(), nil
}
