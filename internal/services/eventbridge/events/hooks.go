package events

import (
	"slices"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
)

// State does not need fsm.Pauser, because a restore already pauses the subscriptions of function targets.
var _ fsm.Enforcer = (*State)(nil)

// IsFunction reports whether the target is a function.
func (t Target) IsFunction() bool { return target.ParseDestination(t.ARN).Kind == target.Function }

// Unauthorized implements fsm.Enforcer. Functions have no resource policies, so while access control is enforced, only
// the cluster's own account may invoke them.
func (s *State) Unauthorized(ownAccount string) (ids []fsm.ResourceID) {
	for r := range s.rules.All {
		if r.Bus.Account != ownAccount && r.Enabled() && slices.ContainsFunc(r.Targets, Target.IsFunction) {
			ids = append(ids, r.ResourceID())
		}
	}
	return ids
}

// Disable implements fsm.Enforcer.
func (s *State) Disable(e fsm.Entry, id fsm.ResourceID) {
	_ = s.setRuleState(e, SetRuleState{ruleKeyOf(id), Disabled}) // cannot fail, because the rule exists
}
