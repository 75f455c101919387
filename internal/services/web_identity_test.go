package services_test

import (
	"cmp"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sts"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/oidc"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/internal/testutil/testissuer"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

const (
	webRole      = "arn:aws:iam::" + account + ":role/orders"
	otherTenant  = "222222222222"
	otherWebRole = "arn:aws:iam::" + otherTenant + ":role/orders"
)

// webMember is a member with the methods that the tests of web identities need.
type webMember struct{ *member }

func startWebMember(t *testing.T, versionLimit uint32) webMember {
	c := cluster.Config{DataDir: t.TempDir(), NodeName: "n1", Seed: raftfsm.Settings{VersionLimit: versionLimit}}
	c.Site.Loopback = true
	m := startMember(t, services.All(), c)
	await(t, "the state version", func() bool {
		s := m.node.Settings()
		return s.ClusterID != "" && s.Version == cmp.Or(versionLimit, raftfsm.StateVersion)
	})
	return webMember{m}
}

func (m webMember) do(c raftfsm.Command) {
	m.t.Helper()
	outcome, err := m.node.Do(m.t.Context(), c)
	testenv.Must(m.t, cmp.Or(err, outcome.Err))
}

func (m webMember) change(changes ...iam.Change) {
	m.t.Helper()
	m.do(iam.Update{Changes: changes})
}

// query returns the status and body of a request that is signed as the root. Without a service it is unsigned, and has
// its parameters in the query string if they fit.
func (m webMember) query(service, parameters string) string {
	m.t.Helper()
	r, err := http.NewRequestWithContext(m.t.Context(), http.MethodPost, m.api, strings.NewReader(parameters))
	testenv.Must(m.t, err)
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if service != "" {
		sigv4.Sign(r, []byte(parameters), rootKey, "us-east-1", service, time.Now())
	} else if len(parameters) < 4<<10 {
		r.Method, r.URL.RawQuery, r.Body, r.ContentLength = http.MethodGet, parameters, nil, 0
	}
	response, err := http.DefaultClient.Do(r)
	testenv.Must(m.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	testenv.Must(m.t, err)
	return fmt.Sprintf("%d %s", response.StatusCode, text)
}

func (m webMember) match(what, got, want string) {
	m.t.Helper()
	if !regexp.MustCompile(want).MatchString(got) {
		m.t.Errorf("%s: got %s, want a match of %s", what, got, want)
	}
}

func (m webMember) iam(action, want string) {
	m.t.Helper()
	m.match(action, m.query("iam", "Version=2010-05-08&Action="+action), want)
}

func (m webMember) assume(role, token string) string {
	m.t.Helper()
	return m.query("", "Version=2011-06-15&Action=AssumeRoleWithWebIdentity&RoleSessionName=pod&RoleArn="+role+"&WebIdentityToken="+url.QueryEscape(token))
}

// trustingIssuer returns a trust policy that admits the default subject of an issuer that is registered in an account.
func trustingIssuer(id, issuer string) string {
	return fmt.Sprintf(`{"Version":"2012-10-17","Statement":{"Effect":"Allow","Action":"sts:AssumeRoleWithWebIdentity",`+
		`"Principal":{"Federated":"arn:aws:iam::%s:oidc-provider/%s"},"Condition":{"StringEquals":{"%[2]s:sub":%q}}}}`,
		id, strings.TrimPrefix(issuer, "https://"), testissuer.Subject)
}

// register adds a provider, and a role that trusts it.
func (m webMember) register(issuer string) {
	m.t.Helper()
	m.iam("CreateOpenIDConnectProvider&ClientIDList.member.1="+testissuer.Audience+"&Url="+issuer, "^200 ")
	m.change(iam.CreateRole{Account: account, Role: "orders", Trust: trustingIssuer(account, issuer)},
		iam.AttachRolePolicy{Account: account, Role: "orders", Policy: "AmazonSQSFullAccess"})
}

func (m webMember) trustCA(issuer *testissuer.Server) {
	m.t.Helper()
	m.do(raftfsm.SetSetting{Name: "sns-ca", Value: issuer.CA})
}

func TestPodGetsCredentialsFromItsTokenFileOnEveryNode(t *testing.T) {
	key := testissuer.RSA("k1")
	issuer, file := testissuer.Serve(t, key), filepath.Join(t.TempDir(), "token")
	token := key.Token(issuer.URL, time.Now(), nil, nil)
	testenv.Must(t, os.WriteFile(file, []byte(token), 0o600))
	members := startCluster(t, services.All(), func(c *cluster.Config) { c.Site.Loopback = true })
	first := webMember{members[0]}
	first.trustCA(issuer)
	first.register(issuer.URL)
	for i, m := range members {
		client := sts.New(sts.Options{Region: "us-east-1", BaseEndpoint: &m.api, Retryer: aws.NopRetryer{}})
		credentials := stscreds.NewWebIdentityRoleProvider(client, webRole, stscreds.IdentityTokenFile(file))
		queues := sqs.New(sqs.Options{Region: "us-east-1", BaseEndpoint: &members[(i+1)%3].api, Credentials: credentials})
		_, err := queues.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: aws.String("orders")})
		testenv.Must(t, err)
	}
	if n := issuer.Fetches.Load(); n != 3 {
		t.Errorf("got %d fetches of the keys, want one by each node", n)
	}
	first.change(iam.DeleteOIDCProvider{Account: account, Provider: strings.TrimPrefix(issuer.URL, "https://")})
	for _, m := range members {
		first.match("deleted provider", webMember{m}.assume(webRole, token), "^400 .*InvalidIdentityToken")
	}
}

