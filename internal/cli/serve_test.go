package cli

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/clustercmd"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/wal"
)

// served is a complete broker that runs in the test process, started as main would start it.
type served struct {
	API, Admin string // base URLs of the two ports
	SQS        *sqs.Client

	t      *testing.T
	data   string
	cancel context.CancelFunc
	code   chan int
	log    *lockedBuffer
}

// serve starts a broker on a data directory and waits until it prints its addresses. The broker stops when the test
// ends.
func serve(t *testing.T, data string, args ...string) *served {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background()) // not t.Context, which is cancelled before cleanup functions run
	stdout, stdoutWriter := io.Pipe()
	s := &served{t: t, data: data, cancel: cancel, code: make(chan int, 1), log: &lockedBuffer{}}
	args = append([]string{
		"serve", "--json", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", "--disk-reserve", "1MiB",
	}, args...)
	go func() {
		code := Run(ctx, args, strings.NewReader(""), stdoutWriter, s.log)
		_ = stdoutWriter.Close()
		s.code <- code
	}()
	t.Cleanup(func() {
		s.stop()
		if t.Failed() {
			t.Logf("log of the broker:\n%s", s.log)
		}
	})
	line, err := bufio.NewReader(stdout).ReadBytes('\n')
	if err != nil {
		t.Fatalf("start broker: got no address: %v\n%s", err, s.log)
	}
	if err := json.Unmarshal(line, s); err != nil {
		t.Fatalf("start broker: got %q: %v", line, err)
	}
	s.SQS = sqs.NewFromConfig(aws.Config{
		Region:      "us-east-1",
		Credentials: credentials.NewStaticCredentialsProvider("any", "any", ""),
	}, func(o *sqs.Options) { o.BaseEndpoint = aws.String(s.API) })
	return s
}

// stop stops the broker as SIGTERM would, and returns its exit code. A shutdown that times out leaves the node running,
// so stop also waits until the data directory is unlocked for its next user.
func (s *served) stop() int {
	s.t.Helper()
	s.cancel()
	code := <-s.code
	s.code <- code
	if err := clitest.AwaitUnlocked(filepath.Join(s.data, wal.StableFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		s.t.Errorf("wait for the end of the node: %v", err)
	}
	return code
}

// checkNothingHeldUp checks that shutdown did not time out waiting for requests in progress.
func (s *served) checkNothingHeldUp() {
	s.t.Helper()
	if strings.Contains(s.log.String(), "requests still in progress") {
		s.t.Error("an answer held up the stop until it was given up")
	}
}

// command runs a command line in this process, checks its exit code, and returns its stdout followed by its stderr.
func command(t *testing.T, code int, args ...string) string {
	t.Helper()
	var stdout, stderr bytes.Buffer
	if got := Run(t.Context(), args, strings.NewReader(""), &stdout, &stderr); got != code {
		t.Errorf("%v: got exit %d, want %d: %s", args, got, code, stderr.String())
	}
	return stdout.String() + stderr.String()
}

// The node warns about a misspelled environment variable without logging its value, and does not warn about a variable
// that belongs to another command.
func TestUnknownVariables(t *testing.T) {
	t.Setenv("HOLDFAST_PURGE_WIAT", "secret")
	t.Setenv("HOLDFAST_BENCH_JSON", "report.json")
	t.Setenv("HOLDFAST_PURGE_WAIT", "2s")
	t.Setenv("HOLDFASTER", "1")
	s := serve(t, t.TempDir())
	var told []string
	for line := range strings.Lines(s.log.String()) {
		if strings.Contains(line, `"level":"WARN","msg":"environment variable ignored`) {
			told = append(told, line)
		}
	}
	if len(told) != 1 || !strings.Contains(told[0], `"variable":"HOLDFAST_PURGE_WIAT"`) || strings.Contains(told[0], "secret") {
		t.Errorf("got %q, want one warning of HOLDFAST_PURGE_WIAT", told)
	}
}

// get fetches url, checks the status, and returns the body.
func get(t *testing.T, client *http.Client, url string, status int) string {
	t.Helper()
	response, err := client.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	if response.StatusCode != status {
		t.Errorf("GET %s: got %s, want %d: %s", url, response.Status, status, body)
	}
	return string(body)
}

type lockedBuffer struct {
	mu     sync.Mutex
	buffer bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buffer.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buffer.String()
}

// A restart preserves messages, visibility timeouts, receipt handles and settings.
func TestRestart(t *testing.T) {
	t.Parallel()
	ctx, data := t.Context(), t.TempDir()
	first := serve(t, data, "--account", "111122223333")
	queue := createQueue(t, first, "orders", map[string]string{"VisibilityTimeout": "600"})
	for _, body := range []string{"held", "waiting"} {
		send(t, first, queue, body)
	}
	held := receive(t, first, queue, 1)[0]
	if code := first.stop(); code != 0 {
		t.Fatalf("stop: got exit %d, want 0", code)
	}

	second := serve(t, data, "--account", "444455556666") // the flag has no effect on a bootstrapped cluster
	url, err := second.SQS.GetQueueUrl(ctx, &sqs.GetQueueUrlInput{QueueName: aws.String("orders")})
	if err != nil {
		t.Fatal(err)
	}
	queue = *url.QueueUrl
	if want := second.API + "/111122223333/orders"; queue != want {
		t.Errorf("queue URL: got %s, want %s", queue, want)
	}
	rest := receive(t, second, queue, 10)
	if len(rest) != 1 || *rest[0].Body != opposite(*held.Body) {
		t.Errorf("got %d messages, want only the one that nobody held", len(rest))
	}
	_, err = second.SQS.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: &queue, ReceiptHandle: held.ReceiptHandle})
	if err != nil {
		t.Errorf("delete with the handle of before: %v", err)
	}
	attributes := getAttributes(t, second, queue)
	if got := attributes["ApproximateNumberOfMessagesNotVisible"]; got != "1" {
		t.Errorf("messages in flight: got %s, want 1", got)
	}
}

