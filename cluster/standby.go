package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"holdfast.internal/internal/pure/standby"
	"holdfast.internal/raftfsm"
)

// isStandby reports whether a member is a non-voter that is never promoted. It does not wait for the state machine.
func (g *group) isStandby(s seat) bool { return !s.votes && g.machine.Settings().Standbys.Has(s.Name) }

// IsStandby reports whether this node is a standby.
func (n *Node) IsStandby() bool {
	own, ok := n.members.roster().named(n.config.NodeName)
	return ok && n.group.isStandby(own)
}

const failoverAdvice = "no voter responds: if the primary site is lost, fail over with `holdfast recover --supersede` (see docs/standby.md)"

// isStranded reports whether this node is a non-voter that reaches no voter. After a restart, it may not know that it
// is a standby until it has a leader.
func (n *Node) isStranded() bool {
	seats := n.members.roster()
	own, ok := seats.named(n.config.NodeName)
	return ok && !own.votes && !n.stores.Identity().Joining &&
		!slices.ContainsFunc(seats.voters(), func(s seat) bool { return n.members.isUp(s.Name) || n.members.silent(s.Name) == nil })
}

// checkStandbyVersion stops a change that concerns a standby while a leader of an earlier release is possible, which
// would ignore MemberChange.Standby. It returns neither progress nor an error if the change may go on.
func (n *Node) checkStandbyVersion(c MemberChange) (MemberProgress, error) {
	switch version := n.machine.Version(); {
	case version >= standby.Version, !c.Standby && c.Action != PromoteMember:
		return MemberProgress{}, nil
	case !n.readiness.hasCaughtUp():
		return atStage(StageWaiting, "%s is catching up with the leader", n.config.NodeName), nil
	default:
		return MemberProgress{}, refuseChange(RefusedVersion,
			"standbys need state version %d, and the cluster is at version %d: upgrade all members, and check state-version-limit", standby.Version, version)
	}
}

// listStandby commits whether a name belongs to a standby. The name must be listed before its node is added, and until
// that is removed, or else the leader would promote the node in between. A name that is listed already is
// committed again, because an earlier step that timed out may have left its removal in the log.
func (r reconfiguration) listStandby(ctx context.Context, name string, listed bool) error {
	if !listed && !r.machine.Settings().Standbys.Has(name) {
		return nil
	}
	outcome, err := r.group.proposeOnce(ctx, standby.Change{Name: name, Listed: listed}, raftfsm.Origin{}, r.group.timeout)
	if err := cmp.Or(err, outcome.Err); err != nil {
		return fmt.Errorf("change the role of %s: %w", name, err)
	}
	return nil
}

// promote makes a standby an ordinary non-voter, which completeChanges promotes. It waits until the standby has caught
// up, because that step cannot be undone.
func (r reconfiguration) promote(ctx context.Context, s seat) (MemberProgress, error) {
	if _, fit := r.members.keepingUp(s.Name); fit {
		if err := r.listStandby(ctx, s.Name, false); err != nil {
			return MemberProgress{}, err
		}
	}
	progress := r.progressOf(s)
	if progress.Stage == StageDone && !s.votes { // it has caught up just now
		progress = spreading()
	}
	return progress, nil
}
