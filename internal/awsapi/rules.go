package httpapi

import (
	"fmt"
	"strings"

	"holdfast.internal/policy"
)

// rule finds what a request is about and authorizes it, before its action runs (service
// authorization reference, "Actions, resources, and condition keys"). Action is the name of the
// request in policies.
type rule func(r *request, action string) error

type boundRule struct {
	rule   rule
	action string
}

// rules has the rule of each action of SQS and SNS. Those of IAM authorize themselves.
var rules = map[string]map[string]boundRule{
	sqsNamespace: bind(serviceSQS, sqsRules),
	snsNamespace: bind(serviceSNS, snsRules),
}

// bind gives rules their actions. To a policy, a batch is the action of its entries.
func bind(service string, byName map[string]rule) map[string]boundRule {
	bound := make(map[string]boundRule, len(byName))
	for name, rule := range byName {
		bound[name] = boundRule{rule, service + ":" + strings.TrimSuffix(name, "Batch")}
	}
	return bound
}

// applyRule refuses a request of SQS or SNS that is not allowed, or has no rule.
func (r *request) applyRule() error {
	if !r.enforced() {
		return nil
	}
	ofService, ok := rules[r.action.namespace]
	if !ok {
		return nil
	}
	bound, ok := ofService[r.name]
	if !ok {
		return fmt.Errorf("%w: %s has no rule", errUndecided, r.name)
	}
	r.decision.action = bound.action
	return bound.rule(r, bound.action)
}

// onAccount is the rule of an action that names no queue or topic, such as a list.
func onAccount(r *request, action string) error {
	return r.authorize(action, policy.AccountResource(r.settings.ARNs(), r.caller.account, action))
}

// onNothing is the rule of a request that names no possible resource. Its action tells who has
// signed what is wrong, and cannot reach the broker (checkAuthorized).
func onNothing(r *request, action string) error {
	if r.caller.signed {
		return nil
	}
	return r.conclude(policy.Verdict{}, action, "")
}
