package console_test

import (
	"testing"

	"holdfast.internal/iam"
)

func TestRolePagesShowPoliciesAndRevokeSessions(t *testing.T) {
	const trust = `{"Statement":{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"Service":"lambda.amazonaws.com"}}}`
	const page, form = "/role?account=" + ownAccount + "&name=ship", "/role/revoke?account=" + ownAccount + "&name=ship"
	s := newSite(t)
	s.click(s.get("/"), "Roles").want(200, "has no roles")
	s.changeIdentities(iam.CreateRole{Account: ownAccount, Role: "ship", Trust: trust, Description: "<i>"},
		iam.AttachRolePolicy{Account: ownAccount, Role: "ship", Policy: "AWSLambdaRole"},
		iam.PutRolePolicy{Account: ownAccount, Role: "ship", Policy: "own", Document: `{"Statement":{"Effect":"Deny","Action":"sqs:PurgeQueue","Resource":"*"}}`})
	role := func() *iam.Role { return s.node.Identities().Role(ownAccount, "ship") }
	s.changeIdentities(iam.AddSessionKey{Account: ownAccount, Role: "ship", RoleID: role().ID, Secret: iam.Secret{Data: "session key"}})

	list := s.get("/roles").want(200, "lambda.amazonaws.com", "AWSLambdaRole, own")
	shown := s.click(list, "ship").want(200, "<code>lambda:InvokeFunction</code>", "<code>sqs:PurgeQueue</code>", "some may be active").lacks("<i>", "no one", "session key")
	s.get("/role?name=nope").want(404)
	s.submit(s.click(shown, "Revoke sessions…")).want(200, "Sessions revoked").lacks("some may be active")
	if role().SessionKey != nil {
		t.Error("the role still has its session key")
	}

	s.signInAs(ownAccount, "holdfast:Read")
	s.get(page).want(200, "<button disabled>Revoke sessions")
	s.post(form, nil).want(403)
	s.signInAs("222222222222", "holdfast:*")
	s.get(page).want(403)
	s.get("/roles").want(200, "has no roles").lacks("ship", "Other accounts")
}
