package awsapi

import (
	"strings"

	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

// FindFunction returns the function that the caller would invoke by an ARN. It catches up with the leader before it
// reports one without a URL.
func FindFunction(r *Request, arn string) (invocation.Function, error) {
	find := func() invocation.Function {
		d := &invocation.Directory{Settings: r.State.Settings()}
		r.ViewLocal(func(v raftfsm.View) { d = invocation.DirectoryOf(v) })
		return d.Find(target.Invoker{Account: r.Caller.Account}, arn)
	}
	if f := find(); f.HasURL() {
		return f, nil
	}
	err := r.State.Sync(r.Context())
	return find(), err
}

// ViewLocal reads this node's replica, which may be stale. It does not call read if the broker has no replica.
func (r *Request) ViewLocal(read func(raftfsm.View)) {
	if replica, ok := r.server.broker.(viewer); ok {
		replica.View(read)
	}
}

// FunctionARNs returns the function ARNs in account on which an explicit Deny blocks a delivery to arn: the function
// that arn names and, if different, the function that is actually invoked.
func FunctionARNs(settings *raftfsm.Settings, account, arn string) []string {
	_, named, _ := strings.Cut(arn, ":function:")
	all := []string{settings.ARNs().Function(arns.Key{Account: account, Name: named})}
	called, _, qualified := strings.Cut(named, ":")
	if !qualified {
		return all
	}
	isolated := settings.Access == raftfsm.PoliciesEnforce && account != settings.Account
	m, _ := binding.Parse(settings.Delivery.Functions).Resolve(binding.Query{Account: account, Name: named, Isolated: isolated})
	if _, entry := binding.SplitEntry(m.Entry); entry != named {
		all = append(all, settings.ARNs().Function(arns.Key{Account: account, Name: called}))
	}
	return all
}

// MayReachFunction rejects a caller who is explicitly denied lambda:InvokeFunction on the function
// that a delivery to an ARN would call. It requires no Allow.
func MayReachFunction(r *Request, arn string) error {
	const action = "lambda:InvokeFunction"
	for _, function := range FunctionARNs(&r.Settings, r.Caller.Account, arn) {
		v := policy.Decide(r.query(action, &policy.Resource{ARN: function, Account: r.Caller.Account}))
		if v.Reason == policy.IdentityDeny || v.OverLimit {
			return r.conclude(v, action, function)
		}
		r.decision.timed = r.decision.timed || v.ReadClock
	}
	return nil
}
