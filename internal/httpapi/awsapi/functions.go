package awsapi

import (
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

// FindFunction returns the name in the setting lambda whose URL a delivery to an ARN calls, and whether
// there is one. Only what follows the first ":function:" counts, and a qualifier without a URL of its
// own calls the unqualified function.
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

// FunctionARNs returns the ARNs in an account on which a Deny applies to a delivery to arn: that of the
// function that it names, and that of the function that it calls, if they differ.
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
