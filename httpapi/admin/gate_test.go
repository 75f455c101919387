package admin_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/keyring"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// fakeIdentities holds the IAM state of a node that may lag behind its leader or have no leader.
type fakeIdentities struct{ applied, committed *iam.State }

func (f *fakeIdentities) Identities() *iam.State    { return f.applied }
func (*fakeIdentities) Keyring() *keyring.Ring      { return nil }
func (*fakeIdentities) NoteKeyUse(*iam.Key, string) {}

func (f *fakeIdentities) CurrentIdentities(ctx context.Context) (*iam.State, error) {
	if f.committed == nil {
		if _, bounded := ctx.Deadline(); !bounded {
			panic("this wait for a leader would outlast the client")
		}
		return nil, cluster.ErrNoLeader
	}
	f.applied = f.committed
	return f.applied, nil
}

func (*fakeIdentities) Resource(key raftfsm.ResourceKey) *raftfsm.Resource {
	r := &raftfsm.Resource{}
	r.Parsed().ARN, r.Parsed().Account = "arn:aws:sqs:us-east-1:"+key.Account+":"+key.Name, key.Account
	return r
}

const own, other = "000000000000", "222222222222"

// port is an admin port that enforces access control. Each access key ID equals its user's name, and each token is
// "hft_" followed by its scope.
type port struct {
	*fakeNode
	t          *testing.T
	access     admin.Access
	audit      *audit.Log
	listedJobs []sns.ListedJob
	services   []adminapi.Service
}

func newPort(t *testing.T) *port {
	p := &port{fakeNode: newTopicNode(), t: t}
	p.settings.Access, p.committed = raftfsm.PoliciesEnforce, iam.New()
	p.commit(iam.CreateAccount{ID: other})
	for _, u := range [][3]string{
		{own, "program", `"sqs:*","sns:*","iam:*"`},
		{own, "reader", `"holdfast:Read"`},
		{own, "steward", `"holdfast:*"`},
		{own, "boss", `"*"`},
		{other, "stranger", `"*"`},
	} {
		p.commit(iam.CreateUser{Account: u[0], User: u[1]},
			iam.AddKey{Account: u[0], User: u[1], ID: u[1], Secret: iam.Secret{Data: "secret of " + u[1]}},
			iam.PutUserPolicy{Account: u[0], User: u[1], Policy: "p", Document: `{"Statement":{"Effect":"Allow","Resource":"*","Action":[` + u[2] + `]}}`})
	}
	for _, scope := range []string{"metrics", "read", "admin"} {
		p.commit(iam.AddToken{ID: scope, Hash: sha256.Sum256([]byte("hft_" + scope)), Scope: iam.Scope(scope), Expires: p.Now() + 1})
	}
	p.applied = p.committed
	return p
}

// commit commits IAM changes as if through another node, so this node has not yet applied them.
func (p *port) commit(changes ...iam.Change) {
	p.t.Helper()
	var refusal *iam.Error
	if p.committed, _, refusal = p.committed.Apply(iam.Moment{DefaultAccount: own}, iam.Update{Changes: changes}); refusal != nil {
		p.t.Fatal(refusal)
	}
}

func (p *port) Do(context.Context, raftfsm.Command, ...[]byte) (raftfsm.Outcome, error) {
	return raftfsm.Outcome{}, nil
}

func (p *port) Deliveries(sns.SubscriptionKey) (sns.Deliveries, bool) {
	return sns.Deliveries{Token: "confirms"}, true
}

// Jobs returns one pending delivery per page.
func (p *port) Jobs(q sns.JobQuery) sns.JobPage {
	for _, j := range p.listedJobs {
		if j.Subscription.Compare(q.After.Subscription) > 0 {
			return sns.JobPage{Jobs: []sns.ListedJob{j}, More: true, Next: sns.JobPlace{Subscription: j.Subscription}}
		}
	}
	return sns.JobPage{}
}

func (p *port) config() admin.Config {
	return admin.Config{
		Node: p, Metrics: admin.NewMetrics(), Logger: slog.New(slog.DiscardHandler), Access: p.access, Audit: p.audit,
		APIURL:  func(host string) string { return "http://" + host + ":4566" },
		RootKey: sigv4.Credentials{ID: "root", Secret: "secret of root"}, Services: p.services,
	}
}

