package awsapi

import (
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

// FindFunction returns the entry name in the "lambda" setting that a delivery to arn invokes, and whether that entry
// exists. Only the text after the first ":function:" is matched. A qualified name without its own entry falls back to
// the unqualified function.
func FindFunction(setting, arn string) (name string, found bool) {
	_, qualified, _ := strings.Cut(arn, ":function:")
	unqualified, _, _ := strings.Cut(qualified, ":")
	for item := range strings.SplitSeq(setting, ",") {
		if name, _, _ = strings.Cut(item, "="); name == qualified {
			return qualified, true
		}
		found = found || name == unqualified
	}
	return unqualified, found
}

// FunctionARNs returns the function ARNs in account on which an explicit Deny blocks a delivery to arn: the function
// that arn names and, if different, the function that is actually invoked.
func FunctionARNs(settings *raftfsm.Settings, account, arn string) []string {
	_, named, _ := strings.Cut(arn, ":function:")
	all := []string{settings.ARNs().Function(arns.Key{Account: account, Name: named})}
	if called, _ := FindFunction(settings.Delivery.Functions, arn); called != named {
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
