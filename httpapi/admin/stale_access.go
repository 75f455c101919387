package admin

import (
	"context"
	"net/http"

	"holdfast.internal/cluster"
)

// clusterMember is optional for a Node, so that existing implementations of that interface still compile.
type clusterMember interface {
	PeersEnforce() bool
	HasCaughtUp() bool
}

var _ clusterMember = (*cluster.Node)(nil)

// mayHaveMissedTheSwitch reports whether the local access setting, which is open, may be too stale to admit a caller
// without credentials. Read the settings after the call, because it may bring them up to date.
func (s *server) mayHaveMissedTheSwitch(ctx context.Context, leaderless bool) (bool, error) {
	member, isMember := s.Node.(clusterMember)
	ready, _ := s.Node.Ready()
	switch {
	case isMember && member.PeersEnforce(): // even a ready member can be some seconds behind
		return true, nil
	case ready:
		return false, nil
	case leaderless: // diagnostic routes must stay available during an outage
		return false, nil
	case s.RootKey.ID != "": // the operator can still authenticate with the root key
		return true, nil
	case !isMember || member.HasCaughtUp():
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	if _, err := s.Node.CurrentIdentities(ctx); err != nil {
		return true, refusef(http.StatusServiceUnavailable,
			"this node is not ready, and cannot tell whether the cluster requires authentication until it has caught up (see holdfast status): %v", err)
	}
	return false, nil
}
