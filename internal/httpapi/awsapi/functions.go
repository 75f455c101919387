package awsapi

import (
	"strings"

	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

// FindFunction returns the function that the caller would invoke by an ARN. It catches up with the leader before it
// reports one without a URL.
func FindFunction(r *Request, arn string) (invocation.Function, error) {
	if f := r.Functions().Find(target.Invoker{Account: r.Caller.Account}, arn); f.HasURL() {
		return f, nil
	}
	err := r.State.Sync(r.Context())
	return r.Functions().Find(target.Invoker{Account: r.Caller.Account}, arn), err
}

// Functions returns the functions in this node's replica, which may be stale.
func (r *Request) Functions() *invocation.Directory {
	d := &invocation.Directory{Settings: r.State.Settings()}
	r.ViewLocal(func(v raftfsm.View) { d = invocation.DirectoryOf(v) })
	return d
}

// ViewLocal reads this node's replica, which may be stale. It does not call read if the broker has no replica.
func (r *Request) ViewLocal(read func(raftfsm.View)) {
	if replica, ok := r.server.broker.(viewer); ok {
		replica.View(read)
	}
}

// FunctionARNs returns the function ARNs in account on which an explicit Deny blocks a delivery to arn.
func FunctionARNs(settings *raftfsm.Settings, account, arn string) []string {
	_, name, _ := strings.Cut(arn, ":function:")
	d := invocation.Directory{Settings: *settings}
	f := d.Named(account, name)
	return f.ARNs(settings.ARNs())
}

// MayReachFunction rejects a caller who is explicitly denied lambda:InvokeFunction on the function
// that a delivery to an ARN would call. It requires no Allow.
func MayReachFunction(r *Request, arn string) error {
	const action = "lambda:InvokeFunction"
	for _, function := range FunctionARNs(&r.Settings, r.Caller.Account, arn) {
		v := policy.Decide(r.query(action, &policy.Resource{ARN: function, Account: r.Caller.Account}))
		if err := r.rejectExplicitDeny(v, action, function); err != nil {
			return err
		}
	}
	return nil
}
