package cli

import (
	"net/http"
	"strings"
	"testing"
	"time"
)

// The queue is created before a restart, so that it is in the first sample and the test need not wait a minute.
func TestNodeRecordsHistoryUnasked(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	s := serve(t, data)
	createQueue(t, s, "work", nil)
	s.stop()
	s = serve(t, data)
	for deadline := time.Now().Add(90 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		got := get(t, http.DefaultClient, s.Admin+"/queues/000000000000/work/history?stale=true", http.StatusOK)
		if strings.Contains(got, `"visible":[0,0`) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("got %s, want a sample beside the present", got)
		}
	}
}
