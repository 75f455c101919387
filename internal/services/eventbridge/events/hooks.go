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

// Unauthorized implements fsm.Enforcer. While access is enforced, an account may invoke only its own functions.
// A target that predates functions is not confined to those; see invocation.Directory.Find.
func (s *State) Unauthorized(ownAccount string, hasURL func(account, function string) bool) (ids []fsm.ResourceID) {
	for r := range s.rules.All {
		lacksURL := func(t Target) bool {
			return t.IsFunction() && (!t.HonorsDeny || !hasURL(r.Bus.Account, target.ParseDestination(t.ARN).Name))
		}
		if r.Bus.Account != ownAccount && r.Enabled() && slices.ContainsFunc(r.Targets, lacksURL) {
			ids = append(ids, r.ResourceID())
		}
	}
	return ids
}

// Disable implements fsm.Enforcer.
func (s *State) Disable(e fsm.Entry, id fsm.ResourceID) {
	_ = s.setRuleState(e, SetRuleState{ruleKeyOf(id), Disabled}) // cannot fail, because the rule exists
}
