package jepsen_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/workload"
)

// tolerance is the error allowed in the broker's timers and clock. It is strict in the long tier,
// where one test runs at a time; the other tiers must pass on a busy machine.
func tolerance(strict, generous time.Duration) time.Duration {
	if testenv.Long() && !testenv.Race {
		return strict
	}
	return generous
}

// shareMachine runs a test in parallel with others, except in the long tier.
func shareMachine(t *testing.T) {
	if !testenv.Long() {
		t.Parallel()
	}
}

// requireAll skips a test in the quick tier, leaving it to `make test-all`, where it runs in parallel with others.
func requireAll(t *testing.T) {
	t.Helper()
	testenv.RequireAll(t)
	shareMachine(t)
}

// shortened reports whether a test should run its shortest form: in make test, with -short or with -race.
func shortened(t *testing.T) bool {
	return testenv.Race || testing.Short() || !testenv.All(t)
}

// binary is the broker under test: HOLDFAST_BIN, or built by TestMain.
var binary string

// binaries is the directory for the binaries that this test run builds.
var binaries string

func TestMain(m *testing.M) {
	flag.BoolFunc("long", "run the long tier, like HOLDFAST_LONG=1", func(string) error { return os.Setenv("HOLDFAST_LONG", "1") })
	flag.Parse()
	code, err := buildAndRun(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(code)
}

func buildAndRun(m *testing.M) (code int, err error) {
	binaries, err = os.MkdirTemp("", "holdfast-jepsen-")
	if err != nil {
		return 0, fmt.Errorf("make directory for the binary: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(binaries)) }()
	var flags []string
	if testenv.Race { // build the broker with the race detector too, since its races are the ones that matter
		flags = []string{"-race"}
	}
	if binary, err = testenv.Broker(binaries, flags...); err != nil {
		return 0, err
	}
	return m.Run(), nil
}

// startNode starts a node in a temporary data directory. If the test fails, the end of its output is logged.
func startNode(t *testing.T, flags ...string) *fault.Node {
	t.Helper()
	return startNodeIn(t, filepath.Join(t.TempDir(), "data"), flags...)
}

// startNodeIn is like startNode, but uses the given data directory.
func startNodeIn(t *testing.T, data string, flags ...string) *fault.Node {
	t.Helper()
	n := newNode(t, data, flags...)
	restart(t, n)
	return n
}

// newNode is like startNodeIn, but does not start the node.
func newNode(t testing.TB, data string, flags ...string) *fault.Node {
	t.Helper()
	n := fault.NewNode(fault.Options{Binary: binary, DataDir: data, Flags: flags})
	t.Cleanup(func() {
		if err := n.Kill(); err != nil {
			t.Error(err)
		}
		output := n.Output()
		if t.Failed() {
			t.Logf("output of the node:\n%s", output)
		}
		if strings.Contains(output, "WARNING: DATA RACE") {
			t.Error("the broker has a data race")
		}
	})
	return n
}

// restart starts a stopped node again and returns how long it took to be ready.
func restart(t testing.TB, n *fault.Node) time.Duration {
	t.Helper()
	start := time.Now()
	if err := n.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	return time.Since(start)
}

// stop shuts the node down gracefully and returns how long that took. The exit code must be 0.
func stop(t testing.TB, n *fault.Node) time.Duration {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	start := time.Now()
	if code, err := n.Stop(ctx); err != nil || code != 0 {
		t.Fatalf("stop: exit code %d, %v", code, err)
	}
	return time.Since(start)
}

// newClient returns a client of the node that records to its own history.
func newClient(t *testing.T, n *fault.Node) *workload.Client {
	t.Helper()
	return &workload.Client{Endpoint: n.Endpoint(), Recorder: history.NewRecorder(io.Discard), Process: 1, Timeout: timeout}
}

// createQueue creates a queue with the given visibility timeout in seconds.
func createQueue(t testing.TB, c *workload.Client, name, visibility string) workload.Queue {
	t.Helper()
	q, err := c.CreateQueue(t.Context(), name, map[string]string{"VisibilityTimeout": visibility})
	if err != nil {
		t.Fatal(err)
	}
	return q
}

// send sends one message and fails the test if it is not acknowledged.
func send(t testing.TB, c *workload.Client, q workload.Queue, body string) history.Operation {
	t.Helper()
	return succeed(t, c.Send(t.Context(), q, body, history.QueueDefault))
}

// receive receives with the queue's visibility timeout, and fails the test unless it gets exactly want messages.
func receive(t *testing.T, c *workload.Client, q workload.Queue, want int, wait time.Duration) []history.Delivery {
	t.Helper()
	o := succeed(t, c.Receive(t.Context(), q, 10, history.QueueDefault, wait))
	if len(o.Messages) != want {
		t.Fatalf("received %d messages, want %d", len(o.Messages), want)
	}
	return o.Messages
}

func succeed(t testing.TB, o history.Operation) history.Operation {
	t.Helper()
	if o.Outcome != history.OK {
		t.Fatalf("%s: %s, status %d, %s", o.Kind, o.Outcome, o.Status, o.Error)
	}
	return o
}

// expectExit waits for the node to exit on its own, and checks the exit code.
func expectExit(t testing.TB, n *fault.Node, want int, within time.Duration) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	code, err := n.Wait(ctx)
	if err != nil || code != want {
		t.Fatalf("exit code %d %v, want %d", code, err, want)
	}
}

// fullDigest returns a checksum of the node's entire state.
func fullDigest(t *testing.T, n *fault.Node) string {
	t.Helper()
	response, err := http.Get(n.Admin() + "/digest")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	digest, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("digest: status %d, %v", response.StatusCode, err)
	}
	return string(digest)
}
