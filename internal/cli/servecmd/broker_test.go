package servecmd

import (
	"bufio"
	"context"
	"errors"
	"io"
	"log/slog"
	"math"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"
	"time"

	"holdfast.internal/cluster/host"
	"holdfast.internal/httpapi"
	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// After a fatal error, a node closes its connections before it exits, and exits even if writing its last log line
// blocks.
func TestFailStop(t *testing.T) {
	api, err := httpapi.New(stoppedClock{}, httpapi.Config{})
	if err != nil {
		t.Fatal(err)
	}
	stuck := make(chan struct{})
	exited := make(chan int, 2)
	b := &broker{
		log:   slog.New(slog.NewTextHandler(stuckWriter(stuck), nil)),
		exit:  func(code int) { exited <- code },
		api:   api,
		admin: &http.Server{ReadHeaderTimeout: time.Minute},
	}
	if err := b.listen(&serveFlags{Listen: "127.0.0.1:0", Admin: "127.0.0.1:0"}); err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 2)
	go func() { served <- b.api.Serve(b.apiPort) }()
	go func() { served <- b.admin.Serve(b.adminPort) }()
	clients := []net.Conn{beginRequest(t, b.apiPort), beginRequest(t, b.adminPort)}

	failed := make(chan struct{})
	go func() {
		defer close(failed)
		b.failStop(4, errors.New("fsync: input/output error"))
	}()
	for _, client := range clients {
		if _, err := client.Read(make([]byte, 1)); err == nil || errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("read: got error %v, want the end of the connection", err)
		}
		if _, err := net.DialTimeout("tcp", client.RemoteAddr().String(), time.Second); err == nil {
			t.Error("dial: got a connection, want a closed port")
		}
	}
	if code := <-exited; code != 4 {
		t.Errorf("got exit %d, want 4", code)
	}
	close(stuck)
	<-failed
	for range 2 {
		<-served
	}
}

// A fatal error determines the exit code. Neither the goroutine that sees the ports close nor a shutdown already in
// progress may exit first with a different code.
func TestFailStopDecidesTheExitCode(t *testing.T) {
	for name, ask := range map[string]func(stop func()){
		"a port has ended":    func(func()) {},
		"it was told to stop": func(stop func()) { stop() },
	} {
		api, err := httpapi.New(stoppedClock{}, httpapi.Config{})
		if err != nil {
			t.Fatal(err)
		}
		b := &broker{
			log: slog.New(slog.DiscardHandler), exit: func(int) {}, api: api, admin: &http.Server{ReadHeaderTimeout: time.Minute},
			stopped: make(chan struct{}), ended: make(chan error, 2), hangup: make(chan os.Signal, 1),
		}
		if err := b.listen(&serveFlags{Listen: "127.0.0.1:0", Admin: "127.0.0.1:0"}); err != nil {
			t.Fatal(err)
		}
		go func() { b.ended <- b.api.Serve(b.apiPort) }()
		go func() { b.ended <- b.admin.Serve(b.adminPort) }()
		ctx, stop := context.WithCancel(t.Context())
		b.failStop(4, errors.New("fsync: input/output error"))
		ask(stop)
		if err := b.wait(ctx); cmdutil.ExitCode(err) != 4 {
			t.Errorf("%s: got exit %d (%v), want 4", name, cmdutil.ExitCode(err), err)
		}
		stop()
	}
}

// stoppedClock implements just enough of Broker for responses that need no broker state.
type stoppedClock struct{ httpapi.Broker }

func (stoppedClock) Now() sqs.Time { return 0 }

