package cluster

import (
	"context"
	"fmt"

	"holdfast.internal/raftfsm"
)

// enforceVersion is the first state version that supports enforcing access control.
const enforceVersion = 3

// Enforcement describes the consequences of changing the access setting to enforce.
type Enforcement struct {
	raftfsm.Enforcement
	HasUsers  bool
	Obstacles []string // reasons why the members cannot enforce access yet
}

// Enforcement previews enforcing access, on a state that includes every write acknowledged before the call.
func (n *Node) Enforcement(ctx context.Context) (e Enforcement, err error) {
	if err := n.CatchUp(ctx); err != nil {
		return e, err
	}
	n.machine.View(func(v raftfsm.View) { e.Enforcement, e.HasUsers = v.Enforcement(), v.Identities().HasUsers() })
	if n.Settings().Access != raftfsm.PoliciesEnforce {
		e.Obstacles = n.members.obstaclesToEnforce(n.machine.Version())
	}
	return e, nil
}

// obstaclesToEnforce returns why access cannot be enforced yet. enforceVersion must be active on every member, not just
// supported: a member at an older version does not mark its commands as unverified.
func (m *members) obstaclesToEnforce(inForce uint32) (obstacles []string) {
	if inForce < enforceVersion {
		obstacles = append(obstacles, fmt.Sprintf("the cluster is at state version %d and version %d is required: upgrade all members and set state-version-limit to 0",
			inForce, enforceVersion))
	}
	for _, member := range m.others() {
		switch report, _ := m.newest(member.Name); {
		case !m.isUp(member.Name):
			obstacles = append(obstacles, member.Name+" does not respond")
		case report.Supports < enforceVersion:
			obstacles = append(obstacles, member.Name+" runs a release that cannot verify signatures")
		case report.InForce < enforceVersion:
			obstacles = append(obstacles, fmt.Sprintf("%s has not reached state version %d", member.Name, enforceVersion))
		}
	}
	return obstacles
}
