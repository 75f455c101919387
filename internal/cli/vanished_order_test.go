package cli

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sqs"
)

// On a queue with default settings, a consumer repeatedly hangs for 40 s on one message and never deletes it. The
// oldest-message age metric looks healthy right up until the retention period removes the message.
func TestOrderThatVanished(t *testing.T) {
	t.Parallel()
	const hang, retention = 40 * time.Second, 4 * cmdutil.Day
	p := newPatient(t)
	fulfil := p.queue("fulfil", nil)
	p.contains(p.doctor(), "fulfil: no-dead-letter-queue")
	send(t, p.served, fulfil, "o-7731")
	end := p.node.Now().Add(retention)

	var id string
	for range 3 {
		p.wantMetric("poison_messages", "0")
		p.pass(hang)
		id = *receive(t, p.served, fulfil, 1)[0].MessageId
	}
	p.wantMetric("approximate_age_of_oldest_message_seconds", "0")
	p.wantMetric("poison_messages", "1")
	p.contains(p.doctor(), "fulfil: poison, since 2026-03-06T20:00:07Z")

	pause := testenv.Size(t, time.Hour, time.Hour, hang)
	for end.Sub(p.node.Now()) > pause {
		p.pass(pause)
		p.wantMessages(fulfil, 1)
	}
	p.await("a snapshot, as four days bring", func() bool { return p.node.Metrics().Snapshots > 0 })
	p.pass(end.Sub(p.node.Now()) - time.Second)
	p.contains(p.doctor(), "fulfil: expiring, since 2026-03-09T20:00:07Z", "in 1 second")
	p.wantMetric("expired_messages_total", "0")

	p.pass(time.Second)
	p.wantMessages(fulfil, 0)
	p.await("the log line", func() bool { return strings.Contains(p.log.String(), "messages have expired") })
	p.contains(p.log.String(), "queue=fulfil messages=1 oldest_age=96h0m0s")
	p.wantMetric("expired_messages_total", "1")
	p.wantMetric("poison_messages", "0")
	var trace admin.Trace
	p.must(json.Unmarshal([]byte(command(t, 0, "queue", "trace", id, "--json", "--admin", p.Admin)), &trace))
	if len(trace.Steps) == 0 {
		t.Fatalf("got no steps in %+v", trace)
	}
	if last := trace.Steps[len(trace.Steps)-1]; last.Event != "expired" || sqs.Time(last.TimeMS) != end {
		t.Errorf("the trace ends with %+v, want expired at %d", last, end)
	}
}

// wantMetric checks the value of a metric for the node's only queue.
func (p *patient) wantMetric(name, want string) {
	p.t.Helper()
	metrics := get(p.t, http.DefaultClient, p.Admin+"/metrics", http.StatusOK)
	if line := regexp.MustCompile(`(?m)^holdfast_sqs_` + name + `\{.*$`).FindString(metrics); !strings.HasSuffix(line, " "+want) {
		p.t.Errorf("%s: got %q, want %s", name, line, want)
	}
}