func TestBadWebIdentityTokensAreRejected(t *testing.T) {
	m, key, forger := startWebMember(t, 0), testissuer.RSA("k1"), testissuer.ECDSA("k1")
	issuer, untrusted := testissuer.Serve(t, key), testissuer.Serve(t, key)
	with := func(header, claims testissuer.Members) string {
		return key.Token(issuer.URL, time.Now(), header, claims)
	}
	valid, name := with(nil, nil), strings.TrimPrefix(issuer.URL, "https://")
	m.iam("CreateOpenIDConnectProvider&ThumbprintList.member.1="+strings.Repeat("a", 40)+"&Url="+untrusted.URL, "^200 ")
	m.match("unknown CA", m.assume(webRole, with(nil, testissuer.Members{"iss": untrusted.URL})), "^400 .*IDPCommunicationError.*Thumbprints do not establish trust")
	m.trustCA(issuer)
	m.register(issuer.URL)
	m.change(iam.CreateAccount{ID: otherTenant}, iam.CreateRole{Account: otherTenant, Role: "orders", Trust: trustingIssuer(account, issuer.URL)})

	const admitted, invalid = "^200 .*assumed-role/orders/pod.*<SubjectFromWebIdentityToken>" + testissuer.Subject, "^400 .*InvalidIdentityToken.*"
	const unsigned, denied = invalid + "not signed by", "^403 .*AccessDenied.*Not authorized to perform sts:AssumeRoleWithWebIdentity"
	for what, c := range map[string]struct{ role, token, want string }{
		"valid":              {webRole, valid, admitted},
		"no trailing slash":  {webRole, with(nil, testissuer.Members{"iss": strings.TrimSuffix(issuer.URL, "/")}), admitted},
		"path in other case": {webRole, with(nil, testissuer.Members{"iss": strings.ToLower(issuer.URL)}), unsigned},
		"forged":             {webRole, forger.Token(issuer.URL, time.Now(), nil, nil), unsigned},
		"other account":      {otherWebRole, valid, unsigned + ".*oidc list --account " + otherTenant},
		"other subject":      {webRole, with(nil, testissuer.Members{"sub": "system:serviceaccount:shop:default"}), denied},
		"missing role":       {webRole + "2", valid, denied},
		"other audience":     {webRole, with(nil, testissuer.Members{"aud": []string{"vault"}}), invalid + "audience.*add-client-id"},
		"alg none":           {webRole, with(testissuer.Members{"alg": "none"}, nil), invalid + "RSA or ECDSA"},
		"HS256":              {webRole, with(testissuer.Members{"alg": "HS256"}, nil), invalid + "RSA or ECDSA"},
		"expired":            {webRole, with(nil, testissuer.Members{"exp": time.Now().Unix() - 5}), "^400 .*ExpiredTokenException"},
		"oversized":          {webRole, strings.Repeat(valid, 40), "^400 .*ValidationError.*20000"},
		"token as the role":  {valid, valid, "^400 .*ValidationError.*RoleArn"},
		"session policy":     {webRole + "&Policy=x", valid, "^400 .*session policies"},
	} {
		got := m.assume(c.role, c.token)
		if m.match(what, got, c.want); strings.Contains(got, "eyJ") && c.want != admitted {
			t.Errorf("%s: the error quotes the token: %s", what, got)
		}
	}

	// The other account registers the same issuer, with a key of its own.
	keys, err := oidc.ParseKeys([]byte(testissuer.KeySet(forger.JWK())))
	testenv.Must(t, err)
	m.change(iam.CreateOIDCProvider{Account: otherTenant, Provider: name, ClientIDs: []string{testissuer.Audience}},
		iam.UpdateOIDCProvider{Account: otherTenant, Provider: name, Keys: &keys})
	forged := forger.Token(issuer.URL, time.Now(), nil, nil)
	m.match("trust in the provider of another account", m.assume(otherWebRole, forged), denied)
	m.change(iam.UpdateRole{Account: otherTenant, Role: "orders", Trust: new(trustingIssuer(otherTenant, issuer.URL))})
	m.match("stored key", m.assume(otherWebRole, forged), admitted)
	m.match("published key beside a stored one", m.assume(otherWebRole, valid), unsigned)
	m.match("stored key of another account", m.assume(webRole, forged), unsigned)

	testenv.Must(t, m.audit.Close(t.Context()))
	if trail := m.trail.String(); !strings.Contains(trail, `"subjectFromWebIdentityToken":"`+testissuer.Subject) || strings.Contains(trail, "eyJ") {
		t.Errorf("got the audit log %s, want the subject and no token", trail)
	}
}

