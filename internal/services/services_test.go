package services_test

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/backup"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/httpapi"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/iam"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

const account = "111111111111"

var (
	rootKey = sigv4.Credentials{ID: "AKIAROOT", Secret: "secret-of-the-root-key"}
	userKey = sigv4.Credentials{ID: "AKIAUSER", Secret: "secret-of-the-user-key"}
)

// member is a node with its API and admin ports, on a real disk and real sockets.
type member struct {
	server *httpapi.Server
	t      *testing.T
	dir    string
	node   *cluster.Node
	api    string // base URL of the API port
	admin  *admin.Port
	audit  *audit.Log
	trail  bytes.Buffer // audit log output; complete only after audit is closed
}

func listen(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	testenv.Must(t, err)
	return l
}

func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

func startMember(t *testing.T, list services.List, c cluster.Config) *member {
	t.Helper()
	versionLimit, minute := c.Seed.VersionLimit, c.Seed.Minute
	c.Memory, c.DiskReserve, c.RequestTimeout, c.Seed = cmp.Or(c.Memory, 1<<40), 1, time.Minute, raftfsm.DefaultSettings()
	c.Seed.Account, c.Seed.Access, c.Seed.VersionLimit = account, raftfsm.PoliciesEnforce, versionLimit
	if minute != 0 {
		c.Seed.TestMode, c.Seed.Minute = true, minute
	}
	node, err := list.StartNode(t.Context(), c)
	testenv.Must(t, err)
	t.Cleanup(func() { node.Close() })

	m, port := &member{t: t, dir: c.DataDir, node: node}, listen(t)
	m.api, m.audit = "http://"+port.Addr().String(), audit.New(&m.trail, audit.Config{})
	api, err := list.NewAPI(node, httpapi.Config{RootKey: rootKey, Audit: m.audit})
	testenv.Must(t, err)
	m.server = api
	t.Cleanup(api.Abort)
	go api.Serve(port)
	m.admin = list.NewAdmin(node, admin.Config{
		Node: node, API: api, Metrics: admin.NewMetrics(), Logger: slog.New(slog.DiscardHandler), Access: admin.Access{TrustLoopback: true},
	})
	return m
}

func startCluster(t *testing.T, list services.List, options ...func(*cluster.Config)) (members []*member) {
	t.Helper()
	var ports []net.Listener
	var targets []peer.Target
	for i := range 3 {
		ports = append(ports, listen(t))
		targets = append(targets, peer.Target{Name: fmt.Sprint("n", i+1), Address: ports[i].Addr().String()})
	}
	for i, target := range targets {
		c := cluster.Config{DataDir: t.TempDir(), NodeName: target.Name, Members: targets, PeerListener: ports[i]}
		for _, option := range options {
			option(&c)
		}
		members = append(members, startMember(t, list, c))
	}
	for _, m := range members {
		await(t, "the current state version", func() bool {
			s := m.node.Settings()
			return s.ClusterID != "" && s.Version == cmp.Or(s.VersionLimit, raftfsm.StateVersion)
		})
	}
	return members
}

