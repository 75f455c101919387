package awsapi

import (
	"errors"

	"holdfast.internal/raftfsm"
)

// viewer is a Broker with a local replica. Broker is a released interface, so it cannot gain the method.
type viewer interface{ View(func(raftfsm.View)) }

// View is a linearizable read of a resource from this node's replica. It is for an action that needs
// a stored body, which the result of a command cannot carry.
func (r *Request) View(resource raftfsm.ResourceKey, read func(raftfsm.View)) error {
	replica, ok := r.server.broker.(viewer)
	switch {
	case !ok:
		return errors.ErrUnsupported
	case r.Enforced() && !r.isAuthorized(resource):
		return errUndecided
	}
	if err := r.server.broker.Sync(r.server.context); err != nil {
		return err
	}
	replica.View(read)
	// carryOut has the leader confirm preconditions only if access was enforced, so recheck the access mode here. A new
	// state version can add preconditions.
	if now := r.server.broker.Settings(); now.Access != r.Settings.Access || now.Version != r.Settings.Version {
		return raftfsm.ErrOutdated
	}
	return nil
}
