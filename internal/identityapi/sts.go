package httpapi

import "holdfast.internal/policy"

const stsVersion = "2011-06-15"

// stsActions are the actions of STS that clients ask of any endpoint.
var stsActions = table(stsNamespace,
	action{name: "GetCallerIdentity", run: getCallerIdentity, output: true},
)

// getCallerIdentity tells clients who they are. It needs no permission, and no policy can deny
// it (STS API reference).
func getCallerIdentity(r *request) error {
	if r.enforced() && !r.caller.signed {
		return r.conclude(policy.Verdict{}, serviceSTS+":"+r.name, "")
	}
	id := r.caller.account
	if r.caller.user != nil {
		id = r.caller.user.ID
	}
	r.out.Text("Arn", r.caller.arn(r.settings.Partition))
	r.out.Text("UserId", id)
	r.out.Text("Account", r.caller.account)
	return nil
}
