package services_test

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/keyring"
	"holdfast.internal/cluster/store"
	"holdfast.internal/httpapi"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/rolesession"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
	"holdfast.internal/sqs"
)

const (
	sessionRole  = "arn:aws:iam::" + account + ":role/app"
	assumeAction = "Action=AssumeRole&Version=2011-06-15&RoleSessionName=ci&RoleArn=" + sessionRole
	listAction   = "Action=ListQueues&Version=2012-11-05"
)

var rootCredentials = rolesession.Credentials{KeyID: rootKey.ID, Secret: rootKey.Secret}

// createSessionRole returns the update that creates the role "app", which trusts its account.
func createSessionRole(statements ...string) iam.Update {
	trust := `{"Statement":{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"AWS":"` + account + `"}}}`
	return iam.Update{Changes: []iam.Change{
		iam.CreateRole{Account: account, Role: "app", Trust: trust},
		iam.PutRolePolicy{Account: account, Role: "app", Policy: "p", Document: `{"Statement":[` + strings.Join(statements, ",") + `]}`},
	}}
}

var revokeSessions = iam.Update{Changes: []iam.Change{iam.RevokeSessions{Account: account, Role: "app"}}}

func signedAs(c rolesession.Credentials, service, method, url, body string, headers ...string) *http.Request {
	r, _ := http.NewRequest(method, url, strings.NewReader(body))
	for pair := range slices.Chunk(append(headers, rolesession.Header, c.Token), 2) {
		r.Header.Set(pair[0], pair[1])
	}
	sigv4.Sign(r, []byte(body), sigv4.Credentials{ID: c.KeyID, Secret: c.Secret}, "us-east-1", service, time.Now())
	return r
}

// queryAs sends a Query request, matches "STATUS BODY" against want, and returns the body.
func (m *member) queryAs(c rolesession.Credentials, service, form, want string) []byte {
	m.t.Helper()
	response, err := http.DefaultClient.Do(signedAs(c, service, http.MethodPost, m.api, form, "Content-Type", "application/x-www-form-urlencoded"))
	testenv.Must(m.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	testenv.Must(m.t, err)
	if got := fmt.Sprintf("%d %s", response.StatusCode, body); !regexp.MustCompile("(?s)" + want).MatchString(got) {
		m.t.Errorf("%s: got %s, want a match of %s", form, got, want)
	}
	return body
}

func (m *member) assumeSessionRole() rolesession.Credentials {
	m.t.Helper()
	var issued struct {
		KeyID  string `xml:"AssumeRoleResult>Credentials>AccessKeyId"`
		Secret string `xml:"AssumeRoleResult>Credentials>SecretAccessKey"`
		Token  string `xml:"AssumeRoleResult>Credentials>SessionToken"`
	}
	testenv.Must(m.t, xml.Unmarshal(m.queryAs(rootCredentials, "sts", assumeAction, "^200 "), &issued))
	return rolesession.Credentials(issued)
}

// masterKeys returns a key ring, newest first. Each number stands for one key.
func masterKeys(t *testing.T, numbers ...byte) *keyring.Ring {
	var lines []string
	for _, n := range numbers {
		lines = append(lines, base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{n}, 32)))
	}
	ring, err := keyring.Parse(strings.Join(lines, "\n"))
	testenv.Must(t, err)
	return ring
}

