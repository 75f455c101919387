package httpapi_test

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/httpapi/iamapi"
	"holdfast.internal/iam"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

const (
	iamOfA        = "arn:aws:iam::" + accountA + ":"
	administrator = "arn:aws:iam::aws:policy/AdministratorAccess"
	oddDocument   = "{\"Version\": \"2012-10-17\",\n \"Statement\": [{\"Effect\": \"Allow\", \"Action\": \"sqs:*\", \"Resource\": \"arn:aws:sqs:*:*:a+b%20&ü\"}]}"
)

var oddParameter = "&PolicyDocument=" + url.QueryEscape(oddDocument)

// iam makes an IAM call, written as "Action&parameters", and checks that the response has the status and the texts.
func (a actor) iam(call string, status int, texts ...string) response {
	a.w.t.Helper()
	action, parameters, _ := strings.Cut(call, "&")
	return a.post(api{"IAM", "iam", iamapi.Version}, action, parameters).expect(a.w.t, status, texts...)
}

// textsOf returns the contents of all XML elements with the given name, joined by spaces.
func (r response) textsOf(name string) string {
	var texts []string
	for _, match := range regexp.MustCompile("<"+name+">([^<]*)").FindAllStringSubmatch(r.body, -1) {
		texts = append(texts, match[1])
	}
	return strings.Join(texts, " ")
}

// delegate sets the only policy of the user named "none" to the given statements.
func (w *world) delegate(statements string) {
	w.t.Helper()
	w.root.iam("PutUserPolicy&UserName=none&PolicyName=p&PolicyDocument="+url.QueryEscape(`{"Version":"2012-10-17","Statement":[`+statements+`]}`), 200)
}

func TestCase54UsersAndKeys(t *testing.T) {
	w := newWorld(t)
	id := w.root.iam("CreateUser&UserName=app&Path=/prod/", 200, iamOfA+"user/prod/app", "<UserId>AIDA").textsOf("UserId")
	w.root.iam("CreateUser&UserName=APP", 409, "EntityAlreadyExists", iamapi.Namespace)
	made := w.root.iam("CreateAccessKey&UserName=app", 200, "<Status>Active")
	app := actor{w: w, key: sigv4.Credentials{ID: made.textsOf("AccessKeyId"), Secret: made.textsOf("SecretAccessKey")}}
	second := w.root.iam("CreateAccessKey&UserName=app", 200).textsOf("AccessKeyId")
	w.root.iam("CreateAccessKey&UserName=app", 409, "LimitExceeded", "Cannot exceed quota for AccessKeysPerUser: 2")
	w.root.iam("GetAccessKeyLastUsed&AccessKeyId="+second, 200, "<UserName>app", "<ServiceName>N/A")
	w.change(iam.NoteKeyUse{ID: second, At: 3_600_000, Service: "sns"})
	w.root.iam("GetAccessKeyLastUsed&AccessKeyId="+second, 200, "1970-01-01T01:00:00Z", "<ServiceName>sns", "<Region>us-east-1")

	w.root.iam("UpdateUser&UserName=app&NewUserName=shop", 200)
	app.call(stsQuery, "GetCallerIdentity").expect(t, 200, iamOfA+"user/prod/shop", id)
	w.root.iam("UpdateAccessKey&UserName=shop&Status=Inactive&AccessKeyId="+app.key.ID, 200)
	app.call(stsQuery, "GetCallerIdentity").expect(t, 403, "InvalidClientTokenId")
	if listed := w.root.iam("ListAccessKeys&UserName=shop", 200, app.key.ID, second, "Inactive"); strings.Contains(listed.body, app.key.Secret) {
		t.Error("the secret was shown again")
	}
	for _, key := range []string{app.key.ID, second} {
		w.root.iam("DeleteUser&UserName=shop", 409, "DeleteConflict")
		w.root.iam("DeleteAccessKey&UserName=shop&AccessKeyId="+key, 200)
	}
	w.root.iam("DeleteUser&UserName=shop", 200)
	w.root.iam("GetUser&UserName=shop", 404, "NoSuchEntity", "The user with name shop cannot be found.")
}