// expect calls an action on a counter, and looks for want in the status and body of the response.
func (m *member) expect(key sigv4.Credentials, action, name, want string) {
	m.t.Helper()
	body := `{"Name":"` + name + `"}`
	r, err := http.NewRequestWithContext(m.t.Context(), http.MethodPost, m.api, strings.NewReader(body))
	testenv.Must(m.t, err)
	r.Header.Set("X-Amz-Target", "Counters."+action)
	credentials, hash := aws.Credentials{AccessKeyID: key.ID, SecretAccessKey: key.Secret}, fmt.Sprintf("%x", sha256.Sum256([]byte(body)))
	testenv.Must(m.t, v4.NewSigner().SignHTTP(m.t.Context(), credentials, r, hash, counterService, "us-east-1", time.Now()))
	response, err := http.DefaultClient.Do(r)
	testenv.Must(m.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	testenv.Must(m.t, err)
	if got := fmt.Sprintf("%d %s", response.StatusCode, text); !regexp.MustCompile(want).MatchString(got) {
		m.t.Errorf("%s %s: got %s, want a match of %s", action, name, got, want)
	}
}

func TestAddedServiceIsReplicated(t *testing.T) {
	list := append(services.All(), counters())
	members := startCluster(t, list)
	for i, m := range members { // two of the three members forward to the leader
		m.expect(rootKey, "GetCounter", "none", `^404 .*NotFound`)
		m.expect(rootKey, "Increment", "a", fmt.Sprintf(`^200 {"Value":"%d"}`, i+1))
	}
	for _, m := range members {
		m.expect(rootKey, "GetCounter", "a", `^200 {"Value":"3"}`)
		await(t, "the worker's command on every member", func() bool {
			request, response := httptest.NewRequest(http.MethodGet, "http://localhost/counters", nil), httptest.NewRecorder()
			request.RemoteAddr = "127.0.0.1:1"
			m.admin.ServeHTTP(response, request)
			return strings.Contains(response.Body.String(), `"Value":3,"Checked":true`)
		})
	}

	// A backup is a snapshot. The restored node has no log to replay.
	stream, err := members[0].node.Backup(t.Context())
	testenv.Must(t, err)
	defer stream.Close()
	reader, err := backup.NewReader(stream)
	testenv.Must(t, err)
	reader.Services = list.Registry()
	restored := t.TempDir()
	_, err = backup.Restore(t.Context(), reader, restored, "n1")
	testenv.Must(t, err)
	startMember(t, list, cluster.Config{DataDir: restored}).expect(rootKey, "Increment", "a", `^200 {"Value":"4"}`)

	testenv.Must(t, members[0].node.Close())
	members[1].expect(rootKey, "Increment", "a", `^200 {"Value":"4"}`)
	testenv.Must(t, store.Directory{Path: members[0].dir, Services: list.Registry()}.ReadState(t.Context(), func(v raftfsm.View, loss error) error {
		if got := listCounters(v); len(got) != 1 || got[0].Value != 3 {
			t.Errorf("offline: got %+v, want one counter of 3", got)
		}
		return loss
	}))
	if err := (store.Directory{Path: members[0].dir}).ReadState(t.Context(), func(raftfsm.View, error) error { return nil }); err == nil {
		t.Error("the data directory was read without the service")
	}
}

func TestAddedServiceIsAuthorizedAndAudited(t *testing.T) {
	m := startMember(t, append(services.All(), counters()), cluster.Config{DataDir: t.TempDir()})
	outcome, err := m.node.Do(t.Context(), iam.Update{Changes: []iam.Change{
		iam.CreateUser{Account: account, User: "u"},
		iam.AddKey{Account: account, User: "u", ID: userKey.ID, Secret: iam.Secret{Data: userKey.Secret}},
		iam.PutUserPolicy{Account: account, User: "u", Policy: "p", Document: `{"Statement":[
			{"Effect":"Allow","Action":"counters:Increment","Resource":"arn:aws:counters:*:*:mine"},
			{"Effect":"Allow","Action":"counters:IncrementWithWrongRule","Resource":"*"}]}`},
	}})
	testenv.Must(t, cmp.Or(err, outcome.Err))

	m.expect(userKey, "Increment", "mine", `^200 {"Value":"1"}`)
	m.expect(userKey, "Increment", "other", `^403 .*counters:Increment on resource: arn:aws:counters:us-east-1:`+account+`:other`)
	m.expect(userKey, "GetCounter", "mine", `^403 .*counters:GetCounter`)
	m.expect(userKey, "IncrementWithWrongRule", "other", `^500 `)
	m.expect(sigv4.Credentials{ID: userKey.ID, Secret: "wrong"}, "Increment", "mine", `^403 .*InvalidSignature`)
	m.expect(rootKey, "GetCounter", "mine", `^200 {"Value":"1"}`)
	m.expect(rootKey, "GetCounter", "other", `^404 `)
	m.expect(rootKey, "Increment", `a","Name":5,"Other":"`, `^400 .*Serialization`)

	testenv.Must(t, m.audit.Close(t.Context()))
	for _, want := range []string{`"name":"mine"`, `"errorCode":"AccessDenied.*"name":"other"`} {
		if !regexp.MustCompile(`"eventSource":"counters.amazonaws.com","eventName":"Increment".*"userName":"u".*` + want).Match(m.trail.Bytes()) {
			t.Errorf("got no event with %s in the audit log:\n%s", want, &m.trail)
		}
	}
}
