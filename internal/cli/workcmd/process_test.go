package workcmd

import (
	"bufio"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/holdfasttest"
	"holdfast.internal/internal/testutil/testenv"
)

// TestProcess runs the real binary as broker and as worker.
func TestProcess(t *testing.T) {
	binary := testenv.Value(testenv.Broker(t.TempDir()))
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") || strings.HasPrefix(name, "HOLDFAST_WORK_") {
			t.Setenv(name, "")
			os.Unsetenv(name)
		}
	}
	t.Setenv("HOLDFAST_BIN", binary)
	broker := holdfasttest.Start(t)
	for name, test := range map[string]func(*queue){
		"name-url-arn": testQueueForms, "results": testResults, "missing-program": testMissingProgram, "ctrl-c": testCtrlC,
		"second-signal": testSecondSignal, "killed": testKilledWorker, "suspended": testSuspendedWorker, "restarts": testRestarts,
		"hangup": testHangup, "nohup": testNohup, "timeout": testTimeout, "admin-port": func(q *queue) { testAdminPort(q, broker.AdminURL) },
	} {
		t.Run(name, func(t *testing.T) {
			q := &queue{T: t, binary: binary, endpoint: broker.URL, client: sqs.NewFromConfig(broker.Config), name: name}
			q.dead = *testenv.Value(q.client.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: aws.String(name + "-dead")})).QueueUrl
			q.url = *testenv.Value(q.client.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: &name, Attributes: map[string]string{
				"RedrivePolicy": fmt.Sprintf(`{"deadLetterTargetArn":%q,"maxReceiveCount":2}`, q.attributes(q.dead)["QueueArn"]),
			}})).QueueUrl
			test(q)
		})
	}
}

func testQueueForms(q *queue) {
	for _, form := range []string{q.name, q.url, q.attributes(q.url)["QueueArn"]} {
		q.send("a b\n")
		w := q.startOn(form, "--once", "--", shell, "-c", `cat; echo "$1|$2|$SQS_RECEIVE_COUNT"`, "sh", " x,y ", "--once")
		w.await("a b")
		w.await(" x,y |--once|1")
		w.expectExit(0)
	}
	q.expectCounts(0, 0, 0)
	q.start("--once", "--visibility-timeout=3s", "--exec", "true").expectExit(1)
}

func testResults(q *queue) {
	q.send("exit 65", `test "$SQS_LAST_ATTEMPT" || { echo retry-after 1 >&3; exit 1; }; echo retried`)
	w := q.start("--metrics=127.0.0.1:0", "--visibility-timeout=6s", "--exec", `eval "$(cat)"`)
	_, address, _ := strings.Cut(w.await("serving metrics"), "address=")
	w.await("retried")
	want := fmt.Sprintf(`holdfast_work_messages_total{outcome="failed",queue=%q} 2`, q.name)
	for deadline := time.Now().Add(timeout); ; time.Sleep(10 * time.Millisecond) {
		response := testenv.Value(http.Get("http://" + address + "/metrics"))
		metrics := string(testenv.Value(io.ReadAll(response.Body)))
		if response.Body.Close(); strings.Contains(metrics, want) {
			break
		} else if time.Now().After(deadline) {
			q.Fatalf("want %s in:\n%s", want, metrics)
		}
	}
	w.signal(syscall.SIGTERM)
	w.expectExit(0)
	q.expectCounts(0, 0, 1)
}

func testMissingProgram(q *queue) {
	q.send("a", "b", "c")
	missing := filepath.Join(q.TempDir(), "missing")
	q.start("--", missing).expectExit(2)
	q.start("--exec", missing).expectExit(2)
	q.expectReleased(3)
}

func testCtrlC(q *queue) {
	q.send("m")
	gate := filepath.Join(q.TempDir(), "gate")
	w := q.start("--concurrency=1", "--exec", fmt.Sprintf(`echo running; until test -e %q; do sleep 0.05; done`, gate))
	w.await("running")
	syscall.Kill(-w.Process.Pid, syscall.SIGTERM) // signal the whole group, as a terminal does; not SIGINT, which may be ignored here
	w.await("worker is stopping")
	os.WriteFile(gate, nil, 0o600)
	w.expectExit(0)
	q.expectCounts(0, 0, 0)
}

func testHangup(q *queue) {
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP) // so that the worker does not inherit an ignored SIGHUP
	defer signal.Stop(hangups)
	q.send("m")
	gate := filepath.Join(q.TempDir(), "gate")
	w := q.start("--concurrency=1", "--exec", fmt.Sprintf(`echo running; until test -e %q; do sleep 0.05; done; sleep 0.2`, gate))
	w.await("running")
	w.signal(syscall.SIGHUP)
	w.await("worker is stopping")
	w.signal(syscall.SIGHUP)
	os.WriteFile(gate, nil, 0o600)
	w.expectExit(0)
	q.expectCounts(0, 0, 0)
}

func testNohup(q *queue) {
	signal.Ignore(syscall.SIGHUP)
	defer signal.Reset(syscall.SIGHUP)
	w := q.start("--exec", "cat")
	w.await("worker started")
	w.signal(syscall.SIGHUP)
	q.send("still running\n")
	w.await("still running")
}

func testTimeout(q *queue) {
	q.send("m")
	q.start("--once", "--timeout=100ms", "--exec", "sleep 600").await("--timeout elapsed")
}

func testAdminPort(q *queue, adminURL string) {
	q.endpoint = adminURL
	w := q.start("--exec", "true")
	if line := w.await("receive "); !strings.Contains(line, "not the admin port") {
		q.Fatalf("got %s, want an error that names the admin port", line)
	}
	w.expectExit(1)
}

