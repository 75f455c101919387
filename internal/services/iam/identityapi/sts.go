package identityapi

import (
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/rolesession"
	"holdfast.internal/internal/pure/arns"
)

// STS returns the STS API, limited to assuming roles and identifying the caller.
func STS() *awsapi.Service {
	s := newService("sts", "2011-06-15", "https://sts.amazonaws.com/doc/2011-06-15/", []awsapi.Action{
		{Name: "AssumeRole", Run: assumeRole, Rule: awsapi.OnNothing, Output: true},
		{Name: "AssumeRoleWithWebIdentity", Run: assumeRoleWithWebIdentity, Rule: anyone, Output: true, OwnCredential: true},
		{Name: "GetCallerIdentity", Run: getCallerIdentity, Rule: awsapi.OnNothing, Output: true},
	})
	s.Code, s.Message, s.ConditionKey = shapeOf, errorMessage, sessionConditionKey
	s.AuditResources, s.AuditResults = auditSessionRequest, []string{"AccessKeyId", "Expiration", "AssumedRoleId", "Arn"}
	s.AuditResults = append(s.AuditResults, "SubjectFromWebIdentityToken", "Provider", "Audience")
	return s
}

// auditSessionRequest logs the parameters of a request for a session, and returns its role.
func auditSessionRequest(_ *request, p awsapi.Parameters, _ string) []audit.Resource {
	p.Numbers("DurationSeconds")
	p.Hidden("ExternalId", "WebIdentityToken")
	if rolesession.IsName(p.Text("RoleSessionName")) { // an invalid value could be a misplaced token
		p.Texts("RoleSessionName")
	}
	role, ok := arns.Parse(p.Text("RoleArn"))
	if !ok || !arns.IsAccountID(role.Account) {
		return nil
	}
	p.Texts("RoleArn")
	return []audit.Resource{{ARN: p.Text("RoleArn"), Account: role.Account, Type: "AWS::IAM::Role"}}
}

// getCallerIdentity returns the caller's ARN, user ID and account. It needs no permission, and no policy can deny it
// (STS API reference).
func getCallerIdentity(r *request) error {
	r.Out.Text("Arn", r.Caller.ARN(r.Settings.Partition))
	r.Out.Text("UserId", r.Caller.ID())
	r.Out.Text("Account", r.Caller.Account)
	return nil
}
