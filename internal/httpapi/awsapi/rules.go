package awsapi

import (
	"fmt"

	"holdfast.internal/policy"
)

// Rule identifies the resources of a request and authorizes it before its action runs (see AWS's service authorization
// reference, "Actions, resources, and condition keys"). action is the name that policies use.
type Rule func(r *Request, action string) error

// applyRule rejects a request that is not allowed, or whose action has no Rule.
func (r *Request) applyRule() error {
	switch {
	case !r.Enforced():
		return nil
	case r.Action.Rule == nil:
		return fmt.Errorf("%w: %s has no rule", errUndecided, r.Action.Name)
	}
	return r.Action.Rule(r, r.Action.permission)
}

// OnAccount is the rule of an action that names no resource, such as a list.
func OnAccount(r *Request, action string) error {
	return r.Authorize(action, policy.AccountResource(r.Settings.ARNs(), r.Caller.Account, action), nil)
}

// OnNothing is the rule for a request whose resource name is invalid. A signed request passes, so that the action can
// report the mistake, but checkAuthorized keeps it from reaching the broker.
func OnNothing(r *Request, action string) error {
	if r.Caller.Signed {
		return nil
	}
	return r.conclude(policy.Verdict{}, action, "")
}