// request builds a request from a line of the form "METHOD /path [body]" and headers such as "Host: x".
func (p *port) request(who, line string, headers ...string) *http.Request {
	method, rest, _ := strings.Cut(line, " ")
	path, body, _ := strings.Cut(rest, " ")
	r := httptest.NewRequest(method, "http://127.0.0.1:4567"+path, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	for _, header := range headers {
		if name, value, _ := strings.Cut(header, ": "); name == "Host" {
			r.Host = value
		} else {
			r.Header.Set(name, value)
		}
	}
	if strings.HasPrefix(who, "hft_") {
		r.Header.Set("Authorization", "Bearer "+who)
	} else if who != "nobody" {
		sigv4.Sign(r, []byte(body), sigv4.Credentials{ID: who, Secret: "secret of " + who}, "eu-west-1", admin.Service, time.UnixMilli(int64(p.Now())))
	}
	return r
}

func (p *port) want(status int, who, line string, headers ...string) string {
	p.t.Helper()
	return p.send(status, p.request(who, line, headers...))
}

func (p *port) send(status int, r *http.Request) string {
	p.t.Helper()
	response := httptest.NewRecorder()
	admin.New(p.config()).ServeHTTP(response, r)
	if response.Code != status {
		p.t.Errorf("%s %s %v: got %d, want %d: %.200s", r.Method, r.URL, r.Header, response.Code, status, response.Body)
	}
	if date, _ := http.ParseTime(response.Header().Get("Date")); status == http.StatusUnauthorized && date.UnixMilli() != int64(p.Now()) {
		p.t.Errorf("got Date %v, want cluster time", date)
	}
	return response.Body.String()
}

// TestWhoMayWhat calls every route as every kind of caller.
func TestWhoMayWhat(t *testing.T) {
	p := newPort(t)
	gates, patterns := admin.Gates(p.config())
	fill := strings.NewReplacer("{account}", own, "{arn}", "arn:aws:sns:us-east-1:"+own+":t:5fea7756-0ea4-451a-a703-a558b933e274", "{", "", "}", "")
	datadriven.RunTest(t, "testdata/rules", func(*testing.T, *datadriven.TestData) string {
		var table strings.Builder
		for _, pattern := range patterns {
			fmt.Fprintf(&table, "%-58s", pattern)
			for who := range strings.FieldsSeq("root hft_admin hft_read hft_metrics boss steward reader program stranger unknown hft_unknown nobody") {
				response := httptest.NewRecorder()
				if gates.ServeHTTP(response, p.request(who, fill.Replace(pattern))); response.Code == http.StatusNoContent {
					table.WriteString(" " + who)
				}
			}
			table.WriteString("\n")
		}
		return table.String()
	})
}

func TestCase62PagesAndProxies(t *testing.T) {
	p := newPort(t)
	p.access, p.settings.PublicURL = admin.Access{TrustLoopback: true, Hosts: []string{"N1.example:4567"}}, "https://mq.example/sqs"
	for _, mode := range []raftfsm.PolicyMode{raftfsm.PoliciesOpen, raftfsm.PoliciesEnforce} {
		p.settings.Access = mode
		for header, status := range map[string]int{
			"Host: evil.example": 421, "Host: localhost.evil.example": 421, "Host: LOCALHOST.:1": 200, "Host: [::1]:4567": 200,
			"Host: n1.example": 401, "Host: mq.example:4567": 401, "Host: 10.0.0.1": 401,
			"X-Forwarded-For: 10.0.0.1": 401, "Forwarded: for=10.0.0.1": 401, "X-Real-IP: 10.0.0.1": 401,
			"Origin: null": 403, "Origin: http://127.0.0.1:8080": 403, "Sec-Fetch-Site: same-site": 403, "Origin: http://127.0.0.1:4567": 200,
			"Authorization: Basic eDp5": 200,
		} {
			if status == 401 && mode == raftfsm.PoliciesOpen {
				status = 200 // keeps proxies that were set up for earlier releases working
			}
			p.want(status, "nobody", "POST /signing-keys", header)
		}
		p.want(421, "root", "GET /status", "Host: evil.example")
		p.want(200, "hft_read", "GET /status", "Host: n1.example", "X-Forwarded-For: 10.0.0.1")
	}
}

func TestInsecurePortIsOpenUntilTheSwitch(t *testing.T) {
	p := newPort(t)
	p.settings.Access = raftfsm.PoliciesOpen
	p.want(401, "nobody", "GET /metrics")
	p.access.Insecure = true
	p.want(200, "unknown", "GET /settings", "Host: n1.example", "X-Forwarded-For: 10.0.0.1")
	p.want(403, "nobody", "POST /signing-keys", "Origin: null")
	p.settings.Access = raftfsm.PoliciesEnforce
	p.want(401, "nobody", "GET /metrics")
}

func TestInsecurePortOfANodeThatIsBehind(t *testing.T) {
	p := newPort(t)
	p.settings.Access, p.access.Insecure, p.obstacles = raftfsm.PoliciesOpen, true, []string{"catching up"}
	p.want(401, "nobody", "POST /signing-keys")
	p.want(401, "nobody", "GET /queues?stale=true")
	p.want(200, "root", "GET /queues?stale=true")
	p.want(200, "nobody", "GET /metrics")
}

// laggingPort is an unready cluster member that has no root key.
type laggingPort struct {
	*port
	peersEnforce, hasCaughtUp bool
	clusterAccess             raftfsm.PolicyMode // empty if there is no leader
}

func (p laggingPort) PeersEnforce() bool { return p.peersEnforce }
func (p laggingPort) HasCaughtUp() bool  { return p.hasCaughtUp }

func (p laggingPort) CurrentIdentities(context.Context) (*iam.State, error) {
	if p.clusterAccess == "" {
		return nil, cluster.ErrNoLeader
	}
	p.settings.Access = p.clusterAccess
	return p.applied, nil
}

func TestMemberWithoutARootKeyDoesNotTrustAStaleOpenSetting(t *testing.T) {
	for name, tt := range map[string]struct {
		member         laggingPort
		change, status int
	}{
		"a peer enforces":              {laggingPort{peersEnforce: true, hasCaughtUp: true}, 401, 401},
		"the leader enforces":          {laggingPort{clusterAccess: raftfsm.PoliciesEnforce}, 401, 401},
		"the leader is open":           {laggingPort{clusterAccess: raftfsm.PoliciesOpen}, 200, 200},
		"no leader since the start":    {laggingPort{}, 503, 200},
		"an open cluster loses quorum": {laggingPort{hasCaughtUp: true}, 200, 200},
	} {
		for _, access := range []admin.Access{{Insecure: true}, {TrustLoopback: true}} {
			p := newPort(t)
			p.settings.Access, p.access, p.obstacles = raftfsm.PoliciesOpen, access, []string{"catching up"}
			config := p.config()
			tt.member.port = p
			config.Node, config.RootKey = tt.member, sigv4.Credentials{}
			handler := admin.New(config)
			expect := func(want int, line string, headers ...string) {
				t.Helper()
				response := httptest.NewRecorder()
				if handler.ServeHTTP(response, p.request("nobody", line, headers...)); response.Code != want {
					t.Errorf("%s, %+v: %s %v: got %d, want %d", name, access, line, headers, response.Code, want)
				}
			}
			if access.TrustLoopback {
				expect(200, "POST /signing-keys")
			}
			expect(tt.change, "POST /signing-keys", "X-Forwarded-For: 10.0.0.1")
			expect(tt.status, "GET /status", "X-Forwarded-For: 10.0.0.1")
		}
	}
}

// After a partition heals, a member counts as ready for some seconds while it catches up.
func TestReadyMemberIsClosedWhenAPeerHasSeenTheSwitch(t *testing.T) {
	p := newPort(t)
	p.settings.Access, p.access = raftfsm.PoliciesOpen, admin.Access{Insecure: true}
	config := p.config()
	config.Node = laggingPort{port: p, peersEnforce: true, hasCaughtUp: true}
	response := httptest.NewRecorder()
	if admin.New(config).ServeHTTP(response, p.request("nobody", "POST /signing-keys")); response.Code != 401 {
		t.Errorf("got %d, want 401", response.Code)
	}
}

func TestSignatureCoversTheRequest(t *testing.T) {
	p := newPort(t)
	const add = "POST /accounts/" + own + "/users "
	for _, who := range []string{"root", "boss"} {
		p.want(200, who, add+`{"name":"ann"}`)
		r := p.request(who, add+`{"name":"ann"}`)
		r.Body = p.request(who, add+`{"name":"eve"}`).Body
		p.send(401, r)
	}
}

func TestRevokedElsewhereEndsAtOnce(t *testing.T) {
	p := newPort(t)
	p.commit(iam.DeleteToken{ID: "metrics"})
	p.want(401, "hft_metrics", "GET /metrics")
	p.commit(iam.SetKeyActive{Account: own, User: "boss", ID: "boss"})
	p.want(401, "boss", "GET /queues")
	p.commit(iam.AddToken{ID: "old", Hash: sha256.Sum256([]byte("hft_old")), Scope: iam.ScopeAdmin, Expires: p.Now()})
	p.want(401, "hft_old", "GET /metrics")
}

func TestWithoutALeader(t *testing.T) {
	p := newPort(t)
	p.committed, p.obstacles = nil, []string{"no leader"}
	p.want(200, "hft_metrics", "GET /metrics")
	p.want(200, "hft_read", "GET /status")
	p.want(200, "root", "GET /queues?stale=true")
	p.want(503, "hft_unknown", "GET /status")
	p.want(503, "hft_admin", "GET /queues?stale=true")
	p.want(503, "boss", "GET /queues?stale=true")
}

func TestUserSeesItsOwnAccountOnly(t *testing.T) {
	p := newPort(t)
	p.topics = nil
	for _, account := range []string{own, other} {
		key := sqs.QueueKey{Account: account, Name: "q"}
		p.queues = append(p.queues, sqs.QueueCensus{Queue: key})
		p.topics = append(p.topics, sns.TopicCensus{Topic: sns.TopicKey(key)})
		p.listedJobs = append(p.listedJobs, sns.ListedJob{Subscription: sns.SubscriptionKey{Topic: sns.TopicKey(key)}})
		p.trace.Steps = append(p.trace.Steps, raftfsm.Step{Queue: key, To: sqs.QueueKey{Account: other, Name: "q"}})
		p.trace.Steps = append(p.trace.Steps, raftfsm.Step{Topic: sns.TopicKey(key)})
		p.trace.Copies = append(p.trace.Copies, raftfsm.TracedCopy{Queue: key})
		p.trace.Found, p.trace.Queue = true, key
	}
	for who, accounts := range map[string][2]string{"reader": {own, other}, "stranger": {other, own}} {
		for _, path := range []string{"/queues", "/topics", "/jobs", "/accounts", "/caller", "/messages/5fea7756-0ea4-451a-a703-a558b933e274/trace"} {
			got := strings.ReplaceAll(p.want(200, who, "GET "+path), "-"+own, "") // ignore UUIDs whose last group looks like the account ID
			if !strings.Contains(got, accounts[0]) || strings.Contains(got, accounts[1]) {
				t.Errorf("%s for %s: got %s, want %s only", path, who, got, accounts[0])
			}
		}
		p.want(403, who, "GET /queues?account="+accounts[1])
		p.want(403, who, "GET /jobs?arn=arn:aws:sns:us-east-1:"+accounts[1]+":q")
	}
	p.listedJobs = p.listedJobs[1:]
	if got := p.want(200, "reader", "GET /jobs"); strings.Contains(got, other) {
		t.Errorf("got %s, want neither job nor cursor of the next account", got)
	}
	p.want(403, "boss", "POST /accounts/"+own+`/check {"user":"boss","action":"sqs:SendMessage","resource":"arn:aws:sqs:us-east-1:`+other+`:q"}`)
	p.want(403, "boss", "POST /accounts/"+own+`/users/boss/keys {"id":"stranger"}`)
}

func TestOnlyTheOperatorSeesConfirmationTokens(t *testing.T) {
	p := newPort(t)
	for who, want := range map[string]bool{"root": true, "boss": false, "hft_read": false} {
		if got := p.want(200, who, "GET /topics/"+own+"/orders/subscriptions"); strings.Contains(got, `"confirms"`) != want {
			t.Errorf("%s: got %s", who, got)
		}
	}
}

func TestRedriveIsNoWayAroundPolicies(t *testing.T) {
	p := newPort(t)
	const redrive = "POST /queues/" + own + "/q/redrive "
	to := func(account string) string { return redrive + `{"to":"arn:aws:sqs:us-east-1:` + account + `:r"}` }
	p.want(200, "steward", redrive+"{}")
	p.want(403, "steward", to(own))
	p.want(200, "boss", to(own))
	p.want(403, "boss", to(other))
	p.want(200, "root", to(other))
}

func TestOnlyTheOperatorRedrivesFromAFormerSubscription(t *testing.T) {
	p := newPort(t)
	arn := "arn:aws:sns:" + p.settings.Region + ":" + own + ":orders:5fea7756-0ea4-451a-a703-a558b933e27"
	redrive, former := "POST /subscriptions/"+arn+"1/redrive ", `{"former":"`+arn+`2"}`
	p.want(200, "steward", redrive+"{}")
	p.want(403, "steward", redrive+former)
	p.want(200, "root", redrive+former)
}

func TestStreamPassesALocalProxyWhileAccessIsOpen(t *testing.T) {
	p := newPort(t)
	p.settings.Access, p.access.TrustLoopback = raftfsm.PoliciesOpen, true
	if p.want(200, "nobody", "GET /debug/pprof/cmdline", "X-Forwarded-For: 10.0.0.1") == "" {
		t.Error("got an empty answer")
	}
}

func TestConditionsBelieveTrustedProxiesOnly(t *testing.T) {
	p := newPort(t)
	p.commit(iam.PutUserPolicy{Account: own, User: "boss", Policy: "p", Document: `{"Statement":{"Effect":"Allow","Resource":"*","Action":"*",
"Condition":{"IpAddress":{"aws:SourceIp":"10.0.0.0/8"},"Bool":{"aws:SecureTransport":"true"}}}}`})
	const https = "X-Forwarded-Proto: https"
	p.want(403, "boss", "GET /queues", https, "X-Forwarded-For: 10.1.1.1")
	p.access.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}
	p.want(200, "boss", "GET /queues", https, "X-Forwarded-For: 10.1.1.1, 192.0.2.7")
	p.want(403, "boss", "GET /queues", https, "X-Forwarded-For: 10.1.1.1, 198.51.100.1")
	p.want(403, "boss", "GET /queues", "X-Forwarded-For: 10.1.1.1")
	p.want(200, "boss", "GET /queues", https+", http", "X-Forwarded-For: 10.1.1.1, 192.0.2.7")
	p.want(403, "boss", "GET /queues", https, "X-Forwarded-For: unknown 10.1.1.1")
}

