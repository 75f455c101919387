package identityapi

import "holdfast.internal/internal/httpapi/awsapi"

// STS returns the STS API, limited to the actions that clients expect of any AWS endpoint.
func STS() *awsapi.Service {
	return newService("sts", "2011-06-15", "https://sts.amazonaws.com/doc/2011-06-15/", []awsapi.Action{
		{Name: "GetCallerIdentity", Run: getCallerIdentity, Rule: awsapi.OnNothing, Output: true},
	})
}

// getCallerIdentity returns the caller's ARN, user ID and account. It needs no permission, and no policy can deny it
// (STS API reference).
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
