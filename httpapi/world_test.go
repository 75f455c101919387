package httpapi_test

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/store"
	"holdfast.internal/httpapi"
	"holdfast.internal/iam"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

// world is the fixture for the access control conformance tests: a real in-memory node that enforces policies. Account
// A has the root key, the users "full" and "none", queue q and topic t; account B has user "b". All users except "none"
// have full access to SQS and SNS.
type world struct {
	t      testing.TB
	node   *cluster.Node
	server *httpapi.Server
	url    string
	client *http.Client

	root, full, none, b, nobody actor
}

const (
	accountA   = "111111111111"
	accountB   = "222222222222"
	worldQueue = "http://sqs.example/" + accountA + "/q"
	worldTopic = "arn:aws:sns:us-east-1:" + accountA + ":t"
)

var fullAccess = []string{"AmazonSQSFullAccess", "AmazonSNSFullAccess"}

// worldSigningKey is shared so that each world need not generate an RSA key for its first topic.
var worldSigningKey = sync.OnceValues(func() (raftfsm.SigningKey, error) {
	return raftfsm.NewSigningKey(iam.Time(time.Now().UnixMilli()), []string{"sns.example"})
})

func newWorld(t testing.TB, options ...func(*cluster.Config, *httpapi.Config)) *world {
	t.Helper()
	nodeConfig := cluster.Config{
		InMemory: store.NewInMemory(), Memory: 1 << 40, RequestTimeout: time.Minute, Seed: raftfsm.DefaultSettings(),
		Ephemeral: true, // does not wait for an election timeout
	}
	nodeConfig.Seed.Account, nodeConfig.Seed.Access = accountA, raftfsm.PoliciesEnforce
	config := httpapi.Config{RootKey: sigv4.Credentials{ID: "AKIAROOT", Secret: "secret-of-the-root-key"}}
	for _, option := range options {
		option(&nodeConfig, &config)
	}
	node, err := cluster.Start(t.Context(), nodeConfig)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { node.Close() })
	e := serveBroker(t, nil, node, config)
	w := &world{t: t, node: node, server: e.server, url: "http://" + e.addr, client: &http.Client{Transport: &http.Transport{}}}
	t.Cleanup(w.client.CloseIdleConnections)
	key, err := worldSigningKey()
	if err != nil {
		t.Fatal(err)
	}
	w.do(raftfsm.AddSigningKey{Key: key, First: true})
	w.change(iam.CreateAccount{ID: accountB, Name: "b"})
	w.root, w.nobody = actor{w: w, key: config.RootKey}, actor{w: w}
	w.full, w.none, w.b = w.addUser(accountA, "full", fullAccess...), w.addUser(accountA, "none"), w.addUser(accountB, "b", fullAccess...)
	w.root.call(sqsQuery, "CreateQueue", "QueueName", "q").expect(t, 200)
	w.root.call(snsQuery, "CreateTopic", "Name", "t").expect(t, 200)
	return w
}

// do executes a command directly on the node, bypassing the API port.
func (w *world) do(c raftfsm.Command) {
	w.t.Helper()
	outcome, err := w.node.Do(w.t.Context(), c)
	if err := cmp.Or(err, outcome.Err); err != nil {
		w.t.Fatalf("%+v: %v", c, err)
	}
}

func (w *world) change(changes ...iam.Change) {
	w.t.Helper()
	w.do(iam.Update{Changes: changes})
}

// addUser creates a user with one access key, and attaches the named policies.
func (w *world) addUser(account, name string, policies ...string) actor {
	w.t.Helper()
	key := sigv4.Credentials{ID: "AKIA" + account + strings.ToUpper(name), Secret: "secret-of-the-user-" + name}
	w.change(iam.CreateUser{Account: account, User: name}, iam.AddKey{Account: account, User: name, ID: key.ID, Secret: iam.Secret{Data: key.Secret}})
	for _, policy := range policies {
		w.change(iam.AttachPolicy{Account: account, User: name, Policy: policy})
	}
	return actor{w: w, key: key}
}

