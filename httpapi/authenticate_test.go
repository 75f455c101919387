package httpapi_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/iam"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

// signatureResponse is the expected response to a signed request, in both the JSON and the Query protocol.
type signatureResponse struct {
	status      int
	json, query string
}

var (
	goodSignature       = signatureResponse{status: 200}
	wrongSignature      = signatureResponse{403, `#InvalidSignatureException"`, "<Code>SignatureDoesNotMatch<"}
	incompleteSignature = signatureResponse{400, `#IncompleteSignatureException"`, "<Code>IncompleteSignature<"}
	unknownKey          = signatureResponse{403, `#UnrecognizedClientException"`, "<Code>InvalidClientTokenId<"}
)

// lists calls ListQueues in both protocols and ListTopics, and checks that each response matches want.
func (a actor) lists(want signatureResponse, texts ...string) []response {
	t := a.w.t
	t.Helper()
	return []response{
		a.call(sqsJSON, "ListQueues").expect(t, want.status, append(texts, want.json)...),
		a.call(sqsQuery, "ListQueues").expect(t, want.status, append(texts, want.query)...),
		a.call(snsQuery, "ListTopics").expect(t, want.status, append(texts, want.query)...),
	}
}

func (w *world) get(target string) response {
	w.t.Helper()
	r, _ := http.NewRequest("GET", w.url+target, nil)
	return w.send(r)
}

func TestCase13Unsigned(t *testing.T) {
	a := newWorld(t).nobody
	a.call(sqsJSON, "ListQueues").expect(t, 403, "#AccessDeniedException", `"Message":"Access to the resource `)
	a.call(sqsQuery, "ListQueues").expect(t, 403, "<Code>AccessDenied<")
	a.call(snsQuery, "ListTopics").expect(t, 403, "<Code>MissingAuthenticationToken<")
	a.call(stsQuery, "GetCallerIdentity").expect(t, 403, "<Code>MissingAuthenticationToken<")
}

func TestCase14UnknownKey(t *testing.T) {
	a := newWorld(t).full
	for _, a.key.ID = range []string{"AKIAUNKNOWN", accountA} {
		a.lists(unknownKey, "The security token included in the request is invalid.")
	}
}

func TestCases15And30WrongSecret(t *testing.T) {
	w := newWorld(t)
	for _, a := range []actor{w.full, w.root} {
		a.lists(goodSignature)
		wrong := a
		wrong.key.Secret = w.b.key.Secret
		wrong.lists(wrongSignature, "The request signature we calculated does not match")
		for _, to := range []api{sqsJSON, sqsQuery, snsQuery, stsQuery} {
			a.call(to, "Frobnicate").expect(t, 400)
			wrong.call(to, "Frobnicate").expect(t, 403, "does not match")
		}
	}
}

// Signatures are checked against cluster time, which here is five hours ahead of the API server's clock.
func TestCases16And26Time(t *testing.T) {
	w := newWorld(t, func(c *cluster.Config, _ *httpapi.Config) {
		c.Now = func() time.Time { return time.Now().Add(5 * time.Hour) }
	})
	a := w.full
	for _, a.skew = range []time.Duration{-14 * time.Minute, 14 * time.Minute} {
		a.lists(goodSignature)
	}
	a.skew = 20 * time.Minute
	a.lists(wrongSignature, "Signature not yet current: ")
	a.skew = -a.skew
	before := w.full.now().Truncate(time.Second)
	for _, got := range a.lists(wrongSignature, "Signature expired: ") {
		if date, _ := http.ParseTime(got.header["date"]); date.Before(before) || date.After(w.full.now()) || got.header["age"] != "" {
			t.Errorf("got %v, want a Date from %v on and no Age", got.header, before)
		}
	}
}

func TestCase17IncompleteSignature(t *testing.T) {
	a := newWorld(t).full
	good := a.request(sqsQuery, "ListQueues", "").Header.Get("Authorization")
	for header, text := range map[string]string{
		"AWS4-HMAC-SHA256 Credential=x":                "requires 'Signature' parameter. Authorization header requires 'SignedHeaders' parameter.",
		"Basic eDp5":                                   "requires 'Credential' parameter.",
		strings.Replace(good, "HMAC", "ECDSA-P256", 1): "AWS4-HMAC-SHA256",
		strings.Replace(good, ";host", "", 1):          "'Host' must be a 'SignedHeader'",
	} {
		a.proxy = func(r *http.Request) { r.Header.Set("Authorization", header) }
		for _, got := range a.lists(incompleteSignature, text) {
			if strings.Contains(got.body, strings.Fields(header)[1]) {
				t.Errorf("the header is repeated: %s", got.body)
			}
		}
	}
}

