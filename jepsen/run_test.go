package jepsen_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/workload"
)

const toolSecret = "not-for-reports"

// tool runs `holdfast jepsen` in a directory, as if from a terminal.
type tool struct {
	t           *testing.T
	dir         string
	interruptAt string         // signal the process when its progress output shows this text, and again at the next line
	signal      syscall.Signal // sent in place of Ctrl-C, because a test in the background ignores SIGINT
}

// expect runs the command line, checks the exit code and verdict, and returns the report and the progress output.
func (h tool) expect(verdict, line string) (stdout, stderr string) {
	h.t.Helper()
	ctx, cancel := context.WithTimeout(h.t.Context(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, binary, strings.Fields("jepsen "+line)...)
	cmd.Dir, cmd.SysProcAttr = h.dir, &syscall.SysProcAttr{Setsid: true}
	cmd.Env = append(os.Environ(), "AWS_ACCESS_KEY_ID=tester", "AWS_SECRET_ACCESS_KEY="+toolSecret, "AWS_SESSION_TOKEN=")
	var report, progress strings.Builder
	cmd.Stdout = &report
	pipe, err := cmd.StderrPipe()
	testenv.Must(h.t, err)
	testenv.Must(h.t, cmd.Start())
	for lines, presses := bufio.NewScanner(pipe), 0; lines.Scan(); {
		fmt.Fprintln(&progress, lines.Text())
		if h.interruptAt != "" && presses < 2 && strings.Contains(progress.String(), h.interruptAt) {
			presses++
			syscall.Kill(-cmd.Process.Pid, h.signal)
		}
	}
	cmd.Wait()
	code := map[string]int{"valid": 0, "violation": 1, "unknown": 2, "error": 3, "usage": 64}[verdict]
	last := regexp.MustCompile(`\nverdict: ` + verdict + `  seed=\d+ ops=\d+ leader-changes=\d+\n$`)
	if cmd.ProcessState.ExitCode() != code || verdict != "usage" && !last.MatchString(report.String()) {
		h.t.Fatalf("%s: got %s, want %s:\n%s%s", line, cmd.ProcessState, verdict, &progress, &report)
	}
	return report.String(), progress.String()
}

func expectText(t *testing.T, text, want string) {
	t.Helper()
	if !strings.Contains(text, want) {
		t.Errorf("want %q in:\n%s", want, text)
	}
}

// startBehind starts a node behind a proxy. The proxy forwards every request that intercept does not handle.
func startBehind(t *testing.T, intercept func(http.ResponseWriter, *http.Request) bool) (node, proxy string) {
	t.Helper()
	n, err := fault.Start(t.Context(), fault.Options{Binary: binary, DataDir: t.TempDir(), Flags: []string{"--disk-reserve", "1MiB"}})
	testenv.Must(t, err)
	t.Cleanup(func() { n.Kill() })
	target, err := url.Parse(n.Endpoint())
	testenv.Must(t, err)
	forward := httputil.NewSingleHostReverseProxy(target)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !intercept(w, r) {
			forward.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	return n.Endpoint(), server.URL
}

func TestRunLeavesAnExistingClusterAsItWas(t *testing.T) {
	requireAll(t)
	node, endpoint := startBehind(t, func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodPost {
			expectText(t, r.Header.Get("Authorization"), "Credential=tester/")
		}
		return false
	})
	ask := func(service, form string) string {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, node+"/?"+form, nil)
		testenv.Must(t, err)
		request.Header.Set("Authorization", "AWS4-HMAC-SHA256 Credential=tester/20260101/us-east-1/"+service+"/aws4_request, SignedHeaders=host, Signature=0")
		resp, err := http.DefaultClient.Do(request)
		testenv.Must(t, err)
		defer resp.Body.Close()
		body, err := io.ReadAll(resp.Body)
		testenv.Must(t, err)
		response, _, _ := strings.Cut(string(body), "<ResponseMetadata>")
		return response
	}
	list := func() string {
		return ask("sqs", "Action=ListQueues") + ask("sns", "Version=2010-03-31&Action=ListTopics") + ask("sns", "Version=2010-03-31&Action=ListSubscriptions")
	}
	ask("sqs", "Action=CreateQueue&QueueName=jepsen-orders")
	ask("sns", "Version=2010-03-31&Action=CreateTopic&Name=jepsen-news")
	before := list()
	expectText(t, before, "jepsen-orders")
	expectText(t, before, "jepsen-news")

	h := tool{t, t.TempDir(), "ops=", syscall.SIGTERM}
	h.expect("unknown", "run --time 1h --out run --no-faults --endpoint "+endpoint+","+endpoint)
	if after := list(); after != before {
		t.Errorf("got %s, want %s", after, before)
	}
	files, err := filepath.Glob(filepath.Join(h.dir, "run", "*"))
	testenv.Must(t, err)
	for _, file := range files {
		if text, err := os.ReadFile(file); err != nil || strings.Contains(string(text), toolSecret) {
			t.Errorf("%s: has the secret key, or %v", file, err)
		}
	}
}

func passOn(http.ResponseWriter, *http.Request) bool { return false }