func testSecondSignal(q *queue) {
	q.send("m")
	w := q.start("--concurrency=1", "--stop-timeout=1h", "--exec", "echo running; sleep 600")
	w.await("running")
	w.signal(syscall.SIGTERM)
	w.await("worker is stopping")
	w.signal(syscall.SIGTERM)
	w.expectExit(1)
	q.expectReleased(1)
}

func testKilledWorker(q *queue) {
	q.send("m")
	w := q.start("--exec", "cat >/dev/null; sleep 600 & echo running; wait") // stdin is written only once the guard process runs
	w.await("running")
	w.signal(syscall.SIGKILL)
	w.expectExit(-1)
	q.expectCounts(0, 1, 0)
}

func testSuspendedWorker(q *queue) {
	q.send("m")
	w := q.start("--once", "--visibility-timeout=4s", "--exec", "echo running; sleep 600")
	w.await("running")
	w.signal(syscall.SIGSTOP)
	if taken := q.receive(20); len(taken) != 1 {
		q.Fatalf("another consumer got %d messages, want 1", len(taken))
	}
	w.signal(syscall.SIGCONT)
	w.await("visibility timeout lost")
	w.expectExit(0)
	q.expectCounts(0, 1, 0)
}

func testRestarts(q *queue) {
	random := rand.New(rand.NewPCG(1, 2))
	for range testenv.Size(q.T, 5, 20, 200) {
		for waiting := testenv.Value(strconv.Atoi(q.attributes(q.url)["ApproximateNumberOfMessages"])); waiting < 100; waiting++ {
			q.send("m")
		}
		w := q.start("--stop-timeout=0", "--exec", `test "$SQS_RECEIVE_COUNT" = 1 || exit 65; sleep 0.02`)
		w.await("worker started")
		time.Sleep(time.Duration(random.IntN(100)) * time.Millisecond)
		w.signal(syscall.SIGTERM)
		w.wait()
		q.expectCounts(testenv.Value(strconv.Atoi(q.attributes(q.url)["ApproximateNumberOfMessages"])), 0, 0)
	}
}

// queue is a test queue whose redrive policy has a maxReceiveCount of 2.
type queue struct {
	*testing.T
	binary, endpoint string
	client           *sqs.Client
	name, url, dead  string
}

func (q *queue) send(bodies ...string) {
	for _, body := range bodies {
		testenv.Value(q.client.SendMessage(q.Context(), &sqs.SendMessageInput{QueueUrl: &q.url, MessageBody: &body}))
	}
}

func (q *queue) receive(wait int32) []types.Message {
	return testenv.Value(q.client.ReceiveMessage(q.Context(), &sqs.ReceiveMessageInput{
		QueueUrl: &q.url, MaxNumberOfMessages: 10, VisibilityTimeout: 600, WaitTimeSeconds: wait,
		MessageSystemAttributeNames: []types.MessageSystemAttributeName{"All"},
	})).Messages
}

func (q *queue) attributes(url string) map[string]string {
	return testenv.Value(q.client.GetQueueAttributes(q.Context(), &sqs.GetQueueAttributesInput{QueueUrl: &url, AttributeNames: []types.QueueAttributeName{"All"}})).Attributes
}

func (q *queue) expectCounts(visible, hidden, dead int) {
	q.Helper()
	const count = "ApproximateNumberOfMessages"
	a := q.attributes(q.url)
	if got, want := a[count]+" "+a[count+"NotVisible"]+" "+q.attributes(q.dead)[count], fmt.Sprint(visible, hidden, dead); got != want {
		q.Errorf("visible, hidden and dead messages: got %s, want %s", got, want)
	}
}

// expectReleased checks that n messages are visible, and that earlier receives did not raise their receive counts.
func (q *queue) expectReleased(n int) {
	q.Helper()
	q.expectCounts(n, 0, 0)
	for _, m := range q.receive(0) {
		if count := m.Attributes["ApproximateReceiveCount"]; count != "1" {
			q.Errorf("receive count: got %s, want 1", count)
		}
	}
}

// process is a running "holdfast work" process.
type process struct {
	*exec.Cmd
	t      *testing.T
	output *bufio.Scanner
}

func (q *queue) start(args ...string) *process { return q.startOn(q.name, args...) }

func (q *queue) startOn(queue string, args ...string) *process {
	output, stdout, err := os.Pipe()
	if err != nil {
		q.Fatal(err)
	}
	defer stdout.Close()
	output.SetReadDeadline(time.Now().Add(timeout))
	cmd := exec.Command(q.binary, append([]string{"work", queue, "--endpoint", q.endpoint}, args...)...)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = stdout, stdout, &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		q.Fatal(err)
	}
	q.Cleanup(func() { cmd.Process.Kill(); cmd.Wait(); output.Close() })
	return &process{cmd, q.T, bufio.NewScanner(output)}
}

func (p *process) signal(s syscall.Signal) { p.Process.Signal(s) }

// await returns the next line of output that contains text.
func (p *process) await(text string) string {
	p.t.Helper()
	for p.output.Scan() {
		if p.t.Log(p.output.Text()); strings.Contains(p.output.Text(), text) {
			return p.output.Text()
		}
	}
	p.t.Fatalf("no line with %q: %v", text, p.output.Err())
	return ""
}

// wait waits until the worker and all its child commands, which share its output pipe, have exited.
func (p *process) wait() {
	p.t.Helper()
	for p.output.Scan() {
		p.t.Log(p.output.Text())
	}
	if err := p.output.Err(); err != nil {
		p.t.Fatalf("a process is still running: %v", err)
	}
	p.Wait()
}

func (p *process) expectExit(code int) {
	p.t.Helper()
	if p.wait(); p.ProcessState.ExitCode() != code {
		p.t.Errorf("got %v, want exit code %d", p.ProcessState, code)
	}
}
