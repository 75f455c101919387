package admin_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const ordersMessages = "/queues/000000000000/orders/messages"

func (*fakeNode) CountOrigins(sqs.QueueKey, int) (map[sqs.QueueKey]int, bool) { return nil, false }

func newConfirmingNode() *fakeNode {
	node := newOrdersNode()
	node.result, node.settings.Version = sqs.Done{}, raftfsm.ConfirmedVersion
	return node
}

func TestConditionsOfAChange(t *testing.T) {
	node := newConfirmingNode()
	for _, query := range []string{"incarnation=", "incarnation=0", "seen=3", "seen=0:1", strings.Repeat("seen=1:1&", 101)} {
		call(t, newHandler(node, 10), http.MethodDelete, ordersMessages+"?"+query, "", http.StatusBadRequest)
	}
	node.settings.Version--
	call(t, newHandler(node, 10), http.MethodDelete, ordersMessages+"?incarnation=7", "", http.StatusConflict)
	if node.done != nil {
		t.Fatalf("%+v was proposed", node.done)
	}
	node.settings.Version++
	call(t, newHandler(node, 10), http.MethodDelete, ordersMessages+"?incarnation=7&seen=3:1", "", http.StatusOK)
	seen := sqs.Seen{Incarnation: 7, Messages: []sqs.SeenMessage{{Sequence: 3, ReceiveCount: 1}}}
	if want := (raftfsm.Confirmed{Seen: seen, Command: sqs.PurgeQueue{Queue: orders}}); !reflect.DeepEqual(node.done, want) {
		t.Errorf("got %+v, want %+v", node.done, want)
	}
}

func TestSequenceAndIDMustAgree(t *testing.T) {
	node := newConfirmingNode()
	content := sqs.AppendContent(nil, &sqs.Content{MessageID: messageID})
	node.page.Messages = []cluster.PeekedMessage{{Peeked: sqs.Peeked{Sequence: 3, Body: 4}, Content: content}}
	for path, body := range map[string]uint64{
		messageIDText + "?sequence=3": 4, messageIDText + "?sequence=2": 0, "02000000-0000-0000-0000-000000000000?sequence=3": 0,
	} {
		call(t, newHandler(node, 10), http.MethodDelete, ordersMessages+"/"+path, "", http.StatusOK)
		if got := node.done.(sqs.DiscardMessage); got.Body != body {
			t.Errorf("%s: got %+v, want body %d", path, got, body)
		}
	}
}

// sharedPort has a topic in each of two accounts, and records the keys of proposed commands.
type sharedPort struct {
	*port
	keys map[[16]byte]bool
}

func (p sharedPort) Do(_ context.Context, c raftfsm.Command, _ ...[]byte) (raftfsm.Outcome, error) {
	p.keys[c.(raftfsm.Confirmed).Key] = true
	return raftfsm.Outcome{}, nil
}

func (sharedPort) Checkups() ([]*sqs.Checkup, []*sns.Checkup) {
	queue := sns.QueueARN{Region: "us-east-1", Account: own, Name: "q"}
	return nil, []*sns.Checkup{
		{Topic: sns.TopicKey{Account: own, Name: "ours"}, Routes: []sns.Route{{DeadLetters: queue}}},
		{Topic: sns.TopicKey{Account: other, Name: "theirs"}, Routes: []sns.Route{{Queue: queue}}},
	}
}

func (p sharedPort) serve(who, line string) string {
	config, response := p.config(), httptest.NewRecorder()
	config.Node = p
	admin.New(config).ServeHTTP(response, p.request(who, line))
	return response.Body.String()
}

func TestKeyIsOfOneCallerAndQueue(t *testing.T) {
	p := sharedPort{newPort(t), map[[16]byte]bool{}}
	p.settings.Version = raftfsm.ConfirmedVersion
	for _, who := range []string{"boss", "hft_admin", "boss"} {
		for _, rest := range []string{"/q?key=a", "/q?key=b", "/r?key=a"} {
			p.serve(who, "DELETE /queues/"+own+rest)
		}
	}
	if len(p.keys) != 6 {
		t.Errorf("got %d keys, want 6", len(p.keys))
	}
}

func TestTopicsOfOtherAccountsAreWithheld(t *testing.T) {
	got := decode[admin.QueueTopics](t, sharedPort{port: newPort(t)}.serve("boss", "GET /queues/"+own+"/q/topics"))
	want := admin.QueueTopics{Topics: []admin.QueueTopic{{Account: own, Name: "ours", DeadLetters: true}}, Withheld: 1}
	want.DeadLetterSubscriptions = []string{"arn:aws:sns:us-east-1:" + own + ":ours:00000000-0000-0000-0000-000000000000"}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// behindPort is a ready but lagging node, which sees the subscriptions of sharedPort only after it has caught up.
type behindPort struct{ sharedPort }

func (p behindPort) Checkups() ([]*sqs.Checkup, []*sns.Checkup) {
	if p.applied != p.committed {
		return nil, nil
	}
	return p.sharedPort.Checkups()
}

func TestCurrentQueueTopicsWaitForTheLeader(t *testing.T) {
	p := behindPort{sharedPort{port: newPort(t)}}
	config := p.config()
	config.Node = p
	handler := admin.New(config)
	expect := func(query string, status int, listed bool) {
		t.Helper()
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, p.request("root", "GET /queues/"+own+"/q/topics"+query))
		if response.Code != status || strings.Contains(response.Body.String(), `"ours"`) != listed {
			t.Errorf("%q: got %d %s", query, response.Code, response.Body)
		}
	}
	p.committed = nil
	expect("", http.StatusOK, false)
	expect("?current=true", http.StatusServiceUnavailable, false)
	p.committed = new(*p.applied)
	expect("?current=true", http.StatusOK, true)
}

func TestSendRefusals(t *testing.T) {
	node := newConfirmingNode()
	for _, body := range []string{
		`{}`, `{"body":"\u0000"}`, `{"body":"a","deduplication_id":"d"}`, `{"body":"a","group_id":"a b"}`,
		`{"body":"a","attributes":[{"name":"n","type":"Number","value":"x"}]}`,
		`{"body":"a","attributes":[{"name":"n","type":"Binary","value":"eA=="}]}`,
		`{"body":"a","attributes":[{"name":"n","type":"String","value":"x"},{"name":"n","type":"String","value":"y"}]}`,
	} {
		post(t, node, ordersMessages, "application/json", body, http.StatusBadRequest)
	}
	post(t, node, "/queues/000000000000/orders.fifo/messages", "application/json", `{"body":"a"}`, http.StatusBadRequest)
	if node.done != nil {
		t.Errorf("%+v was proposed", node.done)
	}
}
