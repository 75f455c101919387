package jepsen_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// peakResident returns the peak resident memory of the node's process, in bytes.
func peakResident(t *testing.T, n *fault.Node) (bytes int64) {
	t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", n.PID()))
	testenv.Must(t, err)
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	_, err = fmt.Sscan(rest, &bytes)
	testenv.Must(t, err)
	return bytes << 10
}

// The poller's budget is a quarter of --memory, and at most 256 MiB, which the long tier uses.
// The function hangs until each call times out, and gets a backlog of twice the budget. The events
// in progress must fit the budget. Resident memory may grow by twice as much, since the garbage
// collector lets the heap double.
func TestMappingMemoryWithAHangingFunction(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	budget := testenv.Size[int64](t, 64, 64, 256) << 20
	timeout := testenv.Size(t, 3*time.Second, 3*time.Second, 10*time.Second) // long enough to ramp up beyond the budget
	backlog := 2 * budget

	var received, held atomic.Int64 // event bytes that the function has received in total, and is holding now
	function := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		n, _ := io.Copy(io.Discard, r.Body)
		if now := held.Add(n); now > budget {
			t.Errorf("the calls in progress have %d MiB of events, want at most %d", now>>20, budget>>20)
		}
		defer held.Add(-n)
		received.Add(n)
		<-r.Context().Done()
	}))
	t.Cleanup(function.Close)

	// A separate process fills the queue and moves the bodies to disk, so the measured peak is due to the poller.
	filler := startNode(t, "--lambda", "f="+function.URL, "--lambda-timeout", timeout.String(), "--lambda-concurrency", "1000",
		"--test-mode", "--test-snapshot-entries", "1")
	fillQueue(t, newSQSClient(filler), int(backlog>>20), []string{strings.Repeat("x", 1<<20)})
	filled, err := filler.Status(t.Context())
	testenv.Must(t, err)
	awaitTrue(t, "a snapshot", func() bool {
		s, err := filler.Status(t.Context())
		return err == nil && s.Groups[0].Snapshot >= filled.Groups[0].Applied
	})
	stop(t, filler)

	n := startNodeIn(t, filler.DataDir(), "--memory", fmt.Sprint(4*budget))
	idle := peakResident(t, n)
	createMapping(t, n, object{"FunctionResponseTypes": []string{"ReportBatchItemFailures"}}) // so that timeouts do not lower the concurrency
	awaitTrue(t, "the backlog at the function", func() bool { return received.Load() >= backlog })

	peak := peakResident(t, n)
	t.Logf("peak resident memory: %d MiB idle, %d MiB with the mapping; the increase is %.2f times the budget of %d MiB",
		idle>>20, peak>>20, float64(peak-idle)/float64(budget), budget>>20)
	if peak-idle > 2*budget {
		t.Error("want an increase of at most twice the budget")
	}
}
