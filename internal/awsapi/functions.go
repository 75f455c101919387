package awsapi

import (
	"strings"

	"holdfast.internal/policy"
)

// MayReachFunction rejects a caller who is explicitly denied lambda:InvokeFunction on the function
// that a delivery to an ARN would call. It requires no Allow.
//
// A delivery finds its function by what follows the first ":function:", so the rest of the ARN does not
// count. A qualifier without a URL of its own calls the unqualified function, whose Deny then applies too.
func MayReachFunction(r *Request, arn string) error {
	_, function, _ := strings.Cut(arn, ":function:")
	names := []string{function}
	if name, _, qualified := strings.Cut(function, ":"); qualified && !strings.Contains(","+r.Settings.Delivery.Functions, ","+function+"=") {
		names = append(names, name)
	}
	const action = "lambda:InvokeFunction"
	prefix := "arn:" + r.Settings.Partition.String() + ":lambda:" + r.Settings.Region + ":" + r.Caller.Account + ":function:"
	for _, name := range names {
		v := policy.Decide(r.query(action, &policy.Resource{ARN: prefix + name, Account: r.Caller.Account}))
		if v.Reason == policy.IdentityDeny || v.OverLimit {
			return r.conclude(v, action, prefix+name)
		}
		r.decision.timed = r.decision.timed || v.ReadClock
	}
	return nil
}
