package httpapi_test

import (
	"net/url"
	"strings"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
)

const lambdaTrust = `{"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"Service": "lambda.amazonaws.com"}}]}`

var trustParameter = "&AssumeRolePolicyDocument=" + url.QueryEscape(lambdaTrust)

func TestIAMRoleLifecycle(t *testing.T) {
	w := newWorld(t)
	const role = "&RoleName=app"
	w.root.iam("CreateRole&Path=/prod/&Tags.member.1.Key=old&Tags.member.1.Value=v"+role+trustParameter, 200,
		iamOfA+"role/prod/app", "<RoleId>AROA", "<MaxSessionDuration>3600<", "<CreateDate>", "<Key>old")
	w.root.iam("CreateRole&RoleName=APP"+trustParameter, 409, "EntityAlreadyExists")
	w.root.iam("UpdateRoleDescription&Description=ships"+role, 200, "<Description>ships")
	w.root.iam("UpdateRole&MaxSessionDuration=7200"+role, 200, "UpdateRoleResult")
	trust := strings.Replace(lambdaTrust, "lambda", "events", 1)
	w.root.iam("UpdateAssumeRolePolicy&PolicyDocument="+url.QueryEscape(trust)+role, 200)
	got := w.root.iam("GetRole"+role, 200, "<Description>ships", "<MaxSessionDuration>7200<")
	if document, _ := url.PathUnescape(got.textsOf("AssumeRolePolicyDocument")); document != trust {
		t.Errorf("got the trust policy %q, want %q", document, trust)
	}
	w.root.iam("TagRole&Tags.member.1.Key=new&Tags.member.1.Value=v"+role, 200)
	w.root.iam("UntagRole&TagKeys.member.1=old"+role, 200)
	w.root.iam("ListRoleTags"+role, 200, "<Tags><member><Key>new</Key><Value>v</Value></member></Tags>")
	w.root.iam("ListRoles&PathPrefix=/prod/", 200, "<Roles><member><Path>/prod/</Path><RoleName>app")

	const basic = "&PolicyArn=arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole"
	w.root.iam("PutRolePolicy&PolicyName=p"+role+oddParameter, 200)
	w.root.iam("GetRolePolicy&PolicyName=p"+role, 200, "<RoleName>app", "<PolicyDocument>%7B")
	w.root.iam("ListRolePolicies"+role, 200, "<PolicyNames><member>p</member></PolicyNames>")
	w.root.iam("AttachRolePolicy"+strings.Replace(basic, "service-role/", "", 1)+role, 404)
	w.root.iam("AttachRolePolicy"+basic+role, 200)
	w.root.iam("AttachUserPolicy&UserName=none"+basic, 200)
	w.root.iam("ListAttachedRolePolicies"+role, 200, "policy/service-role/AWSLambdaBasicExecutionRole")
	first := w.root.iam("ListEntitiesForPolicy&MaxItems=1"+basic, 200, "<PolicyRoles><member><RoleName>app", "<IsTruncated>true")
	w.root.iam("ListEntitiesForPolicy&Marker="+first.textsOf("Marker")+basic, 200, "<PolicyUsers><member><UserName>none", "<IsTruncated>false")
	if got := w.root.iam("ListEntitiesForPolicy&EntityFilter=User"+basic, 200).textsOf("RoleName"); got != "" {
		t.Errorf("got the role %q in a list of users", got)
	}

	w.root.iam("ListInstanceProfilesForRole"+role, 200, "<InstanceProfiles")
	for _, removal := range []string{"DeleteRolePolicy&PolicyName=p", "DetachRolePolicy" + basic} {
		w.root.iam("DeleteRole"+role, 409, "DeleteConflict")
		w.root.iam(removal+role, 200)
		w.root.iam(removal+role, 404, "NoSuchEntity")
	}
	w.root.iam("DeleteRole"+role, 200)
	w.root.iam("GetRole"+role, 404, "The role with name app cannot be found.")
}

func TestIAMRejectsInvalidRoles(t *testing.T) {
	w := newWorld(t)
	w.root.iam("CreateRole&RoleName=r"+trustParameter, 200)
	for call, want := range map[string]string{
		"CreateRole&RoleName=a":                                        "'assumeRolePolicyDocument' failed",
		"CreateRole&RoleName=a&AssumeRolePolicyDocument={}":            "MalformedPolicyDocument",
		"CreateRole&RoleName=a&PermissionsBoundary=x" + trustParameter: "not supported",
		"CreateRole&RoleName=a&MaxSessionDuration=0" + trustParameter:  "maxSessionDuration",
		"UpdateRole&RoleName=r&MaxSessionDuration=43201":               "maxSessionDuration",
		"UpdateAssumeRolePolicy&RoleName=r" + oddParameter:             "MalformedPolicyDocument",
		"PutRolePolicy&RoleName=r&PolicyName=p&PolicyDocument={}":      "MalformedPolicyDocument",
	} {
		w.root.iam(call, 400, want)
	}
	w.root.iam("UpdateAssumeRolePolicy&RoleName=r&PolicyDocument="+strings.Repeat("x", 4_097), 409, "ACLSizePerRole")
	w.root.iam("PutRolePolicy&RoleName=r&PolicyName=p&PolicyDocument="+strings.Repeat("x", 10_241), 409, "exceeded for role r")
}

