package raftfsm

import (
	"maps"
	"slices"

	"holdfast.internal/iam"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Enforcement is what may stop working when the setting access goes from open to enforce.
type Enforcement struct {
	// Targets have no policy, so they take messages of topics and rules now and would take none.
	Targets []sns.QueueTarget
	// Accounts have queues or topics, but no user with an active key.
	Accounts []string
	// Policies are the queues whose policies hold for topics alone now, and would for every caller.
	Policies []sqs.QueueKey
	// Disabled has the ARNs of the resources that would be disabled, such as other accounts' event source mappings.
	Disabled []string
}

// Enforcement looks ahead; it finds nothing if access is enforced already.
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
		for _, id := range enforcer.Unauthorized(settings.Account) {
			e.Disabled = append(e.Disabled, enforcer.Resource(settings.ARNs(), id).ARN)
		}
	}
	e.Accounts = slices.DeleteFunc(v.owners(), v.hasActiveKey)
	return e
}

// owners are the accounts that have queues or topics, sorted.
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
