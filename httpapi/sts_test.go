package httpapi_test

import (
	"context"
	"encoding/xml"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/line"
	"holdfast.internal/httpapi"
	"holdfast.internal/iam"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

const (
	assumableRole = "arn:aws:iam::" + accountA + ":role/app"
	ciSession     = "arn:aws:sts::" + accountA + ":assumed-role/app/ci"
)

var (
	expiredToken = signatureResponse{403, `#ExpiredTokenException"`, "<Code>ExpiredToken<"}
	revokeApp    = iam.RevokeSessions{Account: accountA, Role: "app"}
)

func trustOf(principal string, more ...string) string {
	return policyOf("{" + strings.Join(append(more, about(principal), `"Effect":"Allow","Action":"sts:AssumeRole"`), ",") + "}")
}

// addAssumableRole creates the role "app" in account A, with full access to SQS and SNS. It trusts that account.
func (w *world) addAssumableRole() {
	w.t.Helper()
	w.change(iam.CreateRole{Account: accountA, Role: "app", Trust: trustOf(accountA), MaxSessionSeconds: 7200})
	for _, name := range fullAccess {
		w.change(iam.AttachRolePolicy{Account: accountA, Role: "app", Policy: name})
	}
}

func (w *world) roleSays(statement string) {
	w.t.Helper()
	w.change(iam.PutRolePolicy{Account: accountA, Role: "app", Policy: "inline", Document: policyOf(statement)})
}

func (a actor) tryAssume(pairs ...string) response {
	a.w.t.Helper()
	return a.call(stsQuery, "AssumeRole", append([]string{"RoleArn", assumableRole, "RoleSessionName", "ci"}, pairs...)...)
}

// assume returns an actor that signs with a new session.
func (a actor) assume(pairs ...string) actor {
	a.w.t.Helper()
	var issued struct {
		Credentials struct {
			AccessKeyID                   string `xml:"AccessKeyId"`
			SecretAccessKey, SessionToken string
		} `xml:"AssumeRoleResult>Credentials"`
	}
	if err := xml.Unmarshal([]byte(a.tryAssume(pairs...).expect(a.w.t, 200).body), &issued); err != nil {
		a.w.t.Fatal(err)
	}
	c := issued.Credentials
	return actor{w: a.w, key: sigv4.Credentials{ID: c.AccessKeyID, Secret: c.SecretAccessKey}, token: c.SessionToken}
}

func TestSessionActsAsItsRole(t *testing.T) {
	w := newWorld(t)
	w.addAssumableRole()
	session, id := w.root.assume(), w.node.Identities().Role(accountA, "app").ID+":ci"
	revision := w.node.Identities().Revision()
	w.root.tryAssume().expect(t, 200, "<Arn>"+ciSession+"<", "<AssumedRoleId>"+id+"<")
	if w.node.Identities().Revision() != revision {
		t.Error("the second session changed the state")
	}
	session.lists(goodSignature)
	session.call(stsQuery, "GetCallerIdentity").expect(t, 200, "<Arn>"+ciSession+"<", "<UserId>"+id+"<")
	session.sendTo(sqsJSON, "q").expect(t, 200)
	session.call(sqsQuery, "ReceiveMessage", "QueueUrl", worldQueue, "AttributeName.1", "SenderId").expect(t, 200, id)
	subscribed := session.try(snsQuery, "Subscribe").expect(t, 200).body
	subscription := subscribed[strings.Index(subscribed, worldTopic):strings.Index(subscribed, "</SubscriptionArn>")]
	session.call(snsQuery, "GetSubscriptionAttributes", "SubscriptionArn", subscription).expect(t, 200, assumableRole+"<")

	ofIAM := api{"IAM", "iam", "2010-05-08"}
	session.call(ofIAM, "CreateUser", "UserName", "new").expect(t, 403, "User: "+ciSession+" is not authorized")
	w.roleSays(says("Allow", "iam:*"))
	session.call(ofIAM, "GetUser").expect(t, 400, "Must specify userName")
	for _, principal := range []string{assumableRole, ciSession} {
		w.queueSays(says("Deny", "sqs:SendMessage", about(principal)))
		session.sendTo(sqsJSON, "q").expect(t, 403)
	}
}

func TestAssumeRoleNeedsTrustAndPermission(t *testing.T) {
	w := newWorld(t)
	w.addAssumableRole()
	trust := func(text string) { w.change(iam.UpdateRole{Account: accountA, Role: "app", Trust: &text}) }
	w.nobody.tryAssume().expect(t, 403, "MissingAuthenticationToken")
	w.none.tryAssume().expect(t, 403, "AccessDenied", "sts:AssumeRole on resource: "+assumableRole)
	w.b.give(says("Allow", "sts:AssumeRole"))
	untrusted := "its trust policy"
	w.b.tryAssume().expect(t, 403, untrusted)
	w.b.tryAssume("RoleArn", assumableRole+"-missing").expect(t, 403, untrusted)
	if w.node.Identities().Role(accountA, "app").SessionKey != nil {
		t.Error("a denied request created the session key")
	}

	trust(trustOf("arn:aws:iam::" + accountA + ":user/none"))
	w.none.assume()
	w.root.tryAssume().expect(t, 403)
	trust(trustOf(accountB, provided("StringEquals", "sts:ExternalId", "tenant-7")))
	w.b.tryAssume("ExternalId", "tenant-8").expect(t, 403)
	w.b.assume("ExternalId", "tenant-7").call(sqsQuery, "ListQueues").expect(t, 200, accountA+"/q")
	trust(trustOf(accountB, provided("StringEquals", "sts:RoleSessionName", "${aws:username}-ci")))
	w.b.tryAssume().expect(t, 403)
	w.b.assume("RoleSessionName", "b-ci")

	trust(trustOf("*"))
	session := w.root.assume("DurationSeconds", "7200")
	session.tryAssume("DurationSeconds", "3601").expect(t, 400, "role chaining")
	session.assume().lists(goodSignature)
}

func TestAssumeRoleRejectsParametersByName(t *testing.T) {
	w := newWorld(t)
	w.addAssumableRole()
	for _, c := range [][3]string{
		{"RoleArn", "arn:aws:iam::" + accountA + ":user/full", "RoleArn must be"},
		{"RoleArn", "", "RoleArn must be"},
		{"RoleSessionName", "a b", "RoleSessionName must"},
		{"DurationSeconds", "899", "from 900 to 43200"},
		{"DurationSeconds", "7201", "MaxSessionDuration"},
		{"DurationSeconds", "long", "Integer"},
		{"ExternalId", "x", "ExternalId must"},
		{"Policy", "{}", "session policies"},
		{"PolicyArns.member.1.arn", "arn:aws:iam::aws:policy/AWSDenyAll", "session policies"},
		{"Tags.member.1.Key", "k", "session tags"},
		{"TransitiveTagKeys.member.1", "k", "session tags"},
		{"TokenCode", "123456", "MFA"},
		{"SourceIdentity", "ann", "SourceIdentity"},
	} {
		w.root.tryAssume(c[0], c[1]).expect(t, 400, "<Code>ValidationError<", c[2])
	}
	w.root.assume("PolicyArns", "", "Tags", "") // how SDKs send an empty list
}

func TestAlteredSessionsAreRejected(t *testing.T) {
	w := newWorld(t)
	w.addAssumableRole()
	session, other := w.root.assume(), w.root.assume()
	session.lists(goodSignature)
	a := session
	for _, a.token = range []string{"", other.token, session.token[1:], session.token + "AAAA", strings.Repeat("A", 4000)} {
		a.lists(unknownKey)
	}
	a, a.key.Secret = session, other.key.Secret
	a.lists(wrongSignature)
	for _, stored := range []actor{w.root, w.full} {
		for _, stored.token = range []string{"stray", session.token} {
			if got := stored.call(stsQuery, "GetCallerIdentity").expect(t, 200); strings.Contains(got.body, "assumed-role") {
				t.Errorf("the token of a stored key was not ignored: %s", got.body)
			}
		}
	}
}

func TestPresignedURLOfASession(t *testing.T) {
	w := newWorld(t)
	w.addAssumableRole()
	session := w.root.assume()
	r, _ := http.NewRequest("GET", w.url+"/?Action=GetCallerIdentity&X-Amz-Expires=3600", nil)
	signed, _, err := v4.NewSigner().PresignHTTP(t.Context(), session.credentials(), r, payloadHash(""), "sts", "us-east-1", session.now())
	if err != nil {
		t.Fatal(err)
	}
	w.get(strings.TrimPrefix(signed, w.url)).expect(t, 200, ciSession)
}

func TestLaggingNodeFollowsSessions(t *testing.T) {
	w := newWorld(t)
	w.addAssumableRole()
	l := new(laggard)
	behind := w.nobody.through(l)
	onLaggard := func(a actor) actor { a.w = behind.w; return a }
	session := onLaggard(w.root.assume())
	session.lists(goodSignature)
	w.roleSays(says("Deny", "*", provided("DateLessThan", "aws:TokenIssueTime", session.now().Add(time.Minute).UTC().Format(time.RFC3339))))
	session.sendTo(sqsJSON, "q").expect(t, 403, "explicit deny")
	w.roleSays(says("Deny", "*", provided("DateLessThan", "aws:TokenIssueTime", session.now().Add(-time.Minute).UTC().Format(time.RFC3339))))
	session.sendTo(sqsJSON, "q").expect(t, 200)

	w.change(revokeApp)
	session.lists(unknownKey)
	next := onLaggard(w.root.assume("DurationSeconds", "900"))
	next.lists(goodSignature)
	session.lists(unknownKey)
	l.ahead.Store(900_000)
	next.skew = 900 * time.Second
	next.lists(expiredToken)
	l.ahead.Store(0)
	next.skew = 0
	for _, name := range fullAccess {
		w.change(iam.DetachRolePolicy{Account: accountA, Role: "app", Policy: name})
	}
	w.change(iam.DeleteRolePolicy{Account: accountA, Role: "app", Policy: "inline"}, iam.DeleteRole{Account: accountA, Role: "app"})
	w.addAssumableRole()
	w.root.assume()
	next.lists(unknownKey)
}

func TestLongPollEndsWithItsSession(t *testing.T) {
	for name, want := range map[string]string{"expired": expiredToken.json, "revoked": unknownKey.json} {
		for _, withMessage := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " with a message: ", withMessage), func(t *testing.T) {
				t.Parallel()
				w, l := newWorld(t), new(laggard)
				w.addAssumableRole()
				session := w.root.assume()
				end := func() {
					if name == "expired" {
						l.ahead.Store(time.Hour.Milliseconds())
					} else {
						w.change(revokeApp)
						l.Sync(t.Context())
					}
				}
				if withMessage {
					session.receiveWhile(sqsJSON, l, end).expect(t, 403, want)
					w.expectUntouchedMessage()
					return
				}
				l.beforePoll = func(p *line.Poll) { p.Wait, p.Parked = time.Hour, sync.OnceFunc(func() { go end() }) }
				session.through(l).post(sqsJSON, "ReceiveMessage", `{"QueueUrl":"q","WaitTimeSeconds":20}`).expect(t, 403, want)
			})
		}
	}
}