func TestCase18Scope(t *testing.T) {
	a := newWorld(t, func(c *cluster.Config, _ *httpapi.Config) { c.Seed.Region = "eu-west-1" }).full
	a.call(stsQuery, "GetCallerIdentity").expect(t, 200)
	a.region = "us-east-1"
	a.lists(wrongSignature, "Credential should be scoped to a valid region, not 'us-east-1'. ")
	a.call(stsQuery, "GetCallerIdentity").expect(t, 200)
	a.region = "us-west-2"
	a.call(stsQuery, "GetCallerIdentity").expect(t, 403, wrongSignature.query)
	a.region = ""
	for _, a.service = range []string{"s3", "sts", "holdfast"} {
		a.lists(wrongSignature, "Credential should be scoped to correct service: ")
	}
	a.service = "sns"
	a.call(sqsQuery, "ListQueues").expect(t, 403, "correct service: 'sqs'. ")
}

func TestCase19OlderSignatures(t *testing.T) {
	w := newWorld(t)
	a, version2 := w.nobody, []string{"SignatureVersion", "2", "AWSAccessKeyId", w.full.key.ID}
	a.call(sqsQuery, "ListQueues", version2...).expect(t, 403, "<Code>InvalidSecurity<", "must use HTTPS and SigV4.")
	a.call(snsQuery, "ListTopics", version2...).expect(t, 403, "<Code>InvalidSecurity<")
	a.proxy = func(r *http.Request) { r.Header.Set("X-Amzn-Authorization", "AWS3 AWSAccessKeyId=x") }
	a.lists(signatureResponse{status: 403}, "InvalidSecurity")
}

func TestCases20To22ChangedOnTheWay(t *testing.T) {
	a := newWorld(t).full
	a.proxy = func(r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(bytes.Replace(body, []byte("pay1"), []byte("pay9"), 1)))
	}
	a.call(sqsJSON, "SendMessage", "QueueUrl", worldQueue, "MessageBody", "pay1").expect(t, 403, wrongSignature.json)
	a.call(sqsQuery, "SendMessage", "QueueUrl", worldQueue, "MessageBody", "pay1").expect(t, 403, wrongSignature.query)
	a.call(snsQuery, "Publish", "TopicArn", worldTopic, "Message", "pay1").expect(t, 403, wrongSignature.query)
	if got := a.w.node.Queues()[0].Visible; got != 0 {
		t.Errorf("got %d messages, want none", got)
	}
	a.proxy = func(r *http.Request) {
		for _, name := range []string{"X-Forwarded-For", "X-Amzn-Trace-Id", "X-Amz-Cf-Id"} {
			r.Header.Set(name, "192.0.2.1")
		}
	}
	a.lists(goodSignature)
	a.proxy = func(r *http.Request) { r.ContentLength = -1 } // forces chunked encoding
	a.lists(goodSignature)
}

