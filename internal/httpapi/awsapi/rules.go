package awsapi

import (
	"fmt"

	"holdfast.internal/policy"
)

// Rule finds what a request is about and authorizes it, before its action runs (service
// authorization reference, "Actions, resources, and condition keys"). Action is the name of the
// request in policies.
type Rule func(r *Request, action string) error

// applyRule rejects a request that is not allowed, or has no rule.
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

// OnNothing is the rule of a request that names no possible resource. Its action tells who has
// signed what is wrong, and cannot reach the broker (checkAuthorized).
func OnNothing(r *Request, action string) error {
	if r.Caller.Signed {
		return nil
	}
	return r.conclude(policy.Verdict{}, action, "")
}
