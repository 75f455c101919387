package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cli/queuecmd"
)

// cli runs a command against the node. The line is split at spaces, and the arguments in more are appended unsplit.
func (p *patient) cli(code int, line string, more ...string) string {
	p.t.Helper()
	return command(p.t, code, slices.Concat(strings.Fields(line), more, []string{"--admin", p.Admin})...)
}

// pipe runs a command with the given standard input and output, and returns its exit code.
func (p *patient) pipe(stdin string, stdout io.Writer, line string) int {
	return Run(p.t.Context(), strings.Fields(line+" --admin "+p.Admin), strings.NewReader(stdin), stdout, io.Discard)
}

// take receives and deletes one message.
func (p *patient) take(queue string) (m queuecmd.ReceivedMessage) {
	p.t.Helper()
	var stdout bytes.Buffer
	if code := p.pipe("", &stdout, "queue receive --delete --json "+queue); code != 0 {
		p.t.Fatalf("receive from %s: got exit %d", queue, code)
	}
	p.must(json.Unmarshal(stdout.Bytes(), &m))
	return m
}

func TestReceiveDeletesOnlyOnRequest(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	p.contains(p.cli(0, "queue create hello"), p.API+"/000000000000/hello\n")
	p.cli(0, "queue send hello world")
	p.contains(p.cli(0, "queue receive hello --visibility-timeout 0"), "world\nReceived 1 message without deleting")
	p.contains(p.cli(0, "queue receive hello"), "world\n")
	p.contains(p.cli(cmdutil.ExitNo, "queue receive hello"), "no message is available")
	p.pass(time.Minute)
	p.cli(0, "queue send hello again")
	p.contains(p.cli(0, "queue receive hello --delete --limit 10"), "world\n", "again\n", "deleted 2 messages")
	p.contains(p.cli(0, "queue show hello"), "0 visible, 0 in flight")
}

func TestEmptyReceiveNamesAPauseAndParkedGroups(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	p.sendToGroup(p.queue("q.fifo", map[string]string{"FifoQueue": "true"}), "ann", "m")
	p.cli(0, "queue pause q.fifo")
	p.contains(p.cli(cmdutil.ExitNo, "queue receive q.fifo"), "no message is available", "paused until it is resumed")
	p.cli(0, "queue resume q.fifo")
	p.cli(0, "queue park q.fifo --group ann")
	p.contains(p.cli(cmdutil.ExitNo, "queue receive q.fifo"), "no message is available", "parked 1 group with 1 message")
}

// fullDisk is a writer that fails after a set number of writes.
type fullDisk struct{ writes int }

func (d *fullDisk) Write(data []byte) (int, error) {
	if d.writes--; d.writes < 0 {
		return 0, errors.New("no space left on device")
	}
	return len(data), nil
}

func TestReceiveKeepsMessagesThatItCouldNotPrint(t *testing.T) {
	t.Parallel()
	for _, format := range []string{"", " --json"} {
		p := newPatient(t)
		p.cli(0, "queue create q")
		for range 3 {
			p.cli(0, "queue send q m")
		}
		if code := p.pipe("", &fullDisk{writes: 1}, "queue receive q --delete --limit 3"+format); code != cmdutil.ExitNo {
			t.Errorf("got exit %d, want %d", code, cmdutil.ExitNo)
		}
		p.contains(p.cli(0, "queue show q"), "0 visible, 2 in flight")
	}
}

func TestBodiesArriveUnchanged(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	p.cli(0, "queue create q")
	p.cli(0, "topic create t")
	p.cli(0, "topic subscribe t --queue q RawMessageDelivery=true")
	file := filepath.Join(t.TempDir(), "body")
	for _, send := range []string{"queue send q", "topic publish t"} {
		for _, body := range []string{"\ufeff {a,b} + é📦 <&>\\,\t\r\n\n", " ", strings.Repeat("\n", 1<<18)} {
			clitest.WriteFile(t, file, body)
			p.cli(0, send, body)
			p.cli(0, send+" --file", file)
			p.pipe(body, io.Discard, send+" -")
			for range 3 {
				if got := p.take("q").Body; got != body {
					t.Errorf("%s: got %.40q, want %.40q", send, got, body)
				}
			}
		}
	}
}

func TestFIFOMessagesWithAttributes(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	p.cli(0, "queue create q.fifo")
	p.cli(0, "topic create t.fifo")
	p.cli(0, "topic subscribe t.fifo RawMessageDelivery=true --queue q.fifo")
	want := []admin.MessageAttribute{{Name: "b", Type: "Binary", Value: "AP8="}, {Name: "n", Type: "Number", Value: "7"}, {Name: "s", Type: "String", Value: "a,b=c"}}
	for id, send := range map[string]string{"1": "queue send q.fifo", "2": "topic publish t.fifo"} {
		p.contains(p.cli(cmdutil.ExitUsage, send+" m"), "--group is required")
		p.contains(p.cli(0, send+" m --json --group g --attribute s=a,b=c --attribute n:Number=7 --attribute b:Binary=AP8= --deduplication-id", id),
			`"message_id":`, `"sequence_number":`)
		m := p.take("q.fifo")
		if !slices.Equal(m.Attributes, want) || m.SystemAttributes["MessageGroupId"] != "g" || m.SystemAttributes["MessageDeduplicationId"] != id {
			t.Errorf("%s: got %+v", send, m)
		}
	}
}

func TestZeroDelayOverridesTheQueue(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	p.cli(0, "queue create q DelaySeconds=60")
	p.cli(0, "queue send q later")
	p.cli(0, "queue send q now --delay 0")
	p.contains(p.cli(0, "queue show q"), "1 visible, 0 in flight, 1 delayed")
}