func opposite(body string) string {
	if body == "held" {
		return "waiting"
	}
	return "held"
}

func TestDataDirectoryInUse(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	serve(t, data)
	var stdout, stderr bytes.Buffer
	args := []string{"serve", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0"}
	if code := Run(t.Context(), args, strings.NewReader(""), &stdout, &stderr); code == 0 {
		t.Error("second node on the directory: got exit 0, want an error")
	}
	if !strings.Contains(stderr.String(), "another process") {
		t.Errorf("got %q, want a word about another process", stderr.String())
	}
}

func TestPortInUse(t *testing.T) {
	t.Parallel()
	first := serve(t, t.TempDir())
	out := command(t, cmdutil.ExitNo, "serve", "--data", t.TempDir(), "--listen", strings.TrimPrefix(first.API, "http://"))
	if !strings.Contains(out, "address already in use") {
		t.Errorf("got %q, want a word about the address", out)
	}
}

// On shutdown, waiting long polls promptly get an empty response, and their connections are closed.
func TestStopRespondsToWaitingPolls(t *testing.T) {
	t.Parallel()
	const polls = 50
	s := serve(t, t.TempDir())
	queue := createQueue(t, s, "quiet", nil)
	responses := make(chan error, polls)
	for range polls {
		go func() {
			out, err := s.SQS.ReceiveMessage(context.Background(),
				&sqs.ReceiveMessageInput{QueueUrl: &queue, WaitTimeSeconds: 20}, withoutRetry)
			if err == nil && len(out.Messages) > 0 {
				t.Errorf("got %d messages, want none", len(out.Messages))
			}
			responses <- err
		}()
	}
	waitForPolls(t, s, polls)
	if code := s.stop(); code != 0 {
		t.Errorf("got exit %d, want 0", code)
	}
	for range polls {
		if err := <-responses; err != nil {
			t.Errorf("parked poll: got %v, want an empty answer", err)
		}
	}
	s.checkNothingHeldUp()
}

func withoutRetry(o *sqs.Options) { o.Retryer = aws.NopRetryer{} }

// waitForPolls waits until exactly count long polls are waiting.
func waitForPolls(t *testing.T, s *served, count int) {
	t.Helper()
	waitForGroup(t, s, fmt.Sprintf("%d parked polls", count), func(g admin.Group) bool { return g.ParkedPolls == count })
}

// timeout bounds the wait for something that should happen immediately. It is long so that a stalled or overloaded
// machine does not fail the test.
const timeout = time.Minute

// waitForGroup polls the status of the raft group until the predicate accepts it.
func waitForGroup(t *testing.T, s *served, what string, is func(admin.Group) bool) admin.Group {
	t.Helper()
	for deadline := time.Now().Add(timeout); time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
		var status admin.Status
		if err := json.Unmarshal([]byte(get(t, http.DefaultClient, s.Admin+"/status", http.StatusOK)), &status); err != nil {
			t.Fatal(err)
		}
		if is(status.Groups[0]) {
			return status.Groups[0]
		}
	}
	t.Fatalf("got no %s in %v", what, timeout)
	panic("unreachable")
}

