package admin_test

import (
	"encoding/json"
	"errors"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hashicorp/raft" //nolint:depguard // the fake node applies entries itself

	"holdfast.internal/cluster/backup"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/iam"
	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

func (n *fakeNode) Checkups() (queues []*sqs.Checkup, _ []*sns.Checkup) {
	for _, q := range n.queues {
		queues = append(queues, &sqs.Checkup{QueueCensus: q})
	}
	return queues, nil
}

// View calls f with a state in which each queue has just lost the number of messages given in its counters.
func (n *fakeNode) View(f func(raftfsm.View)) {
	m := raftfsm.NewShadow()
	apply := func(c raftfsm.Command, bodies ...[]byte) raftfsm.Result {
		command, err := raftfsm.AppendCommand(nil, c, bodies)
		if err != nil {
			panic(err)
		}
		entry := raftfsm.AppendOperation(raftfsm.AppendEntryHeader(nil, raftfsm.StateVersion, n.Now()), raftfsm.Origin{}, command)
		applied := m.Apply(&raft.Log{Index: m.AppliedIndex() + 1, Term: 1, Data: entry}).(*raftfsm.Applied)
		if err := applied.Outcomes[0].Err; err != nil {
			panic(err)
		}
		return applied.Outcomes[0].Result
	}
	settings := raftfsm.DefaultSettings()
	settings.Version, settings.HandleKeys = loss.Version, []raftfsm.HandleKey{{ID: 1}}
	apply(raftfsm.Form{ClusterID: "c", Settings: settings})
	for _, q := range n.queues {
		for range q.Lost {
			apply(sqs.CreateQueue{Queue: q.Queue})
			apply(sqs.SendMessageBatch{Queue: q.Queue, Entries: []sqs.SendEntry{{Size: 1}}}, sqs.AppendContent(nil, &sqs.Content{Body: []byte("x")}))
			got := apply(sqs.ReceiveMessage{Queue: q.Queue, MaxMessages: 1}).(sqs.ReceiveMessageResult).Messages[0]
			apply(sqs.MarkMessageDamaged{Queue: q.Queue, Sequence: got.Receipt.Sequence, Body: got.Body})
		}
	}
	m.View(f)
}

// newTroubledPort returns a port whose node is throttling sends and has advice about one queue in each account.
func newTroubledPort(t *testing.T) *port {
	p := newPort(t)
	p.status.Members, p.status.Disk.ReserveBytes = nil, 0
	p.queues = []sqs.QueueCensus{{Queue: sqs.QueueKey{Account: own, Name: "ours"}}, {Queue: sqs.QueueKey{Account: other, Name: "theirs"}}}
	return p
}

func (p *port) wantFindings(who, query, subjects string, counted int) []trouble.Finding {
	p.t.Helper()
	var s trouble.Selection
	if err := json.Unmarshal([]byte(p.want(200, who, "GET /trouble"+query)), &s); err != nil {
		p.t.Fatal(err)
	}
	var got []string
	for _, f := range s.Findings {
		got = append(got, f.Subject.Name)
	}
	if strings.Join(got, " ") != subjects || s.Counts[trouble.Critical]+s.Counts[trouble.Advice] != counted {
		p.t.Fatalf("%s asks %q: got %q of %v, want %q of %d", who, query, got, s.Counts, subjects, counted)
	}
	return s.Findings
}

func TestTroubleByCallerAndQuery(t *testing.T) {
	p := newTroubledPort(t)
	p.wantFindings("hft_read", "", "n1 ours theirs", 3)
	p.wantFindings("reader", "", "ours", 1)
	p.wantFindings("stranger", "", "theirs", 1)
	p.wantFindings("root", "?only=trouble", "n1", 3)
	p.wantFindings("root", "?only=advice&limit=1", "ours", 3)
	p.wantFindings("root", "?prefix=th", "theirs", 1)
	p.wantFindings("root", "?account="+own, "ours", 1)
	p.want(403, "stranger", "GET /trouble?account="+own)
	p.want(400, "root", "GET /trouble?only=bad")
	p.want(400, "root", "GET /trouble?account=shop")
	p.want(400, "root", "GET /trouble?limit=1001")

	p.commit(iam.PutUserPolicy{
		Account: own, User: "reader", Policy: "but", Document: `{"Statement":{"Effect":"Deny","Action":"*","Resource":"arn:aws:sqs:*:*:ours"}}`,
	})
	p.wantFindings("reader", "", "", 0)
}

func TestFailingBackupIsAFinding(t *testing.T) {
	p := newTroubledPort(t)
	config := p.config()
	config.Backups = func() backup.Status { return backup.Status{Err: errors.New("disk full")} }
	handler := admin.New(config)
	for _, line := range []string{"GET /trouble", "GET /cluster"} {
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, p.request("root", line))
		if got := response.Body.String(); !strings.Contains(got, `"kind":"backup-failing"`) {
			t.Errorf("%s: got %s, want the finding", line, got)
		}
	}
}

func TestTroubleOfANodeThatIsNotReady(t *testing.T) {
	p := newTroubledPort(t)
	p.obstacles, p.status.Ready, p.status.Held = []string{"catching up"}, false, nil
	p.wantFindings("root", "", "n1", 1)
	p.wantFindings("root", "?stale=true", "n1 ours theirs", 3)
	p.want(503, "root", "GET /trouble?nodes=false")
	p.want(503, "reader", "GET /trouble")
}

func TestAPIURLForCommandsNeverNamesAmazon(t *testing.T) {
	const node = "http://127.0.0.1:4566"
	p := newTroubledPort(t)
	for public, want := range map[string]string{
		"": node, "https://mq.example/sqs/": "https://mq.example/sqs",
		"https://sqs.us-east-1.AmazonAWS.com": node, "https://sqs.us-east-1.api.aws.:443": node,
	} {
		p.settings.PublicURL = public
		config := p.config()
		config.Access.TrustLoopback = true
		request := httptest.NewRequest("GET", "http://127.0.0.1:4567/console/", nil)
		request.RemoteAddr = "127.0.0.1:1"
		session, err := admin.New(config).Enter(request, "")
		if err != nil {
			t.Fatal(err)
		}
		if session.APIURL != want {
			t.Errorf("public URL %q: got %s, want the endpoint %s", public, session.APIURL, want)
		}
	}
}

// laterPort is a port whose clock the test can advance.
type laterPort struct {
	*port
	by sqs.Time
}

func (p *laterPort) Now() sqs.Time { return p.port.Now() + p.by }

func TestTroubleIsExaminedOnceForAllWhoPoll(t *testing.T) {
	p := &laterPort{port: newTroubledPort(t)}
	config := p.config()
	config.Node = p
	handler := admin.New(config)
	for _, step := range []struct {
		at                sqs.Time
		name, query, want string
	}{{0, "a", "", "a"}, {1999, "b", "", "a"}, {2000, "c", "", "c"}, {2000, "d", "?fresh=true", "d"}} {
		p.by, p.queues[0].Queue.Name = step.at, step.name
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, p.request("root", "GET /trouble"+step.query))
		if !strings.Contains(response.Body.String(), `"name":"`+step.want+`"`) {
			t.Errorf("%+v: got %s", step, response.Body)
		}
	}
}