func TestCases23To25HostsBehindProxies(t *testing.T) {
	direct := newWorld(t)
	trusting := newWorld(t, func(_ *cluster.Config, c *httpapi.Config) {
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	for _, c := range []struct {
		w                                                  *world
		signed, host, public, forwardedHost, forwardedPort string
		tried                                              string // hosts that the rejection lists as tried; empty if the request is accepted
	}{
		{w: direct, signed: "http://Holdfast.Test:1", host: "Holdfast.Test:1"},
		{w: direct, signed: "https://holdfast.test", host: "holdfast.test:443"},
		{w: direct, signed: "http://[::1]", host: "[::1]:80"},
		{w: direct, signed: "https://holdfast.test:1", host: "node:2", public: "https://holdfast.test:1"},
		{w: direct, signed: "https://holdfast.test/mq/", host: "node:2", public: "https://holdfast.test:443/mq"},
		{w: direct, signed: "https://holdfast.test/mq", host: "node:2", public: "https://holdfast.test/mq"},
		{w: direct, signed: "https://other.test", host: "node:2", public: "https://holdfast.test", tried: "node:2, holdfast.test, holdfast.test:443"},
		{w: direct, signed: "http://holdfast.test", host: "node:2", forwardedHost: "holdfast.test", tried: "node:2"},
		{w: trusting, signed: "http://holdfast.test", host: "node:2", forwardedHost: "holdfast.test, inner", forwardedPort: "3"},
		{w: trusting, signed: "http://holdfast.test:3", host: "node:2", forwardedHost: "holdfast.test", forwardedPort: "3"},
	} {
		t.Logf("%+v", c)
		c.w.do(raftfsm.SetSetting{Name: "public-url", Value: c.public})
		a, want := c.w.full, goodSignature
		a.url, a.proxy = c.signed, func(r *http.Request) {
			r.Host, r.URL.Path = c.host, "/"
			r.Header.Set("X-Forwarded-Host", c.forwardedHost)
			r.Header.Set("X-Forwarded-Port", c.forwardedPort)
		}
		if c.tried != "" {
			want = wrongSignature
		}
		for _, got := range a.lists(want) {
			if tried := got.header["x-holdfast-signed-host"]; tried != c.tried {
				t.Errorf("got hosts %q, want %q", tried, c.tried)
			}
		}
	}
}

func TestCases28And29Rotation(t *testing.T) {
	w := newWorld(t)
	first, second := w.full, actor{w: w, key: sigv4.Credentials{ID: "AKIASECOND", Secret: "the-second-secret"}}
	add := func(a actor) iam.Change {
		return iam.AddKey{Account: accountA, User: "full", ID: a.key.ID, Secret: iam.Secret{Data: a.key.Secret}}
	}
	w.change(add(second))
	first.lists(goodSignature)
	second.lists(goodSignature)
	w.change(iam.SetKeyActive{Account: accountA, User: "full", ID: first.key.ID})
	first.lists(unknownKey)
	second.lists(goodSignature)

	third, remove := second, iam.DeleteKey{Account: accountA, User: "full", ID: second.key.ID}
	third.key.Secret = "another-under-the-same-id"
	w.change(remove, add(third))
	second.lists(wrongSignature)
	third.lists(goodSignature)
	w.change(remove)
	third.lists(unknownKey)
}

func TestCase31WithoutSignature(t *testing.T) {
	w := newWorld(t, func(c *cluster.Config, _ *httpapi.Config) { c.Site.Loopback = true })
	posted := make(chan []byte, 10)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		posted <- body
	}))
	defer hook.Close()
	w.full.call(snsQuery, "Subscribe", "TopicArn", worldTopic, "Protocol", "http", "Endpoint", hook.URL).expect(t, 200)
	var confirmation struct{ SubscribeURL, SigningCertURL, Token string }
	select {
	case body := <-posted:
		json.Unmarshal(body, &confirmation)
	case <-time.After(time.Minute):
		t.Fatal("got no confirmation")
	}
	wrong := w.full
	wrong.key.Secret = "wrong"
	wrong.call(snsQuery, "ConfirmSubscription", "TopicArn", worldTopic, "Token", confirmation.Token).expect(t, 403, wrongSignature.query)
	for _, target := range []string{"/health", "/health/live", "/health/ready", confirmation.SigningCertURL, confirmation.SubscribeURL} {
		w.get(strings.TrimPrefix(target, w.node.Settings().SNSURL)).expect(t, 200)
	}
}

func TestPresignedURL(t *testing.T) {
	w := newWorld(t)
	presign := func(service, target string, age time.Duration) string {
		r, _ := http.NewRequest("GET", w.url+target+"&X-Amz-Expires=3600", nil)
		signed, _, err := v4.NewSigner().PresignHTTP(t.Context(), w.full.credentials(), r, payloadHash(""), service, "us-east-1", w.full.now().Add(-age))
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimPrefix(signed, w.url)
	}
	send := presign("sqs", "/"+accountA+"/q?Action=SendMessage&MessageBody=a+b%2Bc", 30*time.Minute)
	w.get(send).expect(t, 200)
	w.get(send+"&DelaySeconds=1").expect(t, 403, wrongSignature.query)
	w.full.call(sqsQuery, "ReceiveMessage", "QueueUrl", worldQueue, "AttributeName.1", "SenderId").
		expect(t, 200, "a b+c", w.node.Identities().User(accountA, "full").ID)

	list := presign("sns", "/?Action=ListTopics", 0)
	w.get(list).expect(t, 200, worldTopic)
	w.nobody.post(snsQuery, "ListTopics", strings.TrimPrefix(list, "/?")).expect(t, 403, "MissingAuthenticationToken") // signature parameters in a form body are ignored
	w.get(presign("sns", "/?Action=ListTopics", 61*time.Minute)).expect(t, 403, "Signature expired")
}

func TestNeverOpen(t *testing.T) {
	w := newWorld(t, func(_ *cluster.Config, c *httpapi.Config) { c.NeverOpen = true })
	w.get("/health/ready").expect(t, 200)
	w.do(raftfsm.SetSetting{Name: "access", Value: "open"})
	w.get("/health/ready").expect(t, 503, "--insecure")
	for _, got := range w.full.lists(signatureResponse{status: 503}, "--insecure") {
		if got.header["x-holdfast-outcome"] != "not-applied" {
			t.Errorf("got headers %v, want the outcome not-applied", got.header)
		}
	}
}
