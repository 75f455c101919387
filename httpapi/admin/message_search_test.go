package admin_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/sqs"
)

const ordersPath = "/queues/" + own + "/orders"

// backlogNode holds messages with consecutive sequence numbers starting at 1.
type backlogNode struct {
	*fakeNode
	messages []cluster.PeekedMessage
	read     int
}

// newBacklog returns a node with 12,000 messages. Message 3 is damaged, and message 11,000 has the ID messageID.
func newBacklog() *backlogNode {
	n := &backlogNode{fakeNode: newOrdersNode()}
	for i := uint64(1); i <= 12_000; i++ {
		content := sqs.Content{MessageID: sqs.MessageID{1}, Body: fmt.Appendf(nil, "äö secret %d.", i)}
		if i == 11_000 {
			content.MessageID = messageID
			content.Attributes = []sqs.MessageAttribute{{Name: "k", DataType: "String", Value: []byte("secret=1")}}
		}
		n.messages = append(n.messages, cluster.PeekedMessage{
			Peeked: sqs.Peeked{Sequence: i, GroupID: fmt.Sprint("g", i%4000)}, Content: sqs.AppendContent(nil, &content),
		})
	}
	n.messages[2].Content, n.messages[2].Err = nil, errors.New("rotten")
	return n
}

func (n *backlogNode) Peek(_ context.Context, _ sqs.QueueKey, _ sqs.MessageState, after uint64, limit int) (cluster.PeekPage, error) {
	end := min(int(after)+limit, len(n.messages))
	n.read += end - int(after)
	return cluster.PeekPage{Messages: n.messages[after:end], Next: uint64(end), More: end < len(n.messages)}, nil
}

func wantSearch(t *testing.T, handler http.Handler, query, want string) {
	t.Helper()
	page := decode[admin.MessagePage](t, call(t, handler, http.MethodGet, ordersPath+"/messages?preview=1&"+query, "", 200))
	var found []uint64
	for _, m := range page.Messages {
		found = append(found, m.Sequence)
	}
	if got := fmt.Sprintf("%v of %d, next=%s", found, *page.Scanned, page.Next); got != want {
		t.Errorf("%s: got %q, want %q", query, got, want)
	}
}

func TestSearch(t *testing.T) {
	handler := newHandler(newBacklog(), 10)
	for query, want := range map[string]string{
		"contains=11000":                       "[] of 10000, next=10000",
		"contains=11000&after=10000":           "[11000] of 2000, next=",
		"contains=secret&scan=4":               "[1 2 4] of 4, next=4",
		"contains=secret&limit=1&after=11998":  "[11999] of 1, next=11999",
		"contains=secret&limit=1&after=11999":  "[12000] of 1, next=",
		"group=g3":                             "[3 4003 8003] of 10000, next=10000",
		"group=g3&contains=8":                  "[8003] of 10000, next=10000",
		"after=10000&id=" + messageIDText:      "[11000] of 2000, next=",
		"after=10000&attribute=k":              "[11000] of 2000, next=",
		"after=10000&attribute=k%3Dsecret%3D1": "[11000] of 2000, next=",
		"after=10000&attribute=k%3Dsecret":     "[] of 2000, next=",
		"after=10000&attribute=k&attribute=l":  "[] of 2000, next=",
	} {
		wantSearch(t, handler, query, want)
	}
	for _, query := range []string{"scan=0", "scan=10001", "preview=-1", "id=7"} {
		call(t, handler, http.MethodGet, ordersPath+"/messages?"+query, "", 400)
	}
}

func TestSearchOfLargeBodiesIsBounded(t *testing.T) {
	node, large := newBacklog(), sqs.AppendContent(nil, &sqs.Content{Body: make([]byte, 1<<20)})
	for i := range node.messages {
		node.messages[i].Content = large
	}
	wantSearch(t, newHandler(node, 10), "group=none", "[] of 500, next=500")
	wantSearch(t, newHandler(node, 10), "contains=%00", "[1 2 3 4 5 6 7 8] of 8, next=8")
}

func TestPreviewCountsCharacters(t *testing.T) {
	page := decode[admin.MessagePage](t, call(t, newHandler(newBacklog(), 10), http.MethodGet, ordersPath+"/messages?preview=2", "", 200))
	if m := page.Messages[0]; m.Body != "äö" || m.BodyBytes != 14 {
		t.Errorf("got %+v", m)
	}
}

func TestOneMessage(t *testing.T) {
	const path = ordersPath + "/messages/" + messageIDText
	node := newBacklog()
	handler := newHandler(node, 10)
	for query, read := range map[string]int{"": 11_000, "?sequence=11000": 1, "?sequence=5": 11_001} {
		node.read = 0
		if m := decode[admin.Message](t, call(t, handler, http.MethodGet, path+query, "", 200)); m.Sequence != 11_000 || node.read != read {
			t.Errorf("%q: got number %d after %d reads, want 11000 after %d", query, m.Sequence, node.read, read)
		}
	}
	file := httptest.NewRecorder()
	handler.ServeHTTP(file, httptest.NewRequest(http.MethodGet, path+"/body", nil))
	if file.Body.String() != "äö secret 11000." || file.Header().Get("Content-Type") != "application/octet-stream" {
		t.Errorf("got %v %q", file.Header(), file.Body)
	}
}

func TestMetadataTellsNoContent(t *testing.T) {
	handler := newHandler(newBacklog(), 10)
	for _, path := range []string{"/metadata?after=10999", "/metadata/" + messageIDText} {
		if got := call(t, handler, http.MethodGet, ordersPath+path, "", 200); !strings.Contains(got, messageIDText) || strings.Contains(got, "secret") {
			t.Errorf("%s: got %s", path, got)
		}
	}
	call(t, handler, http.MethodGet, ordersPath+"/metadata?contains=secret", "", 400)
	call(t, handler, http.MethodGet, ordersPath+"/metadata?attribute=k", "", 400)
}
