package raftfsm

import (
	"maps"
	"slices"

	"holdfast.internal/iam"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Enforcement lists what may stop working when the "access" setting changes from open to enforce.
type Enforcement struct {
	// Targets are queues without a policy. They accept messages from topics and rules now, but would accept none.
	Targets []sns.QueueTarget
	// Accounts are the accounts that have queues or topics, but no user with an active access key.
	Accounts []string
	// Policies are the queues whose policies now apply only to topics, but would apply to every caller.
	Policies []sqs.QueueKey
	// Disabled has the ARNs of the resources that would be disabled, such as the event source mappings of
	// accounts that lack a function of their own.
	Disabled []string
}

// Enforcement previews the effect of enforcing access control. The result is empty if it is already enforced.
func (v View) Enforcement() (e Enforcement) {
	settings := v.state.settings
	if settings.Access == PoliciesEnforce {
		return e
	}
	if settings.QueuePolicies == PoliciesOpen {
		for target := range v.Topics().QueueTargets {
			own := target.Queue.Region == settings.Region && target.Queue.Account == target.Subscription.Topic.Account
			if policy, exists := v.Queues().Policy(queueKeyOf(target.Queue)); own && exists && policy == "" {
				e.Targets = append(e.Targets, target)
			}
		}
	}
	for queue := range v.Queues().Policies {
		e.Policies = append(e.Policies, queue)
	}
	for enforcer := range fsm.Implementing[fsm.Enforcer](v.States()) {
		for _, id := range enforcer.Unauthorized(settings.Account, v.state.isolatedFunctions()) {
			e.Disabled = append(e.Disabled, enforcer.Resource(settings.ARNs(), id).ARN)
		}
	}
	e.Accounts = slices.DeleteFunc(v.owners(), v.hasActiveKey)
	return e
}

// owners returns the sorted IDs of the accounts that have queues or topics.
func (v View) owners() []string {
	accounts := map[string]bool{}
	for _, q := range v.Queues().Census(v.Now()) {
		accounts[q.Queue.Account] = true
	}
	for _, t := range v.Topics().Census() {
		accounts[t.Topic.Account] = true
	}
	return slices.Sorted(maps.Keys(accounts))
}

func (v View) hasActiveKey(account string) bool {
	return slices.ContainsFunc(v.Identities().Users(account), func(u *iam.User) bool {
		return slices.ContainsFunc(u.Keys, func(k iam.Key) bool { return k.Active })
	})
}