// freezeRateLimits moves the member to an API port whose rate limits never recover, and returns its time.
func (m webMember) freezeRateLimits() time.Time {
	began, port := time.Now(), listen(m.t)
	api, err := services.All().NewAPI(m.node, httpapi.Config{Now: func() time.Time { return began }})
	testenv.Must(m.t, err)
	m.t.Cleanup(api.Abort)
	go api.Serve(port)
	m.api = "http://" + port.Addr().String()
	return began
}

// storeKey registers the issuer https://issuer.test with a stored key, and returns a valid token.
func (m webMember) storeKey() string {
	const issuer = "https://issuer.test"
	key := testissuer.ECDSA("k1")
	keys, err := oidc.ParseKeys([]byte(testissuer.KeySet(key.JWK())))
	testenv.Must(m.t, err)
	m.register(issuer)
	m.change(iam.UpdateOIDCProvider{Account: account, Provider: "issuer.test", Keys: &keys})
	return key.Token(issuer, time.Now(), nil, nil)
}

func TestCauseOfARejectedWebIdentityIsLoggedOnceASecond(t *testing.T) {
	m, port := startWebMember(t, 0), listen(t)
	token := m.storeKey()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	testenv.Must(t, err)
	defer log.Close()
	var seconds atomic.Int64
	api, err := services.All().NewAPI(m.node, httpapi.Config{
		Logger: slog.New(slog.NewTextHandler(log, nil)), Now: func() time.Time { return time.Unix(seconds.Load(), 0) },
	})
	testenv.Must(t, err)
	t.Cleanup(api.Abort)
	go api.Serve(port)
	m.api = "http://" + port.Addr().String()
	m.change(iam.CreateRole{Account: account, Role: "orders2", Trust: trustingIssuer(otherTenant, "issuer.test")})
	for _, role := range []string{webRole + "1", webRole + "2", otherWebRole} {
		seconds.Add(1)
		m.assume(role, token)
		m.assume(role, token)
	}
	text, err := os.ReadFile(log.Name())
	m.match("log", string(text), "^.*role does not exist.*\n.*must begin with.*\n.*no OIDC provider.*\n$")
	if err != nil || strings.Contains(string(text), "eyJ") {
		t.Errorf("got %s, %v; want no token", text, err)
	}
}

