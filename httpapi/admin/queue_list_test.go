package admin_test

import (
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/sqs"
)

func ownQueue(name string) sqs.QueueKey { return sqs.QueueKey{Account: own, Name: name} }

// listNames pages through the queue list, two queues at a time, and returns the names.
func listNames(t *testing.T, p *port, handler http.Handler, who, query string) string {
	t.Helper()
	var names []string
	for after := ""; len(names) <= len(p.queues); {
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, p.request(who, "GET /queues?limit=2&after="+after+"&"+query))
		for _, q := range decode[[]admin.ListedQueue](t, response.Body.String()) {
			names = append(names, q.Name)
		}
		if after = response.Header().Get(admin.HeaderNext); after == "" {
			if total := response.Header().Get(admin.HeaderTotal); total != strconv.Itoa(len(names)) {
				t.Errorf("%s: got the total %s for %v", query, total, names)
			}
			break
		}
	}
	return strings.Join(names, " ")
}

func TestQueuePages(t *testing.T) {
	p := newPort(t)
	p.queues = []sqs.QueueCensus{
		{Queue: ownQueue("A"), Visible: 1, OldestSentAt: 999_000},
		{Queue: ownQueue("b"), InFlight: 1, Poison: sqs.PoisonCensus{OldestSentAt: 998_000}},
		{Queue: ownQueue("c"), DeadLetterTarget: ownQueue("dead"), Activity: sqs.Activity{Rates: sqs.Rates{Sent: 1, Over: time.Minute}}},
		{Queue: ownQueue("dead"), Visible: 5, Delayed: 1, OldestSentAt: 999_500},
		{Queue: sqs.QueueKey{Account: other, Name: "e"}, Damaged: true, Activity: sqs.Activity{Rates: sqs.Rates{Received: 1, Over: time.Minute}}},
	}
	handler := admin.New(p.config())
	for query, want := range map[string]string{
		"":                             "A b c dead e",
		"order=desc":                   "e dead c b A",
		"sort=visible":                 "b c e A dead",
		"sort=visible&order=desc":      "dead A b c e",
		"sort=in_flight&order=desc":    "b A c dead e",
		"sort=delayed":                 "A b c e dead",
		"sort=oldest":                  "c e dead A b",
		"sort=sent&order=desc":         "c A b dead e",
		"sort=received&order=desc":     "e A b c dead",
		"sort=dead_letters&order=desc": "c A b dead e",
		"match=A":                      "A dead",
		"prefix=e":                     "e",
		"only=dead":                    "dead",
		"only=trouble":                 "dead e",
	} {
		if got := listNames(t, p, handler, "root", query); got != want {
			t.Errorf("%s: got %q, want %q", query, got, want)
		}
	}
	if got := listNames(t, p, handler, "stranger", ""); got != "e" {
		t.Errorf("a user of the other account got %q", got)
	}
	for _, query := range []string{"0", "1001", "1&sort=size", "1&order=up", "1&only=fifo", "1&after=1", "1&after=x/y/z"} {
		p.want(400, "root", "GET /queues?limit="+query)
	}
}

func TestQueuePagesShareOneCensus(t *testing.T) {
	p := newTroubledPort(t)
	handler := admin.New(p.config())
	before := listNames(t, p, handler, "root", "")
	p.queues[0].Queue.Name = "new"
	if got := listNames(t, p, handler, "root", ""); got != before {
		t.Errorf("got %q, want %q again", got, before)
	}
	if got := listNames(t, p, handler, "root", "fresh=true"); got != "new theirs" {
		t.Errorf("fresh: got %q", got)
	}
}

// agingNode has a clock that the test sets.
type agingNode struct {
	*fakeNode
	now sqs.Time
}

func (n *agingNode) Now() sqs.Time { return n.now }

func TestCensusOfManyQueuesLastsLonger(t *testing.T) {
	for queues, life := range map[int]sqs.Time{1: 2000, 6000: 3000, 12_000: 5000} {
		node := &agingNode{fakeNode: newNode()}
		node.queues = make([]sqs.QueueCensus, queues)
		handler := newHandler(node, 10)
		for _, node.now = range []sqs.Time{0, life - 1, life} {
			if got := call(t, handler, http.MethodGet, "/queues?limit=1", "", 200); (got == "[]\n") != (node.now == life) {
				t.Errorf("%d queues, deleted %d ms ago: got %.20s", queues, node.now, got)
			}
			node.queues = nil
		}
	}
}

func TestFindingsOfOneQueue(t *testing.T) {
	p := newTroubledPort(t)
	p.queues[1].Queue = ownQueue("ours2")
	if got := p.want(200, "root", "GET /trouble?queue=ours"); strings.Count(got, `"subject"`) != 1 || !strings.Contains(got, `"name":"ours"`) {
		t.Errorf("got %s", got)
	}
}
