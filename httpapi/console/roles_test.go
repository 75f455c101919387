package console_test

import (
	"testing"

	"holdfast.internal/iam"
)

func TestRolePagesShowPoliciesAndRevokeSessions(t *testing.T) {
	const trust = `{"Statement":{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"Service":"lambda.amazonaws.com"}}}`
	const page, form = "/role?account=" + ownAccount + "&name=ship", "/role/revoke?account=" + ownAccount + "&name=ship"
	s := newSite(t)
	s.get("/roles").want(200, "has no roles", `data-go="r" aria-current`)
	s.changeIdentities(iam.CreateRole{Account: ownAccount, Role: "ship", Trust: trust, Description: "<i>"},
		iam.AttachRolePolicy{Account: ownAccount, Role: "ship", Policy: "AWSLambdaRole"},
		iam.PutRolePolicy{Account: ownAccount, Role: "ship", Policy: "own", Document: `{"Statement":{"Effect":"Deny","Action":"sqs:PurgeQueue","Resource":"*"}}`})
	role := func() *iam.Role { return s.node.Identities().Role(ownAccount, "ship") }
	s.changeIdentities(iam.AddSessionKey{Account: ownAccount, Role: "ship", RoleID: role().ID, Secret: iam.Secret{Data: "session key"}})

	list := s.get("/roles").want(200, "lambda.amazonaws.com", "AWSLambdaRole, own")
	shown := s.click(list, "ship").want(200, "<code>lambda:InvokeFunction</code>", "<code>sqs:PurgeQueue</code>", "some may be active").lacks("<i>", "no one", "session key")
	s.get("/role?name=..").want(404, "role with name ..")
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

func TestRolePageShowsItsOwnFindings(t *testing.T) {
	const trust = `{"Statement":{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"Service":"lambda.amazonaws.com"}}}`
	s := newSite(t)
	s.changeIdentities(iam.CreateRole{Account: ownAccount, Role: "ship", Trust: trust}, iam.CreateRole{Account: ownAccount, Role: "shipping", Trust: trust},
		iam.PutRolePolicy{Account: ownAccount, Role: "shipping", Policy: "p", Document: `{"Statement":{"Effect":"Allow","Action":"sqs:SendMesage","Resource":"*"}}`})
	s.get("/role?name=shipping").want(200, "cannot match")
	s.get("/role?name=ship").want(200).lacks("cannot match")
}