func TestValidTokensAreThrottled(t *testing.T) {
	m := startWebMember(t, 0)
	token := m.storeKey()
	m.freezeRateLimits()
	for range 500 {
		m.match("within the limit", m.assume(webRole, token), "^200 ")
	}
	m.match("over the limit", m.assume(webRole, token), "^400 .*Throttling")
}

// Any account can store its own keys for any issuer, so a subject means nothing to the policies of another account.
func TestSessionDoesNotSupplyTheSubjectToPolicies(t *testing.T) {
	m, file := startWebMember(t, 0), filepath.Join(t.TempDir(), "token")
	testenv.Must(t, os.WriteFile(file, []byte(m.storeKey()), 0o600))
	m.change(iam.PutRolePolicy{Account: account, Role: "orders", Policy: "p", Document: policyOf(
		`{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"Null":{"issuer.test:sub":false}}}`,
		`{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"Null":{"aws:FederatedProvider":true}}}`)})
	credentials := stscreds.NewWebIdentityRoleProvider(sts.New(sts.Options{Region: "us-east-1", BaseEndpoint: &m.api}), webRole, stscreds.IdentityTokenFile(file))
	_, err := sqs.New(sqs.Options{Region: "us-east-1", BaseEndpoint: &m.api, Credentials: credentials}).ListQueues(t.Context(), nil)
	testenv.Must(t, err)
}

func TestJunkTokensAreThrottledWithoutLockingOutValidOnes(t *testing.T) {
	m, key := startWebMember(t, 0), testissuer.ECDSA("k1")
	issuer := testissuer.Serve(t, key)
	m.trustCA(issuer)
	m.register(issuer.URL)
	began := m.freezeRateLimits()
	junk := func(i int) string {
		return m.assume(webRole, key.Token(issuer.URL, began, testissuer.Members{"kid": fmt.Sprint("unknown", i)}, nil))
	}
	for i := range 1_000 {
		if got := junk(i); !strings.Contains(got, "InvalidIdentityToken") {
			t.Fatalf("junk token %d: got %s", i, got)
		}
	}
	m.match("more junk", junk(0), "^400 .*Throttling")
	m.match("valid token from the same address", m.assume(webRole, key.Token(issuer.URL, began, nil, nil)), "^200 ")
	for i := range 200 {
		junk(i)
	}
	m.match("valid token during a flood", m.assume(webRole, key.Token(issuer.URL, began, nil, nil)), "^400 .*Throttling")
	if n := issuer.Fetches.Load(); n > 1+int64(time.Since(began)/time.Minute) {
		t.Errorf("got %d fetches of the keys, want one a minute", n)
	}
}

func TestWebIdentityIsNotVerifiedWhileAccessIsOpen(t *testing.T) {
	m := startWebMember(t, 0)
	m.do(raftfsm.SetSetting{Name: "access", Value: "open"})
	m.match("any token", m.assume(webRole, "dummy"), "^200 .*<SessionToken>")
}

func TestWebIdentitiesNeedStateVersion6(t *testing.T) {
	m := startWebMember(t, 5)
	m.match("assume", m.assume(webRole, "dummy"), "^503 .*[Uu]pgrade")
	m.iam("CreateOpenIDConnectProvider&Url=https://issuer.test", "^503 .*[Uu]pgrade")
}

