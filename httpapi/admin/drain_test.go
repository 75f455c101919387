package admin_test

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/admin"
)

func (n *fakeNode) TryDrain(context.Context) error { return n.condition }

func TestDrain(t *testing.T) {
	for _, tt := range []struct {
		name, contentType string
		condition         error
		status            int
		body              string
	}{
		{"spare", "application/json", nil, 200, `{"node":"n1"}`},
		{"needed", "application/json", cluster.ErrNeeded, 409, `{"error":"the cluster needs this node"}`},
		{"from a web page", "text/plain", nil, 415, `{"error":"the request must have Content-Type: application/json"}`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			node := newNode()
			node.condition = tt.condition
			var asked atomic.Bool
			stopped, finish := context.WithCancel(t.Context())
			defer finish()
			server := httptest.NewServer(admin.New(admin.Config{
				Access: insecure, Node: node, Metrics: admin.NewMetrics(), Logger: slog.New(slog.DiscardHandler),
				Stop: func() <-chan struct{} {
					asked.Store(true)
					time.AfterFunc(50*time.Millisecond, finish)
					return stopped.Done()
				},
			}))
			defer server.Close()
			response, err := http.Post(server.URL+"/drain", tt.contentType, nil)
			if err != nil {
				t.Fatal(err)
			}
			defer response.Body.Close()
			body, err := io.ReadAll(response.Body)
			if err != nil || response.StatusCode != tt.status || string(body) != tt.body+"\n" {
				t.Errorf("got %d %s, %v, want %d %s", response.StatusCode, body, err, tt.status, tt.body)
			}
			if want, done := tt.status == 200, stopped.Err() != nil; asked.Load() != want || done != want {
				t.Errorf("at the end of the answer: asked to stop %v, stopped %v, want %v", asked.Load(), done, want)
			}
		})
	}
}
