package workcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/work"
)

const timeout = time.Minute

// scriptRunner returns a runner and the read end of its commands' output pipe. The pipe reaches EOF once the runner's
// stdout is closed and all processes have exited.
func scriptRunner(t *testing.T, script string) (*runner, *os.File) {
	output, stdout, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	output.SetReadDeadline(time.Now().Add(timeout))
	worker, stop := context.WithCancelCause(t.Context())
	t.Cleanup(func() { stop(nil); output.Close(); stdout.Close() })
	return &runner{
		argv: []string{shell, "-c", script}, stdout: stdout, stderr: stdout, log: slog.New(slog.DiscardHandler), worker: worker, stopWorker: stop,
	}, output
}

func expectNoProcessLeft(t *testing.T, r *runner, output *os.File) {
	t.Helper()
	r.stdout.(*os.File).Close()
	if _, err := io.ReadAll(output); err != nil {
		t.Errorf("a process is left: %v", err)
	}
}

func TestCommandResults(t *testing.T) {
	for script, want := range map[string]string{
		`exit 0`:                                "<nil>", // succeeds without reading its input
		`b=$(cat); test ${#b} -eq 1048576`:      "<nil>",
		`sleep 600 <&0 & exit 0`:                "<nil>",
		`exit 1`:                                "exit status 1",
		`kill -s KILL $$`:                       "signal: killed",
		`exit 65`:                               "permanent failure: exit status 65",
		`exit 69`:                               "throttled for 1m0s: exit status 69",
		`exit 127`:                              "deferred for 0s: exit status 127",
		`echo retry-after 5 >&3; exit 65`:       "retry after 5s",
		`printf 'defer 300' >&3`:                "deferred for 5m0s",
		`printf 'throttled 9\n%0999999d' 0 >&3`: "throttled for 9s",
		`echo permanent no such user >&3`:       "permanent failure: no such user",
		`echo deffer 5 >&3`:                     "invalid line",
		`echo defer -5 >&3`:                     "invalid line",
		`printf '\ndefer 5\n' >&3`:              "invalid line",
		`printf '%05000000d' 0 >&3`:             "invalid line",
	} {
		t.Run(script, func(t *testing.T) {
			r, output := scriptRunner(t, script)
			if got := fmt.Sprint(r.handle(t.Context(), &work.Message{Body: strings.Repeat("x", 1<<20)})); !strings.HasPrefix(got, want) {
				t.Errorf("got %s, want %s", got, want)
			}
			if stopped := errors.Is(context.Cause(r.worker), errCannotRun); stopped != (script == "exit 127") {
				t.Errorf("worker stopped: got %v", stopped)
			}
			expectNoProcessLeft(t, r, output)
		})
	}
}

func TestTerminatedCommandNeverSucceeds(t *testing.T) {
	for _, script := range []string{`trap 'exit 0' TERM; sleep 600 & echo; wait`, `trap '' TERM; echo; sleep 600`} {
		r, output := scriptRunner(t, script)
		go func() {
			output.Read(make([]byte, 1))
			r.stopWorker(work.ErrStopping)
		}()
		if err := r.handle(r.worker, &work.Message{}); !errors.Is(err, work.ErrStopping) {
			t.Errorf("%s: got %v, want ErrStopping", script, err)
		}
		expectNoProcessLeft(t, r, output)
	}
}

// outputAfterCancel cancels the handler after its command has written one byte, and returns the remaining output.
func outputAfterCancel(t *testing.T, r *runner, output *os.File) string {
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		output.Read(make([]byte, 1))
		cancel()
	}()
	if err := r.handle(ctx, &work.Message{}); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want context.Canceled", err)
	}
	r.stdout.(*os.File).Close()
	return string(testenv.Value(io.ReadAll(output)))
}

func TestChildOfAShellHasTimeToCleanUp(t *testing.T) {
	r, output := scriptRunner(t, `sh -c 'trap "sleep 0.2; echo clean; exit" TERM; echo; while :; do sleep 0.05; done'; exit`)
	if got := outputAfterCancel(t, r, output); !strings.Contains(got, "clean") {
		t.Errorf("the child was killed before it had cleaned up: %q", got)
	}
}

func TestCommandThatStartsItsOwnGroupIsTerminated(t *testing.T) {
	testenv.RequireAll(t)
	if _, err := exec.LookPath("timeout"); err != nil {
		t.Skip(err)
	}
	r, output := scriptRunner(t, `exec timeout 20 sh -c 'echo; sleep 10; echo survived'`)
	if got := outputAfterCancel(t, r, output); strings.Contains(got, "survived") {
		t.Errorf("the command ran to its end: %q", got)
	}
}

func TestCommandSignaledWithTheWorkerIsDeferred(t *testing.T) {
	r, _ := scriptRunner(t, `kill -s TERM $$`)
	r.stopWorker(nil)
	if got := fmt.Sprint(r.handle(t.Context(), &work.Message{})); !strings.HasPrefix(got, "deferred for 0s") {
		t.Errorf("got %s, want a deferral", got)
	}
}

func TestCommandWithoutAGuardIsLogged(t *testing.T) {
	for size, want := range map[int]bool{1: false, 4 << 20: true} {
		t.Setenv("SQS_ATTR_OUTER", strings.Repeat("x", size)) // only the guard process inherits this; 4 MiB makes its exec fail
		r, _ := scriptRunner(t, `cat`)
		var log strings.Builder
		r.log = slog.New(slog.NewTextHandler(&log, nil))
		if err := r.handle(t.Context(), &work.Message{}); err != nil || strings.Contains(log.String(), "guard") != want {
			t.Errorf("size %d: got %v and the log %q, want nil and a warning: %t", size, err, &log, want)
		}
	}
}

func TestEnvironment(t *testing.T) {
	m := &work.Message{
		ID: "id", Key: "key", ReceiveCount: 3, LastAttempt: true, GroupID: "g",
		SystemAttributes: map[string]string{"SentTimestamp": "17", "DeadLetterQueueSourceArn": "arn:aws:sqs:us-east-1:000000000000:orders"},
		Attributes:       map[string]types.MessageAttributeValue{"binary": {BinaryValue: []byte{1}}},
	}
	for name, value := range map[string]string{"trace-id.2": "$(x)\n", "a.b": "1", "A-B": "2", "nul": "\x00", "large": strings.Repeat("x", 8193)} {
		m.Attributes[name] = types.MessageAttributeValue{StringValue: aws.String(value)}
	}
	env, omitted := environment([]string{"HOME=/", "SQS_ATTR_OUTER=1"}, m)
	if want := []string{
		"HOME=/", "SQS_MESSAGE_ID=id", "SQS_IDEMPOTENCY_KEY=key", "SQS_RECEIVE_COUNT=3", "SQS_LAST_ATTEMPT=1", "SQS_SENT_MS=17",
		"SQS_GROUP_ID=g", "SQS_SOURCE_QUEUE=orders", "SQS_ATTR_TRACE_ID_2=$(x)\n",
	}; !slices.Equal(env, want) {
		t.Errorf("got %q, want %q", env, want)
	}
	if want := []string{"A-B", "a.b", "binary", "large", "nul"}; !slices.Equal(omitted, want) {
		t.Errorf("omitted: got %q, want %q", omitted, want)
	}
}
