package sns

import (
	"cmp"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
)

// Invoker describes a subscription or target whose deliveries go to a function. It returns false for any other, and is
// read-only.
func (s *State) Invoker(scope arns.Scope, key SubscriptionKey) (target.Invoker, bool) {
	t := s.anyTopic(key.Topic)
	if t == nil {
		return target.Invoker{}, false
	}
	sub := t.ids[key.ID]
	if o := t.outbox(key.ID); o != nil {
		sub = o.subscription() // which may have departed
	}
	switch {
	case sub == nil || sub.protocol != Lambda:
		return target.Invoker{}, false
	case sub.target() != nil:
		a := sub.authorization()
		return target.Invoker{Account: t.key.Account, SourceARN: sub.sourceARN(), RoleARN: a.roleARN, NeedsAllow: a.checkPolicy, Predates: !a.honorsDeny}, true
	default:
		return target.Invoker{Account: cmp.Or(sub.owner, t.key.Account), SourceARN: scope.Topic(t.key), NeedsAllow: true, Predates: !sub.needsAllow}, true
	}
}
