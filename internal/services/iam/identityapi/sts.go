package identityapi

import "holdfast.internal/internal/httpapi/awsapi"

// STS returns the actions of STS that clients ask of any endpoint, for the list of services.
func STS() *awsapi.Service {
	return newService("sts", "2011-06-15", "https://sts.amazonaws.com/doc/2011-06-15/", []awsapi.Action{
		{Name: "GetCallerIdentity", Run: getCallerIdentity, Rule: awsapi.OnNothing, Output: true},
	})
}

// getCallerIdentity tells clients who they are. It needs no permission, and no policy can deny
// it (STS API reference).
func getCallerIdentity(r *request) error {
	id := r.Caller.Account
	if r.Caller.User != nil {
		id = r.Caller.User.ID
	}
	r.Out.Text("Arn", r.Caller.ARN(r.Settings.Partition))
	r.Out.Text("UserId", id)
	r.Out.Text("Account", r.Caller.Account)
	return nil
}