func TestConditionKeyWithoutAValueIsAbsent(t *testing.T) {
	p := newPort(t)
	p.commit(iam.PutUserPolicy{Account: own, User: "boss", Policy: "known", Document: `{"Statement":{"Effect":"Deny","Resource":"*","Action":"*",
"Condition":{"Null":{"aws:SourceIp":"true"}}}}`})
	p.access.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}
	p.want(200, "boss", "GET /queues", "X-Forwarded-For: 10.1.1.1")
	p.want(403, "boss", "GET /queues", "X-Forwarded-For: unknown")
}

func TestIdentitiesRequestRefused(t *testing.T) {
	p := newPort(t)
	p.want(400, "root", `PUT /identities?prune=true&dryrun=true {"accounts":[]}`)
	p.want(400, "root", `PUT /identities?prune=true {}`)
	p.want(400, "root", `PUT /identities {"accounts":[{"id":"`+own+`","users":[{"name":"boss","keys":[{"id":"boss","secret_env":"HOME"}]}]}]}`)
	p.want(400, "root", `PUT /identities {"accounts":[],"accounts":[]}`)
	p.want(413, "root", "PUT /identities "+strings.Repeat(" ", 1<<20+1))
}

func TestAuditEvents(t *testing.T) {
	p := newPort(t)
	var log bytes.Buffer
	p.audit = audit.New(&log, audit.Config{})
	p.want(200, "hft_metrics", "GET /metrics")
	p.want(200, "boss", "POST /accounts/"+own+`/users/reader/keys {"secret":"secret of a program"}`)
	p.want(403, "hft_read", "GET /export")
	p.want(404, "root", "GET /queues/"+own+"/gone/messages")
	p.want(401, "hft_unknown", "GET /status")
	if err := p.audit.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	want := []string{`"CreateAccessKey" :user/boss" "reader" "192.0.2.1"`, `"Export" "read" "AccessDenied"`, `"PeekMessages" "Root" "gone" "NotFound"`, `"Unknown" "Unauthorized"`}
	lines := strings.Split(strings.TrimSpace(log.String()), "\n")
	if len(lines) != len(want) || strings.Contains(log.String(), "hft_") || strings.Contains(log.String(), "secret of") {
		t.Fatalf("got %s, want %d events without secrets", &log, len(want))
	}
	for i, line := range lines {
		for part := range strings.FieldsSeq(want[i]) {
			if !strings.Contains(line, part) {
				t.Errorf("got %s, want %s in it", line, part)
			}
		}
	}
}
