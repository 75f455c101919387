package cli

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

// queueCommand runs a subcommand of holdfast queue, and returns its output.
func (s *served) queueCommand(code int, args ...string) string {
	s.t.Helper()
	return command(s.t, code, append(append([]string{"queue"}, args...), "--admin", s.Admin)...)
}

func (s *served) sendToGroup(queue, group, body string) (id string) {
	s.t.Helper()
	sent, err := s.SQS.SendMessage(s.t.Context(), &sqs.SendMessageInput{
		QueueUrl: &queue, MessageBody: &body, MessageGroupId: &group, MessageDeduplicationId: new(rand.Text()),
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return *sent.MessageId
}

func (p *patient) receiveOne(queue string) types.Message {
	p.t.Helper()
	got, err := p.SQS.ReceiveMessage(p.t.Context(), &sqs.ReceiveMessageInput{QueueUrl: &queue})
	if err != nil || len(got.Messages) != 1 {
		p.t.Fatalf("got %+v, %v, want one message", got, err)
	}
	return got.Messages[0]
}

func (p *patient) metrics() string {
	return get(p.t, http.DefaultClient, p.Admin+"/metrics", http.StatusOK)
}

func TestQueuePause(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	send(t, p.served, p.queue("q", nil), "m")
	p.contains(p.queueCommand(0, "pause", "q", "--for", "10m"), "paused queue q until 2026-03-06T20:10:07.000Z")
	p.pass(9 * time.Minute)
	p.contains(p.queueCommand(cmdutil.ExitNo, "receive", "q"), "no message")
	p.contains(p.queueCommand(0, "list"), "paused until 2026-03-06T20:10:07.000Z")
	p.contains(p.metrics(), `holdfast_sqs_paused{account="000000000000",queue="q"} 1`)
	p.pass(2 * time.Minute)
	p.contains(p.metrics(), `holdfast_sqs_paused{account="000000000000",queue="q"} 0`)

	p.contains(p.queueCommand(0, "pause", "q", "--json"), `{"paused":true}`)
	p.contains(p.queueCommand(0, "show", "q"), "until it is resumed")
	p.cure("paused")
	p.queueCommand(0, "receive", "q")
}

func TestParkedGroupsFindingWorksForAnyGroupID(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	queue := p.queue("q.fifo", map[string]string{"FifoQueue": "true"})
	for _, group := range []string{"!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~", "-", "--", "--all", "-h", "help", "..", "=", "$(x)", "%2F"} {
		p.sendToGroup(queue, group, "m")
		p.queueCommand(0, "park", "q.fifo", "--group="+group)
		p.contains(p.queueCommand(0, "parked", "q.fifo"), "\n"+group+" ")
		p.contains(p.metrics(), `holdfast_sqs_parked_groups{account="000000000000",queue="q.fifo"} 1`)
		p.cure("parked-groups")
	}
}

func TestUnparkAllCoversEveryPage(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	queue := p.queue("q.fifo", map[string]string{"FifoQueue": "true"})
	const groups = 102 // more groups than a single request can unpark
	for i := range groups {
		p.sendToGroup(queue, fmt.Sprint(i), "m")
		if i == 0 {
			p.receiveOne(queue)
		}
		p.queueCommand(0, "park", "q.fifo", "--account", "000000000000", "--group", fmt.Sprint(i))
	}
	listed := map[string]int{}
	for after, more := "", true; more; {
		var page admin.ParkedPage
		p.must(json.Unmarshal([]byte(p.queueCommand(0, "parked", "q.fifo", "--json", "--limit", "40", "--after", after)), &page))
		for _, g := range page.Groups {
			listed[g.Name]++
		}
		after, more = page.Next, page.Next != ""
	}
	if len(listed) != groups || listed["39"] != 1 {
		t.Errorf("got %v, want %d groups, each once", listed, groups)
	}
	p.contains(p.queueCommand(cmdutil.ExitNo, "unpark", "q.fifo", "--all", "--head", "delete"), "unparked 101 groups, deleted 101 messages\n", "skipped 1 group")
	p.contains(p.queueCommand(0, "show", "q.fifo"), "0 visible, 1 in flight, 0 delayed", "1 group with 1 message")
}

func TestUnparkSaysThatItRemovedNothing(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	queue := p.queue("q.fifo", map[string]string{"FifoQueue": "true"})
	p.sendToGroup(queue, "ann", "slow")
	head := p.receiveOne(queue)
	next := p.sendToGroup(queue, "ann", "healthy")
	p.queueCommand(0, "park", "q.fifo", "--group", "ann")
	_, err := p.SQS.DeleteMessage(t.Context(), &sqs.DeleteMessageInput{QueueUrl: &queue, ReceiptHandle: head.ReceiptHandle})
	p.must(err)
	p.contains(p.queueCommand(0, "parked", "q.fifo", "--json"), `"head_changed":true`)
	p.contains(p.queueCommand(0, "unpark", "q.fifo", "--group", "ann", "--head", "delete"),
		"unparked group ann, deleted 0 messages (1 message had already left the queue)")
	p.contains(p.queueCommand(0, "trace", next), "now: visible")
}

func TestTailShowsQueueControls(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	queue := p.queue("q.fifo", map[string]string{"FifoQueue": "true"})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	stdout, writer := io.Pipe()
	defer stdout.Close()
	go func() {
		Run(ctx, []string{"queue", "tail", "q.fifo", "--admin", p.Admin}, strings.NewReader(""), writer, io.Discard)
		_ = writer.Close()
	}()
	missing := make(chan []string, 1)
	go func() {
		want := []string{" deferred ", " parked ", " unparked "}
		for lines := bufio.NewScanner(stdout); len(want) > 0 && lines.Scan(); {
			if strings.Contains(lines.Text(), want[0]) {
				want = want[1:]
			}
		}
		missing <- want
	}()
	p.sendToGroup(queue, "ann", "m")
	for len(missing) == 0 { // repeat, because "queue tail" may not have connected yet
		_, err := p.SQS.ChangeMessageVisibility(t.Context(), &sqs.ChangeMessageVisibilityInput{
			QueueUrl: &queue, ReceiptHandle: new("defer:" + *p.receiveOne(queue).ReceiptHandle),
		})
		p.must(err)
		p.queueCommand(0, "park", "q.fifo", "--group", "ann")
		p.queueCommand(0, "unpark", "q.fifo", "--group", "ann")
	}
	if want := <-missing; len(want) > 0 {
		t.Errorf("tail did not show %q", want)
	}
}

func TestTraceShowsQueueControls(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	queue := p.queue("q.fifo", map[string]string{"FifoQueue": "true"})
	id := p.sendToGroup(queue, "ann", "m")
	for _, prefix := range []string{"defer:", "park:"} {
		_, err := p.SQS.ChangeMessageVisibility(t.Context(), &sqs.ChangeMessageVisibilityInput{
			QueueUrl: &queue, ReceiptHandle: new(prefix + *p.receiveOne(queue).ReceiptHandle), VisibilityTimeout: 5,
		})
		p.must(err)
		p.pass(time.Minute)
	}
	p.contains(p.queueCommand(0, "trace", id), "now: parked in q.fifo (seq 1) with group ann")
	p.queueCommand(0, "unpark", "q.fifo", "--group", "ann")
	p.contains(strings.Join(strings.Fields(p.queueCommand(0, "trace", id)), " "),
		" deferred q.fifo 1 ", " parked q.fifo 1 group ann", " unparked q.fifo 1 group ann", "now: visible")
}

func TestQueueControlsRejectBadInput(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	p.queue("q", nil)
	p.sendToGroup(p.queue("q.fifo", map[string]string{"FifoQueue": "true"}), "ann", "m")
	p.queueCommand(0, "park", "q.fifo", "--group", "ann")
	for _, line := range []string{
		"pause q --for 0s", "pause q --for 1500ms", "park q.fifo", "parked q.fifo --limit 0",
		"unpark q.fifo", "unpark q.fifo --group=", "unpark q.fifo --all --group ann", "unpark q.fifo --all --head drop",
	} {
		p.queueCommand(cmdutil.ExitUsage, strings.Fields(line)...)
	}
	for line, want := range map[string]string{
		"pause absent": "no such queue", "parked absent": "no such queue", "parked q.fifo --after 1.2": "invalid after",
		"pause q --for 9000h": "365 days", "park q --group ann": "FIFO", "park q.fifo --group é": "invalid group", "park q.fifo --group bob": "no messages",
		"unpark q.fifo --group bob": "not parked", "unpark q.fifo --all --head dead-letter": "no dead-letter queue",
	} {
		p.contains(p.queueCommand(cmdutil.ExitNo, strings.Fields(line)...), want)
	}
	p.contains(p.queueCommand(0, "parked", "q.fifo"), "\nann ")
}

func TestCommandsThatAnOlderNodeLacksSaySo(t *testing.T) {
	t.Parallel()
	older := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"error":"there is nothing here"}`, http.StatusNotFound)
	}))
	defer older.Close()
	for _, line := range []string{"queue pause q", "queue parked q", "queue unpark q --all", "function list"} {
		args := append(strings.Fields(line), "--account", "000000000000", "--admin", older.URL)
		testenv.Contains(t, command(t, cmdutil.ExitNo, args...), "older version")
	}
}

func TestResourcesFileKeepsAPause(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	expect := func(attributes, want string) {
		t.Helper()
		testenv.Contains(t, s.apply(0, "queues:\n  q.fifo: {"+attributes+"}\n"), want)
	}
	expect("PausedUntil: 0, ParkAfterReceives: 0", "1 created")
	expect("PausedUntil: 0, ParkAfterReceives: 0", "1 unchanged")
	s.queueCommand(0, "pause", "q.fifo")
	expect("ParkAfterReceives: 3", "q.fifo: ParkAfterReceives")
	expect("PausedUntil: 2020-01-01T00:00:00Z", "1 unchanged")
	expect("PausedUntil: forever, ParkAfterReceives: 3", "1 unchanged")
	expect("PausedUntil: 2099-01-01T00:00:00Z", "q.fifo: PausedUntil")
	expect("PausedUntil: 2099-01-01T00:00:00Z", "1 unchanged")
	expect("PausedUntil: 0", "q.fifo: PausedUntil")
}

func TestExportCarriesTheAttributesOfQueueControls(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	queue := createQueue(t, s, "q.fifo", map[string]string{"FifoQueue": "true", "ParkAfterReceives": "3", "PausedUntil": "forever"})
	s.sendToGroup(queue, "ann", "parked message")
	s.queueCommand(0, "park", "q.fifo", "--group", "ann")
	lines := exported(t, 0, "--admin", s.Admin)
	testenv.Contains(t, lines, `"ParkAfterReceives":"3"`, `"PausedUntil":"forever"`, "parked message")
	_, said := expectImportedAsExported(t, lines)
	testenv.Contains(t, said, "omitted: queue 000000000000/q.fifo: parked")
}
