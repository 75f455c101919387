package jepsen_test

import (
	"bytes"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/bench"
)

// TestBacklog runs a small version of `make bench-backlog`. It checks that the measurements are reported and that every
// message is on disk after the restart.
func TestBacklog(t *testing.T) {
	testenv.RequireAll(t)
	skipWithoutProc(t)
	t.Chdir(t.TempDir()) // the nodes store their data in the working directory
	var out bytes.Buffer
	o := bench.Options{
		// Duration is short enough that some messages remain to be deleted, even at 200,000 messages per second.
		Binary: binary, Connections: 8, Duration: 30 * time.Millisecond, Body: 1024,
		JSON: "report.json", Flags: []string{"--test-mode", "--test-snapshot-entries", "20"},
	}
	if !testenv.Long() { // skip the expiry scenario, which must wait a minute for the last message
		o.Backlogs = []string{"all", "half"}
	}
	report, err := bench.Backlog(t.Context(), o, 40_000, &out)
	if err != nil {
		t.Fatal(err)
	}
	t.Log(out.String())
	if len(report.Runs) < 2 {
		t.Fatalf("got %d runs, want one for each backlog", len(report.Runs))
	}
	for _, run := range report.Runs {
		if run.Files == 0 || run.Files > 20 || run.FileBytes < 1<<20 || run.Rate == 0 || run.ReferenceRate == 0 || run.Ready == 0 ||
			run.Emptied.Bytes <= 0 || run.Emptied.Max == 0 {
			t.Errorf("got %+v", run)
		}
	}
	left, err := filepath.Glob(".holdfast-bench-*")
	if err != nil || len(left) > 0 {
		t.Errorf("%v are left, error %v", left, err)
	}
}

// TestBacklogOfAMillion runs `make bench-backlog` at a tenth of its size, in the scenario with the largest state: every
// message is received, and every second one is deleted by its receipt handle. Throughput is not checked, because other
// tests may be sharing the machine.
func TestBacklogOfAMillion(t *testing.T) {
	testenv.RequireLong(t)
	skipWithoutProc(t)
	skipUnderRace(t)
	t.Chdir(t.TempDir()) // the node stores its data in the working directory
	var out bytes.Buffer
	report, err := bench.Backlog(t.Context(), bench.Options{
		Binary: binary, Connections: 64, Duration: time.Second, Body: 1024, Backlogs: []string{"half"},
	}, 1_000_000, &out)
	if err != nil {
		t.Fatal(err)
	}
	t.Log(out.String())
	run := report.Runs[0]
	const most = 700 << 20 // memory limit in bytes; the limit for 10 million messages is 1 GiB
	if run.FillMemory > most || run.DrainMemory > most || run.Emptied.Bytes < 500<<20 {
		t.Errorf("got %+v", run)
	}
}

// Even if the memory limit is below the amount of bodies that may wait for the next snapshot, a backlog must move to
// disk, so that producers are not throttled forever.
func TestBacklogBeyondASmallMemory(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	const messages = 80 // 1 MiB each
	node := startNode(t, "--memory", "64MiB")
	client := newClient(t, node)
	q := createQueue(t, client, "q", "30")
	body := strings.Repeat("x", 1<<20)
	for range messages {
		send(t, client, q, body)
	}
	if o := succeed(t, client.Count(t.Context(), q)); o.Visible != messages {
		t.Errorf("got %d messages, want %d", o.Visible, messages)
	}
}

func skipWithoutProc(t *testing.T) {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("the backlog benchmark needs Linux")
	}
}