func TestSettingsAndStatusCommands(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir(), "--purge-wait", "17s")
	if got := command(t, 0, "settings", "get", "purge-wait", "--admin", s.Admin); got != "17s\n" {
		t.Errorf("settings get: got %q, want 17s", got)
	}
	if got, want := command(t, 0, "settings", "set", "purge-wait", "5s", "--admin", s.Admin), "purge-wait is 5s\n"; got != want {
		t.Errorf("settings set: got %q, want %q", got, want)
	}
	host := strings.TrimPrefix(s.Admin, "http://") // host:port, the form that serve --admin accepts
	if got := command(t, 0, "settings", "get", "--admin", host); !strings.Contains(got, "purge-wait ") {
		t.Errorf("settings get: got %q, want all settings", got)
	}
	if got := command(t, cmdutil.ExitNo, "settings", "set", "colour", "red", "--admin", s.Admin); !strings.Contains(got, "colour") {
		t.Errorf("settings set of an unknown one: got %q, want its name", got)
	}
	if got := command(t, cmdutil.ExitNo, "settings", "set", "purge-wait", "soon", "--admin", s.Admin); !strings.Contains(got, "soon") {
		t.Errorf("settings set of a bad value: got %q, want the value", got)
	}
	if got := command(t, 0, "status", "--admin", s.Admin); !strings.Contains(got, "leader") {
		t.Errorf("status: got %q, want a table", got)
	}
	both := command(t, cmdutil.ExitNo, "status", "--json", "--admin", s.Admin+",http://127.0.0.1:1")
	var nodes []clustercmd.NodeStatus
	if err := json.Unmarshal([]byte(both), &nodes); err != nil {
		t.Fatal(err)
	}
	if len(nodes) != 2 || nodes[0].Status == nil || nodes[1].Error == "" {
		t.Errorf("status of one node up and one down: got %s", both)
	}
}

// A node that is stopped during startup exits cleanly.
func TestStopDuringStart(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	var stdout, stderr bytes.Buffer
	args := []string{"serve", "--data", t.TempDir(), "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0"}
	if code := Run(ctx, args, strings.NewReader(""), &stdout, &stderr); code != 0 {
		t.Errorf("got exit %d, want 0: %s", code, stderr.String())
	}
}

// The startup message shows the region stored in the cluster; the --region flag only sets its initial value.
func TestAnnouncedRegion(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	serve(t, data, "--region", "eu-west-1").stop()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	stderr, writer := io.Pipe()
	code := make(chan int, 1)
	go func() {
		args := []string{"serve", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", "--disk-reserve", "1MiB", "--region", "us-west-2"}
		code <- Run(ctx, append(args, "--log-format", "text"), strings.NewReader(""), io.Discard, writer)
		_ = writer.Close()
	}()
	var try string
	for lines := bufio.NewScanner(stderr); try == "" && lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "try ") {
			try = lines.Text()
		}
	}
	cancel()
	go func() { _, _ = io.Copy(io.Discard, stderr) }() // drain the remaining output
	if got := <-code; got != 0 || !strings.Contains(try, " --region eu-west-1 ") {
		t.Errorf("got exit %d and %q, want the region in force", got, try)
	}
	if err := clitest.AwaitUnlocked(filepath.Join(data, wal.StableFile)); err != nil {
		t.Error(err)
	}
}