func TestOIDCProviderIsManagedThroughIAM(t *testing.T) {
	const arn = "arn:aws:iam::" + account + ":oidc-provider/issuer.test:8443/id/"
	const of = "&OpenIDConnectProviderArn=" + arn
	m, thumbprint := startWebMember(t, 0), strings.Repeat("a", 40)
	for _, bad := range []string{"http://issuer.test", "issuer.test", "https://", "https://u:p@issuer.test", "https://issuer.test?a", "https://*.test"} {
		m.iam("CreateOpenIDConnectProvider&Url="+url.QueryEscape(bad), "^400 .*InvalidInput")
	}
	m.iam("CreateOpenIDConnectProvider&Url=https://issuer.test:8443/id/&ClientIDList.member.1=a&Tags.member.1.Key=old&Tags.member.1.Value=1", "^200 .*Arn>"+arn+"<")
	m.iam("CreateOpenIDConnectProvider&Url=https://issuer.test:8443/id", "^409 .*EntityAlreadyExists")
	m.iam("AddClientIDToOpenIDConnectProvider&ClientID=b"+of, "^200 ")
	m.iam("RemoveClientIDFromOpenIDConnectProvider&ClientID=a"+of, "^200 ")
	m.iam("UpdateOpenIDConnectProviderThumbprint&ThumbprintList.member.1="+thumbprint+of, "^200 ")
	m.iam("TagOpenIDConnectProvider&Tags.member.1.Key=new&Tags.member.1.Value=2"+of, "^200 ")
	m.iam("UntagOpenIDConnectProvider&TagKeys.member.1=old"+of, "^200 ")
	const tags = "<Tags><member><Key>new</Key><Value>2</Value></member></Tags>"
	m.iam("GetOpenIDConnectProvider"+of, "<Url>issuer.test:8443/id/</Url><ClientIDList><member>b</member></ClientIDList><ThumbprintList><member>"+thumbprint+".*"+tags)
	m.iam("ListOpenIDConnectProviderTags"+of, tags)
	m.iam("ListOpenIDConnectProviders", "<OpenIDConnectProviderList><member><Arn>"+arn+"<")
	m.iam("DeleteOpenIDConnectProvider"+strings.TrimSuffix(of, "/"), "^404 .*NoSuchEntity")
	m.iam("DeleteOpenIDConnectProvider"+strings.Replace(of, account, otherTenant, 1), "^404 .*NoSuchEntity")
	m.iam("DeleteOpenIDConnectProvider"+of, "^200 ")
	m.iam("GetOpenIDConnectProvider"+of, "^404 .*NoSuchEntity")
}

func TestRoleThatTrustsAnySubjectRaisesAFinding(t *testing.T) {
	admintest.Run(t, func(n *admintest.Node) {
		limited := trustingIssuer(n.Account, "https://issuer.test")
		applyOn(n, iam.Update{Changes: []iam.Change{
			iam.CreateOIDCProvider{Account: n.Account, Provider: "issuer.test"},
			iam.CreateRole{Account: n.Account, Role: "limited", Trust: limited},
			iam.CreateRole{Account: n.Account, Role: "open", Trust: strings.Replace(limited, ":sub", ":aud", 1)},
		}})
		n.ExpectFindings("role-trusts-any-subject policy role/open")
	})
}

func TestStoredOIDCKeysAreSetAndRemovedOnTheAdminPort(t *testing.T) {
	admintest.Run(t, func(n *admintest.Node) {
		applyOn(n, iam.Update{Changes: []iam.Change{iam.CreateOIDCProvider{Account: n.Account, Provider: "issuer.test/id/"}}})
		list, keys := "GET /accounts/"+n.Account+"/oidc-providers", "/accounts/"+n.Account+"/oidc-keys?issuer=https://issuer.test/id"
		set := testissuer.KeySet(testissuer.ECDSA("k1").JWK())
		n.Expect("PUT "+keys+"2 "+set, "^404 .*CreateOpenIDConnectProvider")
		n.Expect("PUT "+keys+` {"keys":[{"kty":"oct","k":"c2VjcmV0"}]}`, "^400 .*symmetric", "!c2VjcmV0")
		n.Expect("PUT "+keys+" "+set, "^200 ")
		n.Expect(list, `"stored_keys": ?\[\s*"k1"\s*\]`)
		n.Expect("DELETE "+keys, "^200 ")
		n.Expect(list, `"stored_keys": ?\[\]`)
	})
}

func TestPruningKeepsAnAccountWithOIDCProviders(t *testing.T) {
	admintest.Run(t, func(n *admintest.Node) {
		applyOn(n, iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: otherTenant}, iam.CreateOIDCProvider{Account: otherTenant, Provider: "issuer.test"}}})
		n.Expect(`PUT /identities?prune=true {"accounts":[{"id":"`+n.Account+`"}]}`, "^200 ", otherTenant+" is kept")
	})
}