func TestSessionSurvivesRestartsAndAMasterKeyRotation(t *testing.T) {
	t.Parallel()
	var configs []cluster.Config
	list := services.All()
	members := startCluster(t, list, func(c *cluster.Config) {
		if c.Keyring = masterKeys(t, 0); len(configs) == 0 {
			c.Keyring = masterKeys(t, 1, 0)
		}
		configs = append(configs, *c)
	})
	members[0].apply(createSessionRole(admintest.Statement("Allow", "sqs:*", "*")))
	members[0].queryAs(rootCredentials, "sts", assumeAction, "^503 .*finish the rotation")
	session := members[1].assumeSessionRole()
	members[0].queryAs(members[0].assumeSessionRole(), "sqs", listAction, "^200 ")
	restart := func(keys ...byte) {
		t.Helper()
		for _, m := range members {
			testenv.Must(t, m.node.Close())
		}
		for i, c := range configs {
			var err error
			c.PeerListener, err = net.Listen("tcp", c.Members[i].Address)
			testenv.Must(t, err)
			c.Keyring = masterKeys(t, keys...)
			members[i] = startMember(t, list, c)
		}
		for _, m := range members {
			m.queryAs(session, "sqs", listAction, "^200 ")
		}
	}
	restart(1, 0)
	if _, moved, err := members[2].node.Reseal(t.Context()); moved != 1 || err != nil {
		t.Fatalf("got %d secrets re-encrypted and error %v, want the session key", moved, err)
	}
	restart(1)

	members[0].queryAs(session, "sqs", "Action=CreateQueue&Version=2012-11-05&QueueName=q", "^200 ")
	var polls sync.WaitGroup
	for _, m := range members {
		polls.Go(func() {
			m.queryAs(session, "sqs", "Action=ReceiveMessage&Version=2012-11-05&QueueUrl=q&WaitTimeSeconds=20", "^403 .*InvalidClientTokenId")
		})
	}
	await(t, "three long polls", func() bool {
		return slices.ContainsFunc(members, func(m *member) bool { return m.node.Status().Groups[0].ParkedPolls == len(members) })
	})
	members[2].apply(revokeSessions)
	polls.Wait()
}