func TestDeadLetterFlagsKeepWhatTheyDoNotName(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	p.cli(0, "queue create a")
	p.cli(0, "queue create b")
	for _, step := range []struct {
		line, target string
		receives     int
	}{
		{"queue create q VisibilityTimeout=60 --dead-letter-queue a", "a", 5},
		{"queue create q VisibilityTimeout=60 --dead-letter-queue a", "a", 5},
		{"queue set q --max-receive-count 9", "a", 9},
		{"queue set q --dead-letter-queue b", "b", 9},
	} {
		p.cli(0, step.line)
		p.contains(getAttributes(t, p.served, "q")["RedrivePolicy"], deadLettersTo(step.target, step.receives)["RedrivePolicy"])
	}
	p.cli(0, "queue set q RedrivePolicy=")
	if got := getAttributes(t, p.served, "q"); got["RedrivePolicy"] != "" || got["VisibilityTimeout"] != "60" {
		t.Errorf("got %v, want only the RedrivePolicy removed", got)
	}
}

func TestInvalidQueueAndTopicCommands(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	p.cli(0, "queue create q")
	p.cli(0, "topic create t")
	for _, tt := range []struct {
		code       int
		line, want string
	}{
		{cmdutil.ExitNo, "queue create q DelaySeconds=1", "use holdfast queue set"},
		{cmdutil.ExitNo, "queue create x Visibility=1", "Visibility"},
		{cmdutil.ExitNo, "queue create x --dead-letter-queue gone", "does not exist"},
		{cmdutil.ExitUsage, "queue create x DelaySeconds", "expected NAME=VALUE"},
		{cmdutil.ExitUsage, "queue create x DelaySeconds=1 DelaySeconds=2", "twice"},
		{cmdutil.ExitUsage, "queue create x RedrivePolicy= --dead-letter-queue q", "cannot be combined"},
		{cmdutil.ExitNo, "queue create x DelaySeconds=1 VisibilityTimeout=60s", "Expected an integer from 0 to 43200"},
		{cmdutil.ExitNo, "queue set q VisibilityTimeout=60s", "Expected an integer from 0 to 43200"},
		{cmdutil.ExitUsage, "topic subscribe t q", "--queue NAME"},
		{cmdutil.ExitUsage, "queue set q", "nothing to change"},
		{cmdutil.ExitUsage, "queue set q --max-receive-count 3", "requires --dead-letter-queue"},
		{cmdutil.ExitNo, "queue send gone m", "queue gone: "},
		{cmdutil.ExitNo, "queue send q m --account 111111111111", "does not exist"},
		{cmdutil.ExitUsage, "queue send q", "specify a message"},
		{cmdutil.ExitUsage, "queue send q -", "empty"},
		{cmdutil.ExitUsage, "queue send q m --file f", "not both"},
		{cmdutil.ExitUsage, "queue send q caf\xe9", "not valid UTF-8"},
		{cmdutil.ExitUsage, "queue send q m --attribute a=caf\xe9", "not valid UTF-8"},
		{cmdutil.ExitUsage, "queue send q m --attribute a:Binary=!", "base64"},
		{cmdutil.ExitUsage, "queue send q m --delay 1500ms", "whole seconds"},
		{cmdutil.ExitUsage, "queue receive q --wait 21", "0s to 20s"},
		{cmdutil.ExitUsage, "queue receive q --delete --visibility-timeout 0", "at least 1s"},
		{cmdutil.ExitUsage, "topic subscribe t", "--queue"},
		{cmdutil.ExitUsage, "topic subscribe t --endpoint q", "use --queue"},
		{cmdutil.ExitNo, "topic subscribe t --queue gone", "queue gone: "},
		{cmdutil.ExitNo, "topic subscribe gone --queue q", "topic gone: "},
		{cmdutil.ExitUsage, "topic subscribe t --queue q RedrivePolicy={} --dead-letter-queue q", "cannot be combined"},
		{cmdutil.ExitUsage, "topic set t --dead-letter-queue q", "subscription ARN"},
		{cmdutil.ExitUsage, "topic set t DisplayName=T RawMessageDelivery=true", "RawMessageDelivery is a subscription attribute and requires a subscription ARN"},
		{cmdutil.ExitUsage, "topic set t FilterPolicy={}", "holdfast topic subscriptions TOPIC"},
		{cmdutil.ExitNo, "topic set gone DeliveryPolicy={}", "set DeliveryPolicy of gone: "},
		{cmdutil.ExitUsage, "topic create u RawMessageDelivery=true", "holdfast topic subscribe"},
		{cmdutil.ExitNo, "settings set purge-wiat 3s", `unknown setting "purge-wiat"; did you mean "purge-wait"?`},
		{cmdutil.ExitNo, "settings get Public_URL", `did you mean "public-url"?`},
		{cmdutil.ExitNo, "settings get timeout", `did you mean "lambda-timeout" or "sns-http-timeout"?`},
		{cmdutil.ExitNo, "settings set colour red", "holdfast settings get lists all settings"},
		{cmdutil.ExitNo, "topic publish gone m", "topic gone: "},
	} {
		p.contains(p.cli(tt.code, tt.line), tt.want)
	}
	got := p.cli(cmdutil.ExitNo, `topic subscribe t --queue q FilterPolicy={"kind":"sport"}`)
	if !strings.Contains(got, "must be an object or an array") || strings.Contains(got, "[Source") {
		t.Errorf("got %q, want the reason without the position that AWS appends", got)
	}
}