func TestCase55InlinePolicy(t *testing.T) {
	w := newWorld(t)
	const named = "&UserName=none&PolicyName=p"
	w.root.iam("PutUserPolicy"+named+oddParameter, 200)
	encoded := w.root.iam("GetUserPolicy"+named, 200).textsOf("PolicyDocument")
	for _, decode := range []func(string) (string, error){url.PathUnescape, url.QueryUnescape} { // botocore uses the first decoding, Terraform the second
		if got, err := decode(encoded); got != oddDocument {
			t.Errorf("got %q, %v; want %q", got, err, oddDocument)
		}
	}
	w.root.iam("ListUserPolicies&UserName=none", 200, "<PolicyNames><member>p</member></PolicyNames>")
	w.root.iam("DeleteUserPolicy"+named, 200)
	w.root.iam("GetUserPolicy"+named, 404)
}

func TestCase56CallerIdentity(t *testing.T) {
	w := newWorld(t)
	w.delegate(`{"Effect":"Deny","Action":"*","Resource":"*"}`)
	w.none.call(stsQuery, "GetCallerIdentity").expect(t, 200, iamOfA+"user/none", "<UserId>AIDA", "<Account>"+accountA)
	w.root.call(stsQuery, "GetCallerIdentity").expect(t, 200, iamOfA+"root", "<UserId>"+accountA)
	w.root.iam("GetUser", 200, iamOfA+"root")
	w.nobody.call(stsQuery, "GetCallerIdentity").expect(t, 403, "MissingAuthenticationToken", "sts.amazonaws.com")
	w.root.call(stsQuery, "GetSessionToken").expect(t, 400, "InvalidAction", "sts.amazonaws.com")
}

func TestIAMNamedPolicy(t *testing.T) {
	w := newWorld(t)
	const named = "&PolicyArn=" + iamOfA + "policy/q/send"
	w.root.iam("CreatePolicy&PolicyName=send&Path=/q/&Description=sends&Tags.member.1.Key=old&Tags.member.1.Value="+oddParameter, 200, "<PolicyId>ANPA")
	w.root.iam("AttachUserPolicy&UserName=none"+named, 200)
	w.root.iam("ListAttachedUserPolicies&UserName=none", 200, "policy/q/send")
	w.none.call(sqsJSON, "ListQueues").expect(t, 403)
	wider := named + "&PolicyDocument=" + url.QueryEscape(`{"Statement":[{"Effect":"Allow","Action":"sqs:*","Resource":"*"}]}`)
	w.root.iam("CreatePolicyVersion"+wider, 400, "SetAsDefault must be true")
	w.root.iam("CreatePolicyVersion&SetAsDefault=true&PolicyDocument={}"+named, 400, "MalformedPolicyDocument")
	w.root.iam("CreatePolicyVersion&SetAsDefault=true"+wider, 200, "<VersionId>v2")
	w.none.call(sqsJSON, "ListQueues").expect(t, 200)

	w.root.iam("GetPolicy"+named, 200, "<DefaultVersionId>v2", "<AttachmentCount>1", "<Description>sends", "<Key>old")
	w.root.iam("ListPolicyVersions"+named, 200, "<Versions><member><VersionId>v2")
	for version, want := range map[string][2]int{"v1": {404, 200}, "v2": {200, 409}, "v3": {404, 404}, "2": {400, 400}} {
		w.root.iam("GetPolicyVersion&VersionId="+version+named, want[0])
		w.root.iam("DeletePolicyVersion&VersionId="+version+named, want[1])
	}
	w.root.iam("TagPolicy&Tags.member.1.Key=new&Tags.member.1.Value=v"+named, 200)
	w.root.iam("UntagPolicy&TagKeys.member.1=old"+named, 200)
	w.root.iam("ListPolicyTags"+named, 200, "<Tags><member><Key>new</Key><Value>v</Value></member></Tags>")
	for filter, want := range map[string]string{"Scope=Local": "send", "PathPrefix=/q": "send", "Scope=AWS&OnlyAttached=true": "AmazonSNSFullAccess AmazonSQSFullAccess"} {
		if got := w.root.iam("ListPolicies&"+filter, 200).textsOf("PolicyName"); got != want {
			t.Errorf("%s: got %q, want %q", filter, got, want)
		}
	}
	w.root.iam("DeletePolicy"+named, 409, "DeleteConflict")
	w.root.iam("DetachUserPolicy&UserName=none"+named, 200)
	w.root.iam("DeletePolicy"+named, 200)
	w.root.iam("GetPolicy"+named, 404)
}

