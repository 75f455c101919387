package raftfsm

import (
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/policy"
	"holdfast.internal/sns"
)

// LacksCapacity reports whether a delivery would fail now because a destination is full.
func (v View) LacksCapacity(c sns.DeliverToTargets) bool {
	return v.state.topics.LacksCapacity(v.precheckMoment(), c)
}

// RedriveWaits reports whether a target's redrive would have to wait before it can deliver this dead letter.
func (v View) RedriveWaits(key sns.SubscriptionKey, note string, record []byte) bool {
	return v.state.topics.RedriveWaits(v.precheckMoment(), key, note, record)
}

func (v View) precheckMoment() sns.Moment {
	s := v.state
	return sns.Moment{
		Now: s.now, Rules: s.settings.topicRules(), Version: s.settings.Version, Partition: s.settings.Partition,
		Quotas: dryRunQuotas{s, policy.NewCache()}, Owner: readingOwners{view: v},
	}
}

// readingOwners implements only Match, the one method of target.Owner that a read-only capacity check calls.
type readingOwners struct {
	target.Owner
	view View
}

func (o readingOwners) Match(r target.Ref, e *target.Event) (match target.Match) {
	if owner, ok := o.view.State(r.Service).(fsm.TopicOwner); ok {
		match = owner.MatchTarget(applying{o.view.machine}, r, e)
	}
	return match
}
