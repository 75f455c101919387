//go:build linux

package hosts_test

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/workload"
)

func TestOutputWithoutReader(t *testing.T) {
	if !isolated(t) { // a private network namespace allows a fixed port
		return
	}
	for _, line := range []string{"true", "exec <&- >&- 2>&-"} { // cases: a broken pipe, and closed standard descriptors
		reader, writer, err := os.Pipe()
		testenv.Must(t, err)
		testenv.Must(t, reader.Close())
		words := append(after(line), broker(t), "serve", "--json", "--data", t.TempDir(), "--disk-reserve", "16MiB",
			"--listen", "127.0.0.1:1", "--admin", "127.0.0.1:2")
		cmd := exec.CommandContext(t.Context(), words[0], words[1:]...)
		cmd.Stdout, cmd.Stderr = writer, writer
		cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: unix.SIGKILL}
		testenv.Must(t, errors.Join(cmd.Start(), writer.Close()))
		ended := make(chan error, 1)
		go func() { ended <- cmd.Wait() }()

		client := newClient(t, "http://127.0.0.1:1")
		await(t, "an answer", func() bool {
			if len(ended) > 0 {
				t.Fatalf("the node has ended: %v", <-ended)
			}
			return client.Call(t.Context(), "ListQueues", arguments{}, nil) == nil
		})
		sendOne(t, client.Endpoint)
		testenv.Must(t, cmd.Process.Signal(unix.SIGTERM))
		testenv.Must(t, <-ended)
	}
}

// The log and snapshots still get file descriptors while clients try to open more connections than the limit allows.
func TestFewDescriptors(t *testing.T) {
	testenv.RequireAll(t)
	const limit = 128
	n := start(t, fault.Options{Wrapper: after(fmt.Sprint("ulimit -n ", limit)), Flags: snapshotOften})
	q := openQueue(t, n.Endpoint(), "q") // q keeps its connection open
	var crowd []net.Conn
	connect := func() {
		conn, err := net.Dial("tcp", strings.TrimPrefix(n.Endpoint(), "http://"))
		testenv.Must(t, err)
		t.Cleanup(func() { conn.Close() })
		crowd = append(crowd, conn)
	}
	for range limit * 3 / 4 {
		connect()
	}
	client := newClient(t, n.Endpoint())
	ask := func() error { return client.Call(t.Context(), "ListQueues", arguments{}, nil) }
	await(t, "a client too many to be told so", func() bool {
		connect() // in case a connection slot has become free
		client.HTTP.CloseIdleConnections()
		refusal, ok := errors.AsType[*workload.RefusedError](ask())
		return ok && refusal.Status == http.StatusServiceUnavailable
	})
	for range limit {
		connect()
	}

	const sent = 6 // enough MiB to overflow a log segment
	for range sent {
		testenv.Must(t, q.send(strings.Repeat("x", 1<<20)))
	}
	n.awaitSnapshot()

	for _, conn := range crowd {
		conn.Close()
	}
	await(t, "a new client to be served", func() bool { return ask() == nil })
	n.expectMessages(sent)
	n.stop()
}