// beginRequest returns a connection with a request in progress: the server has responded to one request, and the first
// byte of the next has been sent.
func beginRequest(t *testing.T, port net.Listener) net.Conn {
	t.Helper()
	client, err := net.Dial("tcp", port.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	if err := client.SetDeadline(time.Now().Add(timeout)); err != nil {
		t.Fatal(err)
	}
	if _, err := io.WriteString(client, "GET /health/live HTTP/1.1\r\nHost: x\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	response, err := http.ReadResponse(bufio.NewReader(client), nil)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	if _, err := io.WriteString(client, "G"); err != nil {
		t.Fatal(err)
	}
	return client
}

// stuckWriter blocks every write until the channel is closed.
type stuckWriter chan struct{}

func (w stuckWriter) Write(p []byte) (int, error) {
	<-w
	return len(p), nil
}

func TestLimitMemory(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	available, _ := host.Memory()
	half := cmdutil.ByteSize(available / 2)
	for _, tt := range []struct {
		name                      string
		flag, byHand, state, heap cmdutil.ByteSize
		says                      string
	}{
		{"default", 0, 0, half, half + half/2, ""},
		{"flag", 2 << 30, 0, 2 << 30, 3 << 30, ""},
		{"flag and GOMEMLIMIT", 2 << 30, 1 << 30, 2 << 30, 1 << 30, "lower --memory"},
		{"flag and a larger GOMEMLIMIT", 64 << 20, 1 << 30, 64 << 20, 1 << 30, ""},
		{"GOMEMLIMIT", 0, 512 << 20, 256 << 20, 384 << 20, "source=GOMEMLIMIT"},
		{"tiny GOMEMLIMIT", 0, 16 << 20, minMemory, 16 << 20, "source=GOMEMLIMIT"},
		{"GOMEMLIMIT beyond the machine", 0, 1 << 60, half, half + half/2, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Setenv("GOMEMLIMIT", "")
			debug.SetMemoryLimit(math.MaxInt64)
			if tt.byHand > 0 {
				t.Setenv("GOMEMLIMIT", tt.byHand.String())
				debug.SetMemoryLimit(int64(tt.byHand)) // the Go runtime applies GOMEMLIMIT only at startup
			}
			var log strings.Builder
			state := limitMemory(tt.flag, slog.New(slog.NewTextHandler(&log, nil)))
			if heap := cmdutil.ByteSize(debug.SetMemoryLimit(-1)); state != tt.state || heap != tt.heap {
				t.Errorf("got %s for the state and %s for the heap, want %s and %s", state, heap, tt.state, tt.heap)
			}
			if !strings.Contains(log.String(), tt.says) {
				t.Errorf("got log %q, want %q in it", &log, tt.says)
			}
		})
	}
}

func TestGCPercent(t *testing.T) {
	for _, test := range []struct {
		live uint64
		want int
	}{
		{0, 100},
		{192 << 20, 100},
		{193 << 20, 90},
		{512 << 20, 30},
		{1 << 30, 20},
		{64 << 30, 20},
	} {
		if got := gcPercent(test.live); got != test.want {
			t.Errorf("%d bytes alive: got %d, want %d", test.live, got, test.want)
		}
	}
}

// A SIGHUP during startup is handled once the node has started, and does not kill the process.
func TestHangupDuringStart(t *testing.T) {
	seen := make(chan os.Signal, 1) // keeps SIGHUP from killing the test process
	signal.Notify(seen, syscall.SIGHUP)
	defer signal.Stop(seen)
	hangsUp := writerFunc(func(line []byte) {
		if strings.Contains(string(line), "node started") {
			clitest.HangUp(t)
			<-seen
		}
	})
	data := t.TempDir()
	f := newServeFlags(t, "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", "--disk-reserve", "1MiB")
	b, err := startBroker(t.Context(), f, slog.New(slog.NewTextHandler(hangsUp, nil)))
	if err != nil {
		t.Fatal(err)
	}
	select {
	case <-b.hangup:
	case <-time.After(timeout):
		t.Error("the hangup was lost")
	}
	b.stop()
	if err := clitest.AwaitUnlocked(filepath.Join(data, wal.StableFile)); err != nil {
		t.Errorf("wait for the end of the node: %v", err)
	}
}

// writerFunc adapts a function to io.Writer, so that it is called with each log line.
type writerFunc func(line []byte)

func (w writerFunc) Write(line []byte) (int, error) {
	w(line)
	return len(line), nil
}
