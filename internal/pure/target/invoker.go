package target

// Invoker is a subscription, target or event source mapping, as far as that decides which function it invokes and
// whether it may.
type Invoker struct {
	Account    string // owner of the subscription, target or mapping
	SourceARN  string // the topic, rule or schedule; empty for a mapping
	RoleARN    string // the role of a bound target
	NeedsAllow bool   // the policy of a created function must allow the service of SourceARN
	Predates   bool   // it was last written before functions could be created
}

// Invoker returns the target as the invoker of its destination.
func (t *Target) Invoker(account string) Invoker {
	return Invoker{Account: account, SourceARN: t.SourceARN, RoleARN: t.RoleARN, NeedsAllow: t.CheckPolicy, Predates: !t.HonorsDeny}
}