func TestSessionOnTheAdminPort(t *testing.T) {
	t.Parallel()
	list := services.All()
	m := startMember(t, list, cluster.Config{InMemory: store.NewInMemory(), Ephemeral: true})
	m.apply(createSessionRole(admintest.Statement("Allow", "holdfast:Read", "*"), admintest.Statement("Allow", "sqs:ListQueues", "*"),
		`{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"Null":{"aws:TokenIssueTime":"true"}}}`))
	m.apply(sqs.CreateQueue{Queue: sqs.QueueKey{Account: account, Name: "q"}})
	api, err := list.NewAPI(m.node, httpapi.Config{})
	testenv.Must(t, err)
	port := list.NewAdmin(m.node, admin.Config{
		Node: m.node, API: api, Metrics: admin.NewMetrics(), Logger: slog.New(slog.DiscardHandler), APIURL: func(string) string { return "" },
	})
	server := httptest.NewServer(port)
	defer server.Close()
	session := m.assumeSessionRole()
	send := func(line, body string, headers ...string) *http.Response {
		method, path, _ := strings.Cut(line, " ")
		response, err := http.DefaultClient.Do(signedAs(session, admin.Service, method, server.URL+path, body, append(headers, "Content-Type", "application/json")...))
		testenv.Must(t, err)
		return response
	}
	expect := func(response *http.Response, want string) string {
		t.Helper()
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		if got := fmt.Sprintf("%d %s", response.StatusCode, body); err != nil || !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s: got %s and error %v, want a match of %s", response.Request.URL, got, err, want)
		}
		return string(body)
	}
	expect(send("GET /caller", ""), `^200 .*assumed-role/app/ci","operator":false`)
	expect(send("GET /queues", ""), `^200 .*"q"`)
	expect(send("GET /queues/222222222222/q", ""), "^403 .*only its own account")
	expect(send("POST /settings/reseal", "{}"), "^403 .*requires the root key")
	expect(send("DELETE /queues/"+account+"/q/messages", ""), "^403 .*assumed-role/app/ci is not authorized")
	expect(send("POST /aws/"+account, "{}", "X-Amz-Target", "AmazonSQS.ListQueues"), "^200 ")
	expect(send("POST /aws/"+account, `{"QueueName":"new"}`, "X-Amz-Target", "AmazonSQS.CreateQueue"), "^403 .*assumed-role/app/ci")

	browser := httptest.NewRequest(http.MethodGet, "http://localhost/console/", nil)
	role := m.node.Identities().Role(account, "app")
	brief, _ := rolesession.Issue(rolesession.Token{Account: account, RoleID: role.ID, Name: "ci", Expires: m.node.Now().Add(3 * time.Second)},
		role.SessionKey.Secret.Data)
	for _, c := range []struct {
		session rolesession.Credentials
		end     func()
		want    string
	}{
		{brief, func() {}, "has expired"},
		{session, func() { m.apply(revokeSessions) }, "revoked"},
	} {
		session = c.session
		var code admin.SignInCode
		testenv.Must(t, json.Unmarshal([]byte(expect(send("POST /sign-in-codes", "{}"), "^200 ")), &code))
		ticket, err := port.Redeem(browser, code.Code)
		testenv.Must(t, err)
		if console, err := port.Enter(browser, ticket); err != nil || console.Name != "app/ci" || console.Caller.Operator {
			t.Errorf("got %+v and error %v", console, err)
		}
		tail := send("GET /queues/"+account+"/q/tail", "")
		c.end()
		expect(tail, "^200 $")
		if _, err := port.Enter(browser, ticket); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

func TestMappingOfASessionIsAuthorizedAsItsRole(t *testing.T) {
	p := mappingPaths()[0]
	runDenyNode(t, p.name, raftfsm.StateVersion, func(n *denyNode) {
		change := func(u iam.Update) {
			outcome, err := n.Broker.Node.Do(n.T.Context(), u)
			n.Must(nil, cmp.Or(err, outcome.Err))
		}
		change(createSessionRole(admintest.Statement("Allow", "*", "*")))
		id := n.Broker.Node.Identities().Role(account, "app").ID
		change(iam.Update{Changes: []iam.Change{iam.AddSessionKey{Account: account, Role: "app", RoleID: id, Secret: iam.Secret{Data: "key"}}}})
		c, _ := rolesession.Issue(rolesession.Token{Account: account, RoleID: id, Name: "ci", Expires: n.Broker.Node.Now().Add(time.Hour)}, "key")
		session := *n
		session.as.KeyID, session.as.SessionToken = c.KeyID, c.Token
		n.Must(nil, session.createMapping(guardedFunction))
		change(revokeSessions)
		n.expectDelivery(p, true)
		n.setPolicy(guardedQueue, `"Principal":{"AWS":"`+sessionRole+`"},"Action":"sqs:ReceiveMessage"`)
		n.expectDelivery(p, false)
	})
}

func TestRevokingSessionsRecoversFromALostMasterKey(t *testing.T) {
	t.Parallel()
	list, dir := services.All(), t.TempDir()
	m := startMember(t, list, cluster.Config{DataDir: dir, Keyring: masterKeys(t, 0)})
	m.apply(createSessionRole(admintest.Statement("Allow", "sqs:*", "*")))
	old := m.assumeSessionRole()
	testenv.Must(t, m.node.Close())

	m = startMember(t, list, cluster.Config{DataDir: dir, Keyring: masterKeys(t, 1)})
	m.queryAs(old, "sqs", listAction, "^503 .*lacks the master key")
	m.queryAs(rootCredentials, "sts", assumeAction, "^503 .*lacks the master key")
	_, reasons := m.node.Ready()
	testenv.Contains(t, strings.Join(reasons, "\n"), "holdfast role revoke --account "+account+" app")
	m.apply(revokeSessions)
	await(t, "readiness", func() bool { ready, _ := m.node.Ready(); return ready })
	m.queryAs(m.assumeSessionRole(), "sqs", listAction, "^200 ")
	m.queryAs(old, "sqs", listAction, "^403 .*InvalidClientTokenId")
}