func TestIAMRolesAreAuthorizedByPathAndTags(t *testing.T) {
	w := newWorld(t)
	const tagged = "&Tags.member.1.Key=team&Tags.member.1.Value=pay"
	w.root.iam("CreateRole&RoleName=pay&Path=/dev/"+trustParameter+tagged, 200)
	w.delegate(`{"Effect":"Allow","Action":["iam:CreateRole","iam:DeleteRole"],"Resource":"arn:aws:iam::*:role/dev/*"},
		{"Effect":"Deny","Action":"iam:*","Resource":"*","Condition":{"StringEquals":{"aws:ResourceTag/team":"pay"}}}`)
	w.none.iam("CreateRole&RoleName=r"+trustParameter, 403)
	w.none.iam("CreateRole&RoleName=r&Path=/dev/"+trustParameter+tagged, 403, "iam:TagRole")
	w.none.iam("CreateRole&RoleName=r&Path=/dev/"+trustParameter, 200)
	w.none.iam("DeleteRole&RoleName=PAY", 403, "explicit deny")
	w.none.iam("DeleteRole&RoleName=r", 200)
}

func TestIAMOwnPolicyHidesNewerBuiltInPolicy(t *testing.T) {
	w := newWorld(t)
	const builtIn, own = "&PolicyArn=arn:aws:iam::aws:policy/CloudWatchFullAccess", "&PolicyArn=" + iamOfA + "policy/CloudWatchFullAccess"
	w.root.iam("AttachUserPolicy&UserName=none"+own, 404)
	w.root.iam("CreatePolicy&PolicyName=CloudWatchFullAccess"+oddParameter, 200)
	w.root.iam("AttachUserPolicy&UserName=none"+builtIn, 404, "hidden by the account")
	w.root.iam("DeletePolicy"+builtIn, 404)
	w.root.iam("AttachUserPolicy&UserName=none"+own, 200)
	if got := w.root.iam("ListPolicies", 200).textsOf("PolicyName"); strings.Count(got, "CloudWatchFullAccess") != 1 || !strings.Contains(got, "AWSDenyAll") {
		t.Errorf("got %s, want each name once", got)
	}
}

func TestIAMRolesNeedTheirStateVersion(t *testing.T) {
	w := newWorld(t, func(c *cluster.Config, _ *httpapi.Config) { c.Seed.VersionLimit = 5 })
	for _, call := range []string{"CreateRole&RoleName=r" + trustParameter, "GetRole&RoleName=r"} {
		w.root.iam(call, 503, "requires state version 6, and the cluster is at version 5")
	}
	if got := w.root.iam("ListPolicies", 200).textsOf("PolicyName"); strings.Contains(got, "AWSDenyAll") {
		t.Errorf("got %s, want only policies that can be attached", got)
	}
}

func TestNewerBuiltInPoliciesAreMissingBeforeTheUpgrade(t *testing.T) {
	w := newWorld(t, func(c *cluster.Config, _ *httpapi.Config) { c.Seed.VersionLimit = 5 })
	w.root.iam("GetPolicy&PolicyArn=arn:aws:iam::aws:policy/AWSDenyAll", 404)
	w.root.iam("GetPolicy&PolicyArn=arn:aws:iam::aws:policy/AdministratorAccess", 200)
}

func TestDeclareRoleNeedsThePermissionOfEachChange(t *testing.T) {
	w := newWorld(t)
	policy := func(action string) string {
		return url.QueryEscape(`{"Statement":{"Effect":"Allow","Action":"` + action + `","Resource":"*"}}`)
	}
	declare := func(inline, attached, rest string) string {
		return "DeclareRole&RoleName=app&InlinePolicies.member.1.Key=" + inline + "&InlinePolicies.member.1.Value=" + policy(inline+":*") +
			"&PolicyArns.member.1=arn:aws:iam::aws:policy/" + attached + "&Tags.member.1.Key=k&Tags.member.1.Value=" + inline + rest
	}
	for _, step := range [][2]string{
		{declare("sqs", "AWSDenyAll", trustParameter), "CreateRole TagRole PutRolePolicy AttachRolePolicy"},
		{
			declare("sns", "AdministratorAccess", "&Description=d"+strings.Replace(trustParameter, "lambda", "events", 1)),
			"GetRole ListRolePolicies GetRolePolicy ListAttachedRolePolicies " +
				"UpdateAssumeRolePolicy UpdateRole TagRole DeleteRolePolicy PutRolePolicy DetachRolePolicy AttachRolePolicy",
		},
	} {
		before, actions := w.node.Identities().Role(accountA, "app"), strings.Fields(step[1])
		for _, denied := range actions {
			w.delegate(`{"Effect":"Allow","NotAction":"iam:` + denied + `","Resource":"*"}`)
			w.none.iam(step[0], 403, "iam:"+denied+" on resource: "+iamOfA+"role/app")
		}
		if w.node.Identities().Role(accountA, "app") != before {
			t.Error("a denied request has changed the role")
		}
		w.delegate(`{"Effect":"Allow","Action":["iam:` + strings.Join(actions, `","iam:`) + `"],"Resource":"*"}`)
		w.none.iam(step[0], 200)
	}
}

func TestMissingAWSPolicyIsExplained(t *testing.T) {
	w := newWorld(t)
	w.root.iam("AttachUserPolicy&UserName=none&PolicyArn=arn:aws:iam::aws:policy/AmazonDynamoDBFullAccess", 404, "only the built-in policies")
}
