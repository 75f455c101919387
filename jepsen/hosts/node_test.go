//go:build linux

package hosts_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/workload"
)

// snapshotOften holds the flags that make a node snapshot after every change.
var snapshotOften = []string{"--test-mode", "--test-snapshot-entries", "1"}

// node is a broker process whose methods fail the test on error.
type node struct {
	*fault.Node
	t *testing.T
}

// newNode returns a node that is not started yet. It is stopped when the test ends.
func newNode(t *testing.T, o fault.Options) node {
	t.Helper()
	o.Binary = broker(t)
	if o.DataDir == "" {
		o.DataDir = t.TempDir()
	}
	o.Flags = append([]string{"--disk-reserve", "16MiB"}, o.Flags...)
	n := node{fault.NewNode(o), t}
	t.Cleanup(func() {
		testenv.Must(t, n.Kill())
		if t.Failed() {
			t.Logf("output of the node:\n%s", n.Output())
		}
	})
	return n
}

func start(t *testing.T, o fault.Options) node {
	t.Helper()
	n := newNode(t, o)
	testenv.Must(t, n.Restart(t.Context()))
	return n
}

// after returns a command wrapper that runs a shell line before the broker.
func after(line string) []string { return []string{"bash", "-ec", line + `; exec "$@"`, "bash"} }

func (n node) stop() {
	n.t.Helper()
	testenv.Must(n.t, n.Terminate())
	n.expectCleanExit()
}

func (n node) expectCleanExit() {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(n.t.Context(), timeout)
	defer cancel()
	if code, err := n.Wait(ctx); code != 0 || err != nil {
		n.t.Fatalf("got exit code %d, %v, want 0", code, err)
	}
}

func (n node) awaitOutput(text string) {
	n.t.Helper()
	await(n.t, text, func() bool { return !n.Running() || strings.Contains(n.Output(), text) })
	if !n.Running() {
		n.t.Fatal("the node has ended")
	}
}

func (n node) status() (s fault.Status) {
	n.t.Helper()
	await(n.t, "the status", func() bool {
		var err error
		if s, err = n.Status(n.t.Context()); !n.Running() {
			n.t.Fatal("the node has ended")
		}
		return err == nil
	})
	return s
}

// awaitSnapshot waits until a snapshot covers every entry applied so far.
func (n node) awaitSnapshot() {
	n.t.Helper()
	applied := n.status().Groups[0].Applied
	await(n.t, "a snapshot", func() bool { return n.status().Groups[0].Snapshot >= applied })
}

func (n node) expectMessages(want int) {
	n.t.Helper()
	await(n.t, fmt.Sprint(want, " messages"), func() bool { return n.status().Totals.Visible == want })
}

// process returns the numeric value of key in /proc/PID/status, parsed in the given base.
func (n node) process(key string, base int) uint64 {
	n.t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", n.PID()))
	testenv.Must(n.t, err)
	_, rest, _ := strings.Cut(string(status), key+":")
	value, err := strconv.ParseUint(strings.Fields(rest)[0], base, 64)
	testenv.Must(n.t, err)
	return value
}

// queue is an SQS queue with its own client.
type queue struct {
	t      *testing.T
	client *workload.Client
	url    string
}

// arguments holds the parameters of an API action.
type arguments map[string]any

func newClient(t *testing.T, endpoint string) *workload.Client {
	transport := &http.Transport{MaxIdleConnsPerHost: 1000}
	t.Cleanup(transport.CloseIdleConnections)
	return &workload.Client{Endpoint: endpoint, Timeout: timeout, HTTP: &http.Client{Transport: transport}}
}

// openQueue returns the named queue, creating it if needed.
func openQueue(t *testing.T, endpoint, name string) queue {
	t.Helper()
	attributes := map[string]string{"VisibilityTimeout": "3600"}
	if strings.HasSuffix(name, ".fifo") {
		attributes["FifoQueue"] = "true"
	}
	client := newClient(t, endpoint)
	q, err := client.CreateQueue(t.Context(), name, attributes)
	testenv.Must(t, err)
	return queue{t, client, q.URL}
}

func (q queue) call(action string, in arguments, out any) error {
	in["QueueUrl"] = q.url
	return q.client.Call(q.t.Context(), action, in, out)
}

func (q queue) send(body string) error {
	return q.call("SendMessage", arguments{"MessageBody": body}, nil)
}

// sendOne checks that the node at endpoint accepts a message.
func sendOne(t *testing.T, endpoint string) {
	t.Helper()
	testenv.Must(t, openQueue(t, endpoint, "q").send("hello"))
}

func isThrottled(err error) bool {
	refusal, ok := errors.AsType[*workload.RefusedError](err)
	return ok && refusal.Code == "RequestThrottled"
}

// launchMember starts member i, counted from 0, and does not wait for the others.
func launchMember(t *testing.T, i int, members, data string) node {
	t.Helper()
	flags := []string{"--node", fmt.Sprint("n", i+1), "--cluster", members, "--insecure-peers", "--insecure", "--request-timeout", "1m"}
	n := newNode(t, fault.Options{DataDir: data, Flags: append(flags, snapshotOften...)})
	testenv.Must(t, n.Launch(t.Context()))
	return n
}

func awaitReady(nodes ...node) {
	for _, n := range nodes {
		testenv.Must(n.t, n.AwaitReady(n.t.Context()))
	}
}
