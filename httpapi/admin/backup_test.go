package admin_test

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/iotest"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/admin"
)

func (f *fakeJobs) ResumeAll(context.Context) (int, error) { return 2, cluster.ErrNoLeader }

// Backup returns a stream that fails partway through.
func (n *fakeNode) Backup(context.Context) (io.ReadCloser, error) {
	return io.NopCloser(io.MultiReader(strings.NewReader(strings.Repeat("x", 1<<16)), iotest.ErrReader(io.ErrNoProgress))), nil
}

func failingPort() http.Handler {
	node := &fakeNode{}
	node.status.Ready, node.settings.ClusterID = true, "c"
	return admin.New(admin.Config{Access: insecure, Node: node, Metrics: admin.NewMetrics(), Logger: slog.New(slog.DiscardHandler)})
}

// A client that does not verify the download, such as curl, must not mistake a partial backup for a complete one.
func TestFailedBackupBreaksTheConnection(t *testing.T) {
	port := httptest.NewServer(failingPort())
	defer port.Close()
	response, err := http.Post(port.URL+"/backup", "application/json", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if n, err := io.Copy(io.Discard, response.Body); err == nil {
		t.Errorf("got %d bytes and a clean end, want an error", n)
	}
}

func TestResumeAllTellsHowFarItCame(t *testing.T) {
	w := httptest.NewRecorder()
	r := httptest.NewRequest(http.MethodPost, "/subscriptions/resume", nil)
	r.Header.Set("Content-Type", "application/json")
	failingPort().ServeHTTP(w, r)
	if w.Code != http.StatusServiceUnavailable || !strings.Contains(w.Body.String(), "2 resumed") {
		t.Errorf("got %d %s, want 503 and the count", w.Code, w.Body)
	}
}