func expectNoQueues(t *testing.T, endpoint string) {
	t.Helper()
	var list struct{ QueueUrls []string }
	testenv.Must(t, (&workload.Client{Endpoint: endpoint, Timeout: time.Minute}).Call(t.Context(), "ListQueues", struct{}{}, &list))
	if len(list.QueueUrls) > 0 {
		t.Errorf("queues are left: %v", list.QueueUrls)
	}
}

func TestRunWithoutATerminalCleansUpAfterAHangup(t *testing.T) {
	requireAll(t)
	// Under nohup the child would inherit an ignored SIGHUP. Handle the signal here, so that exec resets it.
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	defer signal.Stop(hangups)
	node, _ := startBehind(t, passOn)
	tool{t, t.TempDir(), "ops=", syscall.SIGHUP}.expect("unknown", "run --time 1h --rate 10 --workloads reads --no-faults --endpoint "+node)
	expectNoQueues(t, node)
}

func TestRunRefusesEndpointsThatAreNotOneCluster(t *testing.T) {
	shareMachine(t)
	one, _ := startBehind(t, passOn)
	other, noAPI := startBehind(t, func(w http.ResponseWriter, _ *http.Request) bool {
		http.Error(w, "{}", http.StatusNotFound)
		return true
	})
	for second, want := range map[string]string{other: " cannot find a queue", noAPI: " does not serve SQS"} {
		report, _ := tool{t: t, dir: t.TempDir()}.expect("error", "run --no-faults --endpoint "+one+","+second)
		expectText(t, report, second+want)
	}
	expectNoQueues(t, one)
	expectNoQueues(t, other)
}

func TestRunStopsAtTheFirstViolation(t *testing.T) {
	requireAll(t)
	_, endpoint := startBehind(t, func(w http.ResponseWriter, r *http.Request) bool {
		if r.Header.Get("X-Amz-Target") != "AmazonSQS.DeleteMessage" {
			return false
		}
		io.WriteString(w, "{}")
		return true
	})
	h := tool{t: t, dir: t.TempDir()}
	soaked, _ := h.expect("violation", "soak --seed 7 --time 1h --workloads standard --ledger ledger --out . --no-faults --endpoint "+endpoint)
	expectText(t, soaked, "P11-delete")
	checked, _ := h.expect("violation", "check seed-7")
	expectText(t, soaked, checked)
	ledger, err := os.ReadFile(filepath.Join(h.dir, "ledger"))
	testenv.Must(t, err)
	expectText(t, string(ledger), `"violation"`)

	h.expect("usage", "run --mode loopback --out seed-7")
	h.expect("usage", "replay seed-7")
	replayed, _ := h.expect("violation", "replay seed-7 --endpoint "+endpoint)
	expectText(t, replayed, "violation: 1 of 1")

	testenv.Must(t, os.Truncate(filepath.Join(h.dir, "seed-7", "history.jsonl"), 0))
	h.expect("error", "check seed-7")
}

func TestRunThatCoversTooLittleIsUnknown(t *testing.T) {
	requireAll(t)
	report, progress := tool{t: t, dir: t.TempDir()}.expect("unknown", "run --mode loopback --no-faults --workloads standard --time 2s --rate 1 --encrypted-nodes 2")
	expectText(t, report, "2 of 3 nodes encrypted")
	expectText(t, report, "only ")
	var began, ended float64
	for line := range strings.Lines(progress) {
		if strings.Contains(line, "s  setting up") {
			fmt.Sscanf(line, "%fs", &began)
		} else if strings.Contains(line, "s  draining") {
			fmt.Sscanf(line, "%fs", &ended)
		}
	}
	if ended-began < 3.8 { // the times are rounded
		t.Errorf("got %.1f s under load, want twice the time:\n%s", ended-began, progress)
	}
}

func TestInterruptedRunLeavesOnlyItsReport(t *testing.T) {
	requireAll(t)
	h := tool{t, t.TempDir(), "pause-long injected", syscall.SIGTERM}
	report, _ := h.expect("unknown", "run --faults pause-long --workloads standard --rate 20 --out run")
	expectText(t, report, "interrupted")
	if _, err := os.Stat(filepath.Join(h.dir, "run", "data")); !os.IsNotExist(err) {
		t.Errorf("data of the nodes: got %v, want it gone", err)
	}
	if mounts, _ := os.ReadFile("/proc/mounts"); strings.Contains(string(mounts), h.dir) {
		t.Errorf("disks are left:\n%s", mounts)
	}
	if again, _ := h.expect("unknown", "check run"); again != report {
		t.Errorf("check: got\n%s\nwant\n%s", again, report)
	}
}

func TestRunSkipsWorkloadsThatAReleaseLacks(t *testing.T) {
	requireAll(t)
	h, run := tool{t: t, dir: t.TempDir()}, "run --mode loopback --no-faults --binary "+releasedBinary(t, "0ed1598")
	report, _ := h.expect("error", run+" --workloads mappings")
	expectText(t, report, "workload mappings requires state version 5, and the cluster has 4")

	h.interruptAt, h.signal = "setting up", syscall.SIGTERM
	_, progress := h.expect("unknown", run+" --workloads sqs")
	expectText(t, progress, "skipping: workload controls")
}
