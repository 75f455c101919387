package holdfasttest_test

import (
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

// ephemeral returns the command that tests in other languages run, with dir as its working and temporary directory.
func ephemeral(t *testing.T, dir string, flags ...string) *exec.Cmd {
	command := exec.CommandContext(t.Context(), os.Getenv("HOLDFAST_BIN"), append([]string{"serve", "--ephemeral", "--port-file", "port"}, flags...)...)
	command.Dir, command.Env = dir, []string{"TMPDIR=" + dir, "PATH=" + os.Getenv("PATH")}
	return command
}

// start starts a broker and returns its URL.
func start(t *testing.T, command *exec.Cmd) string {
	t.Helper()
	testenv.Must(t, command.Start())
	var port []byte
	await(t, "the port file", func() bool {
		var err error
		port, err = os.ReadFile(filepath.Join(command.Dir, "port"))
		return err == nil
	})
	return "http://127.0.0.1:" + strings.TrimSpace(string(port))
}

// live starts a broker, creates a queue and stops the broker. It returns the time from startup to the response.
func live(t *testing.T, command *exec.Cmd) time.Duration {
	t.Helper()
	began := time.Now()
	response, err := http.PostForm(start(t, command), url.Values{"Action": {"CreateQueue"}, "QueueName": {"q"}})
	testenv.Must(t, err)
	took := time.Since(began)
	response.Body.Close()
	if response.StatusCode != http.StatusOK {
		t.Errorf("first answer: got %s", response.Status)
	}
	testenv.Must(t, command.Process.Signal(syscall.SIGTERM))
	testenv.Must(t, command.Wait())
	return took
}

func checkHolds(t *testing.T, dir string, want ...string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	testenv.Must(t, err)
	if !slices.EqualFunc(entries, want, func(entry os.DirEntry, name string) bool { return entry.Name() == name }) {
		t.Fatalf("%s: got %v, want %v", dir, entries, want)
	}
}

func TestStartsInARow(t *testing.T) {
	starts := testenv.Size(t, 10, 10, 1000)
	dir := t.TempDir()
	var times []time.Duration
	for range starts {
		times = append(times, live(t, ephemeral(t, dir)))
		checkHolds(t, dir)
	}
	slices.Sort(times)
	t.Logf("%d starts, until the first answer: p50 %v, p99 %v", starts, times[starts/2], times[starts*99/100])
}

func TestUsersDataAreLeftAlone(t *testing.T) {
	dir := t.TempDir()
	data := filepath.Join(dir, "holdfast-data")
	testenv.Must(t, os.MkdirAll(filepath.Join(data, "mine"), 0o700))
	for _, variables := range [][]string{nil, {"HOLDFAST_DATA=" + data}, {"TMPDIR=" + data}} {
		command := ephemeral(t, dir)
		command.Env = append(command.Env, variables...)
		live(t, command)
		checkHolds(t, dir, "holdfast-data")
		checkHolds(t, data, "mine")
	}
}

func TestRepeatedSignalsLeaveNothing(t *testing.T) {
	dir := t.TempDir()
	command := ephemeral(t, dir)
	start(t, command)
	go command.Wait()
	await(t, "the end of the broker", func() bool { return command.Process.Signal(syscall.SIGTERM) != nil })
	checkHolds(t, dir)
}

func TestFailedStartLeavesNothing(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	testenv.Must(t, err)
	defer taken.Close()
	dir := t.TempDir()
	if output, err := ephemeral(t, dir, "--listen", taken.Addr().String()).CombinedOutput(); !strings.Contains(string(output), "in use") {
		t.Errorf("got %v, %s; want a port in use", err, output)
	}
	checkHolds(t, dir)
}

func TestOnlyTheClosingOfTheLogIsSynced(t *testing.T) {
	testenv.RequireAll(t)
	var calls strings.Builder
	command := ephemeral(t, t.TempDir())
	command.Path, command.Stderr = tool.Path(t, "strace"), &calls
	command.Args = append([]string{command.Path, "--daemonize", "--follow-forks", "--trace=fsync,fdatasync"}, command.Args...)
	live(t, command)
	if got := strings.Count(calls.String(), "sync("); got > 1 || !strings.Contains(calls.String(), "+++ exited") {
		t.Errorf("got %d syncs, want a trace with at most 1:\n%s", got, &calls)
	}
}