func TestIAMPagesWhileUsersAreDeleted(t *testing.T) {
	w := newWorld(t)
	want := []string{"ann", "Bob", "cy"}
	for _, name := range want {
		w.root.iam("CreateUser&Path=/dev/&UserName="+name, 200)
	}
	var got []string
	for marker := ""; len(got) < len(want); {
		page := w.root.iam("ListUsers&PathPrefix=/dev/&MaxItems=1"+marker, 200, fmt.Sprint("<IsTruncated>", len(got) < len(want)-1))
		got, marker = append(got, page.textsOf("UserName")), "&Marker="+page.textsOf("Marker")
		if len(got) == 1 {
			w.root.iam("DeleteUser&UserName="+got[0], 200)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestIAMBadRequests(t *testing.T) {
	w := newWorld(t)
	for call, want := range map[string]string{
		"CreateGroup":             "InvalidAction",
		"CreateUser":              "'userName' failed to satisfy constraint: Member must not be null",
		"CreateUser&UserName=a+b": "ValidationError",
		"CreateUser&UserName=a&PermissionsBoundary=x": "not supported",
		"CreateAccessKey":                                            "Must specify userName",
		"GetUser&UserName=":                                          "have length",
		"ListUsers&MaxItems=0":                                       "maxItems",
		"ListUsers&MaxItems=x":                                       "ValidationError",
		"ListUsers&Marker=*":                                         "Invalid Marker",
		"UpdateAccessKey&UserName=none&AccessKeyId=abc":              "[Active, Inactive]",
		"CreatePolicy&PolicyName=p&PolicyDocument={":                 "MalformedPolicyDocument",
		"PutUserPolicy&UserName=none&PolicyName=p&PolicyDocument={}": "MalformedPolicyDocument",
		"DeletePolicy&PolicyArn=" + administrator:                    "built in",
	} {
		w.root.iam(call, 400, want)
	}
	forSQS := w.root
	forSQS.service = "sqs"
	forSQS.iam("ListUsers", 403, "correct service: 'iam'")
}

func TestIAMEveryActionNeedsPermissionAndStaysInItsAccount(t *testing.T) {
	w := newWorld(t)
	w.root.iam("CreatePolicy&PolicyName=p"+oddParameter, 200)
	w.root.iam("CreateRole&RoleName=r"+trustParameter, 200)
	w.change(iam.AttachPolicy{Account: accountB, User: "b", Policy: "AdministratorAccess"})
	parameters := "&UserName=full&RoleName=r&Description=d&AssumeRolePolicyDocument=x&PolicyName=p&VersionId=v1&SetAsDefault=true&Status=Inactive&AccessKeyId=" + w.full.key.ID +
		"&PolicyArn=" + iamOfA + "policy/p" + oddParameter +
		"&Url=https://issuer.test&ClientID=c&ThumbprintList.member.1=t&OpenIDConnectProviderArn=" + iamOfA + "oidc-provider/issuer.test"
	w.change(iam.CreateOIDCProvider{Account: accountA, Provider: "issuer.test"})
	before := w.node.Identities().Revision()
	for _, a := range iamapi.Actions {
		w.nobody.iam(a.Name+parameters, 403, "MissingAuthenticationToken")
		if a.Name == "DeclareRole" { // it needs the permissions of other actions, and has a test of its own
			continue
		}
		w.full.iam(a.Name+parameters, 403, "<Code>AccessDenied<", "user/full is not authorized to perform: iam:"+a.Name+" on resource: ")
		switch a.Name {
		case "CreateUser", "CreatePolicy", "CreateRole", "CreateOpenIDConnectProvider": // skipped: these act on the caller's own account
		case "ListUsers", "ListRoles", "ListPolicies", "ListOpenIDConnectProviders", "ListAccountAliases", "ListVirtualMFADevices":
			if got := w.b.iam(a.Name, 200); strings.Contains(got.body, iamOfA) {
				t.Errorf("%s of another account: got %s", a.Name, got.body)
			}
		default:
			w.b.iam(a.Name+parameters, 404, "NoSuchEntity")
		}
	}
	if got := w.node.Identities().Revision(); got != before {
		t.Errorf("got revision %d, want %d", got, before)
	}
}

func TestIAMDelegation(t *testing.T) {
	w := newWorld(t)
	w.delegate(`{"Effect":"Allow","Action":["iam:*AccessKey*","iam:GetUser"],"Resource":"arn:aws:iam::*:user/${aws:username}"}`)
	w.none.iam("GetUser", 200, "user/none")
	w.none.iam("CreateAccessKey", 200, "<UserName>none")
	w.none.iam("CreateAccessKey&UserName=full", 403)
	w.none.iam("GetUser&UserName=missing", 403)
	w.none.iam("DeleteAccessKey&AccessKeyId="+w.full.key.ID, 404)

	const tagged = "&Tags.member.1.Key=team&Tags.member.1.Value=pay"
	w.delegate(`{"Effect":"Allow","Action":["iam:CreateUser","iam:UpdateUser"],"Resource":"arn:aws:iam::*:user/dev/*"}`)
	w.none.iam("CreateUser&UserName=ann", 403)
	w.none.iam("CreateUser&UserName=ann&Path=/dev/"+tagged, 403, "iam:TagUser")
	w.none.iam("CreateUser&UserName=ann&Path=/dev/", 200)
	w.none.iam("UpdateUser&UserName=ann&NewPath=/prod/", 403)
	w.none.iam("UpdateUser&UserName=full&NewPath=/dev/", 403)

	const allBut = `{"Effect":"Allow","Action":"iam:*","Resource":"*"},{"Effect":"Deny","Action":"iam:*",`
	w.delegate(allBut + `"Resource":"` + iamOfA + `user/full"}`)
	w.none.iam("CreateAccessKey&UserName=FULL", 403, "explicit deny")
	w.none.iam("TagUser&UserName=ann"+tagged, 200)
	for condition, call := range map[string]string{
		`"StringEquals":{"aws:RequestTag/team":"pay"}`:          "TagUser&UserName=none" + tagged,
		`"ForAnyValue:StringEquals":{"aws:TagKeys":"team"}`:     "UntagUser&UserName=ann&TagKeys.member.1=team",
		`"StringEquals":{"aws:ResourceTag/team":"pay"}`:         "ListUserTags&UserName=ann",
		`"StringEquals":{"iam:ResourceTag/team":"pay"}`:         "DeleteUser&UserName=ann",
		`"ArnEquals":{"iam:PolicyARN":"` + administrator + `"}`: "AttachUserPolicy&UserName=none&PolicyArn=" + administrator,
	} {
		w.delegate(allBut + `"Resource":"*","Condition":{` + condition + `}}`)
		w.none.iam(call, 403, "explicit deny")
		w.none.iam("AttachUserPolicy&UserName=none&PolicyArn="+strings.ToLower(administrator), 404)
	}
}

func TestIAMWhileAccessIsOpen(t *testing.T) {
	w := newWorld(t, func(c *cluster.Config, _ *httpapi.Config) { c.Seed.Access = raftfsm.PoliciesOpen })
	w.nobody.iam("CreateUser&UserName=app", 403, "MissingAuthenticationToken")
	actor{w: w, key: sigv4.Credentials{ID: "any", Secret: "any"}}.iam("CreateUser&UserName=app", 200, iamOfA+"user/app")
}