// api identifies a service and a protocol. The version is empty for the JSON protocol.
type api struct{ name, service, version string }

var (
	sqsJSON  = api{"SQS in JSON", "sqs", ""}
	sqsQuery = api{"SQS in Query", "sqs", "2012-11-05"}
	snsQuery = api{"SNS", "sns", "2010-03-31"}
	stsQuery = api{"STS", "sts", "2011-06-15"}
)

// actor is a test client that signs requests with the AWS SDK, or sends them unsigned if it has no key. To vary its
// configuration, modify a copy.
type actor struct {
	w                    *world
	key                  sigv4.Credentials
	token                string              // session token
	url, region, service string              // overrides; empty means the correct value
	skew                 time.Duration       // offset of the client's clock
	proxy                func(*http.Request) // modifies a request after it is signed
}

// call invokes action with parameters given as alternating names and values.
func (a actor) call(to api, action string, pairs ...string) response {
	a.w.t.Helper()
	form, object := url.Values{}, map[string]string{}
	for i := 0; i < len(pairs); i += 2 {
		form.Set(pairs[i], pairs[i+1])
		object[pairs[i]] = pairs[i+1]
	}
	if to != sqsJSON {
		return a.post(to, action, form.Encode())
	}
	body, _ := json.Marshal(object)
	return a.post(to, action, string(body))
}

// post invokes action with an already encoded body.
func (a actor) post(to api, action, body string) response {
	a.w.t.Helper()
	return a.w.send(a.request(to, action, body))
}

func (a actor) request(to api, action, body string) *http.Request {
	a.w.t.Helper()
	header := http.Header{"Content-Type": {"application/x-amz-json-1.0"}, "X-Amz-Target": {"AmazonSQS." + action}, "X-Amzn-Query-Mode": {"true"}}
	if to != sqsJSON {
		header = http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}
		body = "Action=" + action + "&Version=" + to.version + "&" + body
	}
	r, _ := http.NewRequest("POST", cmp.Or(a.url, a.w.url), strings.NewReader(body))
	r.Header = header
	if a.key.ID != "" {
		err := v4.NewSigner().SignHTTP(r.Context(), a.credentials(), r, payloadHash(body),
			cmp.Or(a.service, to.service), cmp.Or(a.region, a.w.node.Settings().Region), a.now())
		if err != nil {
			a.w.t.Fatal(err)
		}
	}
	if a.proxy != nil {
		a.proxy(r)
	}
	return r
}

func (a actor) credentials() aws.Credentials {
	return aws.Credentials{AccessKeyID: a.key.ID, SecretAccessKey: a.key.Secret, SessionToken: a.token}
}

func (a actor) now() time.Time { return time.UnixMilli(int64(a.w.node.Now())).Add(a.skew) }

func payloadHash(body string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(body))) }

// send sends r to the node, regardless of the host in its URL.
func (w *world) send(r *http.Request) response {
	w.t.Helper()
	r.URL.Scheme, r.URL.Host, _ = strings.Cut(w.url, "://")
	received, err := w.client.Do(r)
	if err != nil {
		w.t.Fatal(err)
	}
	defer received.Body.Close()
	body, err := io.ReadAll(received.Body)
	if err != nil {
		w.t.Fatal(err)
	}
	got := response{received.StatusCode, map[string]string{}, string(body)}
	for name := range received.Header {
		got.header[strings.ToLower(name)] = received.Header.Get(name)
	}
	return got
}

// expect checks that the response has the given status and that its body contains all the texts.
func (r response) expect(t testing.TB, status int, texts ...string) response {
	t.Helper()
	ok := r.status == status
	for _, text := range texts {
		ok = ok && (strings.Contains(r.body, text) || strings.Contains(html.UnescapeString(r.body), text))
	}
	if !ok {
		t.Errorf("got %d %s, want %d with %q", r.status, r.body, status, texts)
	}
	return r
}