// racer is a node on which something happens between a request's decision and its first command.
type racer struct {
	*cluster.Node
	meanwhile func()
}

func (r racer) Do(ctx context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error) {
	r.meanwhile()
	return r.Node.Do(ctx, c, bodies...)
}

func TestChangesWhileTheSessionKeyIsCreated(t *testing.T) {
	w := newWorld(t)
	w.addAssumableRole()
	w.full.give(says("Allow", "sts:AssumeRole"))
	racing := func(meanwhile func()) actor {
		a, elsewhere := w.full, *w
		elsewhere.url, a.w = "http://"+serveBroker(t, nil, racer{w.node, sync.OnceFunc(meanwhile)}, httpapi.Config{}).addr, &elsewhere
		return a
	}
	winner := make(chan actor, 1)
	racing(func() { winner <- w.root.assume() }).assume().lists(goodSignature)
	(<-winner).lists(goodSignature)

	w.change(revokeApp)
	racing(func() {
		w.change(iam.UpdateRole{Account: accountA, Role: "app", Trust: new(trustOf(accountB))}, revokeApp)
	}).
		tryAssume().expect(t, 403, "AccessDenied")
}

func TestSessionOnlySelectsTheAccountWhileAccessIsOpen(t *testing.T) {
	w := newWorld(t)
	w.addAssumableRole()
	w.root.assume()
	w.do(raftfsm.SetSetting{Name: "access", Value: "open"})
	w.none.assume("RoleArn", "arn:aws:iam::"+accountB+":role/missing").call(stsQuery, "GetCallerIdentity").expect(t, 200, "<Account>"+accountB)
	stray := w.full
	stray.token = w.none.assume("RoleArn", "arn:aws:iam::"+accountB+":role/missing").token
	stray.call(stsQuery, "GetCallerIdentity").expect(t, 200, "<Account>"+accountA)
	unchecked := w.none.assume()
	w.do(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	unchecked.lists(unknownKey)
}

func TestAssumeRoleWaitsForTheUpgrade(t *testing.T) {
	w := newWorld(t, func(c *cluster.Config, _ *httpapi.Config) { c.Seed.VersionLimit = 5 })
	w.root.tryAssume().expect(t, 503, "state version")
}

func TestAuditOfSessions(t *testing.T) {
	w := newAuditedWorld(t, true)
	w.addAssumableRole()
	w.want(w.root.tryAssume("ExternalId", "tenant-7"), `"roleSessionName":"ci"`, `"accessKeyId":"ASIA`, `"AWS::IAM::Role"`)
	session := w.root.assume()
	identity := []string{`"type":"AssumedRole"`, `"arn":"` + ciSession + `"`, session.key.ID}
	w.want(session.sendTo(sqsJSON, "q"), identity...)
	wrong := session
	wrong.key.Secret = "wrong"
	w.want(wrong.sendTo(sqsJSON, "q"), identity...)
	w.want(w.root.tryAssume("RoleSessionName", session.token, "RoleArn", session.token), "ValidationError")
	w.check(session.token, session.key.Secret, "essionToken", "tenant-7")
}

func TestSessionHasTheSpellingOfItsRole(t *testing.T) {
	w := newWorld(t)
	w.addAssumableRole()
	w.root.tryAssume("RoleArn", strings.Replace(assumableRole, "app", "APP", 1)).expect(t, 200, "<Arn>"+ciSession+"<")
}

func TestDenialDoesNotRevealTheRolesOfAnotherAccount(t *testing.T) {
	w := newWorld(t)
	w.b.give(says("Allow", "sts:AssumeRole"))
	message := func() string {
		return w.b.tryAssume("RoleArn", strings.Replace(assumableRole, "app", "APP", 1)).expect(t, 403).textsOf("Message")
	}
	missing := message()
	w.change(iam.CreateRole{Account: accountA, Role: "app", Trust: strings.Replace(trustOf("*"), "Allow", "Deny", 1)})
	if got := message(); got != missing {
		t.Errorf("got %q, want %q as for a missing role", got, missing)
	}
}

func TestIAMResourceTagAppliesToAssumeRole(t *testing.T) {
	w := newWorld(t)
	w.addAssumableRole()
	w.change(iam.UpdateRole{Account: accountA, Role: "app", Trust: new(trustOf("*"))})
	w.none.give(says("Deny", "sts:AssumeRole", provided("StringEquals", "iam:ResourceTag/env", "prod")))
	w.none.assume()
	w.change(iam.TagRole{Account: accountA, Role: "app", Set: []iam.Tag{{Key: "env", Value: "prod"}}})
	w.none.tryAssume().expect(t, 403, "explicit deny")
}

func TestRequestsForSessionsAreThrottledPerUserOrRole(t *testing.T) {
	w := newWorld(t)
	w.addAssumableRole()
	frozen, began := *w, time.Now()
	frozen.url = "http://" + serveBroker(t, nil, w.node, httpapi.Config{Now: func() time.Time { return began }}).addr
	first, second, user := w.root.assume(), w.root.assume("RoleSessionName", "other"), w.none
	first.w, second.w, user.w = &frozen, &frozen, &frozen
	for range 500 {
		first.tryAssume().expect(t, 403)
	}
	second.tryAssume().expect(t, 400, "Throttling")
	user.tryAssume().expect(t, 403)
}
