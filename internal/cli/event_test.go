package cli

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	"github.com/aws/aws-sdk-go-v2/service/scheduler"
	scheduletypes "github.com/aws/aws-sdk-go-v2/service/scheduler/types"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
)

const (
	shipFunction = "arn:aws:lambda:us-east-1:000000000000:function:ship"
	ordersQueue  = "arn:aws:sqs:us-east-1:000000000000:orders"
	deadQueue    = "arn:aws:sqs:us-east-1:000000000000:dead"
	// hostile must be escaped in a terminal and in HTML.
	hostile = "<b>\u202e\x1b[2J"
)

var targetID = regexp.MustCompile(`"subscription":"(.*?)"`)

// eventBroker is a broker with a function named "ship", which fails until works is set.
type eventBroker struct {
	*served
	sdk   aws.Config
	works atomic.Bool
}

func serveEvents(t *testing.T) *eventBroker { return withFunction(t, serve(t, t.TempDir())) }

func withFunction(t *testing.T, s *served) *eventBroker {
	b := &eventBroker{served: s}
	function := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if !b.works.Load() {
			http.Error(w, "cannot ship "+hostile, http.StatusInternalServerError)
		}
	}))
	t.Cleanup(function.Close)
	b.run(0, "settings", "set", "lambda", "ship="+function.URL)
	b.sdk = aws.Config{Region: "us-east-1", BaseEndpoint: &b.API, Credentials: credentials.NewStaticCredentialsProvider("any", "any", "")}
	b.run(0, "queue", "create", "dead")
	return b
}

func (b *eventBroker) run(exit int, args ...string) string {
	b.t.Helper()
	return command(b.t, exit, append(args, "--admin", b.Admin)...)
}

// await repeats a command until its output contains text.
func (b *eventBroker) await(text string, args ...string) string {
	b.t.Helper()
	for deadline := time.Now().Add(timeout); ; time.Sleep(10 * time.Millisecond) {
		if got := b.run(0, args...); strings.Contains(got, text) {
			return got
		} else if time.Now().After(deadline) {
			b.t.Fatalf("%v: got %s, want %s", args, got, text)
		}
	}
}

func (b *eventBroker) must(_ any, err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

func (b *eventBroker) putRule(name, pattern, arn string, input *string) {
	b.t.Helper()
	client := eventbridge.NewFromConfig(b.sdk)
	b.must(client.PutRule(b.t.Context(), &eventbridge.PutRuleInput{Name: &name, EventPattern: &pattern}))
	b.must(client.PutTargets(b.t.Context(), &eventbridge.PutTargetsInput{Rule: &name, Targets: []eventtypes.Target{
		{Id: new("first"), Arn: &arn, Input: input, DeadLetterConfig: &eventtypes.DeadLetterConfig{Arn: new(deadQueue)}},
	}}))
}

func (b *eventBroker) putEvent() {
	b.t.Helper()
	b.must(eventbridge.NewFromConfig(b.sdk).PutEvents(b.t.Context(), &eventbridge.PutEventsInput{
		Entries: []eventtypes.PutEventsRequestEntry{{Source: new("shop"), DetailType: new("order"), Detail: new("{}")}},
	}))
}

func (b *eventBroker) schedule(name, year, arn string) {
	b.t.Helper()
	b.must(scheduler.NewFromConfig(b.sdk).CreateSchedule(b.t.Context(), &scheduler.CreateScheduleInput{
		Name: &name, ScheduleExpression: new("at(" + year + "-01-01T00:00:00)"), FlexibleTimeWindow: &scheduletypes.FlexibleTimeWindow{Mode: "OFF"},
		Target: &scheduletypes.Target{
			Arn: &arn, RoleArn: new("arn:aws:iam::000000000000:role/any"), DeadLetterConfig: &scheduletypes.DeadLetterConfig{Arn: new(deadQueue)},
		},
	}))
}

// retarget updates the named schedule to a new target, with a one-time date in the year 2000.
func (b *eventBroker) retarget(name string, to scheduletypes.Target) {
	b.t.Helper()
	to.RoleArn, to.DeadLetterConfig = new("arn:aws:iam::000000000000:role/any"), &scheduletypes.DeadLetterConfig{Arn: new(deadQueue)}
	b.must(scheduler.NewFromConfig(b.sdk).UpdateSchedule(b.t.Context(), &scheduler.UpdateScheduleInput{
		Name: &name, ScheduleExpression: new("at(2000-01-01T00:00:00)"), FlexibleTimeWindow: &scheduletypes.FlexibleTimeWindow{Mode: "OFF"}, Target: &to,
	}))
}

func checkEscaped(t *testing.T, text string, raw ...string) {
	t.Helper()
	for _, part := range append(raw, "\x1b", "\u202e") {
		if strings.Contains(text, part) {
			t.Errorf("got %q unescaped in %q", part, text)
		}
	}
}

func TestTopicCommandsManageTheTargetOfARule(t *testing.T) {
	t.Parallel()
	b := serveEvents(t)
	b.putRule("shipping", `{"source":["shop"]}`, shipFunction, nil)
	id := targetID.FindStringSubmatch(b.run(0, "bus", "rules", "default", "--json"))[1]
	b.putEvent()
	checkEscaped(t, b.await("500 cannot ship", "bus", "rules", "default"))
	checkSaid(t, b.run(0, "topic", "jobs"), "target of arn:aws:events:us-east-1:000000000000:rule/shipping", "cannot ship", id+"/")
	for deadline := time.Now().Add(timeout); !strings.Contains(get(t, http.DefaultClient, b.Admin+"/trouble?fresh=true", http.StatusOK), "target-failing"); {
		if b.run(0, "topic", "retry", "--subscription", id); time.Now().After(deadline) {
			t.Fatal("the failing function is no finding")
		}
	}

	b.run(0, "topic", "pause", id)
	b.putEvent()
	checkSaid(t, b.run(cmdutil.ExitNo, "doctor", "queues"), "rule 000000000000/default/shipping: target-paused", "2 pending deliveries", "holdfast bus resume")
	var page admin.JobPage
	b.must(nil, json.Unmarshal([]byte(b.run(0, "topic", "jobs", id, "--json")), &page))
	b.run(0, "topic", "drop", page.Jobs[0].ID)
	b.works.Store(true)
	b.run(0, "topic", "resume", id)
	b.await("no pending deliveries", "topic", "jobs", id)
	checkSaid(t, b.run(0, "bus", "list", "--json"), `"put":2`, `"delivered":1`)
	checkSaid(t, b.run(cmdutil.ExitNo, "topic", "pause", strings.Replace(id, "default@", "other@", 1)), "no such target")
}

func TestErrorResponseOfATargetIsWithheldFromReaders(t *testing.T) {
	s, directory := serveGuarded(t)
	b := withFunction(t, s)
	b.putRule("shipping", `{"source":["shop"]}`, shipFunction, nil)
	b.schedule("call", "2000", shipFunction)
	b.putEvent()
	b.await("cannot ship", "bus", "rules", "default")
	b.await("cannot ship", "schedule", "list")
	document := filepath.Join(directory, "policy.json")
	clitest.WriteFile(t, document, `{"Statement":[{"Effect":"Allow","Action":"*","Resource":"*"},{"Effect":"Deny","Action":"*","Resource":"arn:aws:events:*:*:rule/shipping"}]}`)
	b.run(0, "policy", "put", "p", document)
	b.run(0, "user", "add", "ann", "--policy", "p")
	key, token := b.run(0, "key", "add", "ann"), b.run(0, "token", "add", "--scope", "read")

	setVariables(t, key)
	jobs := b.run(0, "topic", "jobs")
	if checkSaid(t, jobs, "schedule/default/call", "cannot ship"); strings.Contains(jobs, "default@events") {
		t.Errorf("got %s, want no delivery of the denied rule", jobs)
	}
	checkSaid(t, b.run(cmdutil.ExitNo, "bus", "pause", "default", "shipping"), "requires the holdfast:Read permission")
	t.Setenv("HOLDFAST_TOKEN", strings.TrimSpace(token))
	for _, args := range []string{"topic jobs", "bus rules default", "schedule list"} {
		if got := b.run(0, strings.Fields(args)...); strings.Contains(got, "cannot ship") || !strings.Contains(got, "details require") {
			t.Errorf("%s: got %s, want the function's response withheld", args, got)
		}
	}
}

func TestTopicRedriveRetriesTheDeadLetterOfASchedule(t *testing.T) {
	t.Parallel()
	b := serveEvents(t)
	b.schedule("once", "2000", ordersQueue)
	id := targetID.FindStringSubmatch(b.await("dead-lettered", "schedule", "list", "--json"))[1]
	checkSaid(t, b.run(cmdutil.ExitNo, "topic", "redrive", id), "1 skipped: still undeliverable", "queue does not exist")
	b.run(0, "queue", "create", "orders")
	checkSaid(t, b.run(0, "topic", "redrive", id), "1 moved")
	checkSaid(t, b.run(0, "queue", "peek", "orders"), "aws.scheduler")
}

func TestScheduleListAndPageMarkAPlaceholderRole(t *testing.T) {
	t.Parallel()
	b := serveEvents(t)
	b.schedule("once", "2000", ordersQueue)
	checkSaid(t, b.await("dead-lettered", "schedule", "list"), "  (placeholder)", "role: (placeholder)")
	checkSaid(t, get(t, http.DefaultClient, b.Admin+"/console/schedules", http.StatusOK), ">placeholder</span>")
}

func TestRedriveDoesNotPutTheInputOfAScheduleOnABusAsAnEvent(t *testing.T) {
	t.Parallel()
	b := serveEvents(t)
	b.schedule("once", "2000", ordersQueue)
	id := targetID.FindStringSubmatch(b.await("dead-lettered", "schedule", "list", "--json"))[1]
	b.retarget("once", scheduletypes.Target{
		Arn: new("arn:aws:events:us-east-1:000000000000:event-bus/default"), Input: new("{}"),
		EventBridgeParameters: &scheduletypes.EventBridgeParameters{Source: new("shop"), DetailType: new("order")},
	})
	checkSaid(t, b.run(0, "topic", "redrive", id), "0 moved", "1 skipped")
}

func TestAdviceForTheDeadLetterOfADeletedScheduleWorks(t *testing.T) {
	t.Parallel()
	b := serveEvents(t)
	b.schedule("once", "2000", ordersQueue)
	b.await("dead-lettered", "schedule", "list")
	b.must(scheduler.NewFromConfig(b.sdk).DeleteSchedule(t.Context(), &scheduler.DeleteScheduleInput{Name: new("once")}))
	findings := func() string { return get(t, http.DefaultClient, b.Admin+"/trouble?fresh=true", http.StatusOK) }
	checkSaid(t, findings(), "schedule-failed", "holdfast queue redrive --to")

	b.putRule("shipping", `{"source":["shop"]}`, shipFunction, nil)
	checkSaid(t, findings(), "deleted schedule or target, use holdfast queue redrive --to")
	id := targetID.FindStringSubmatch(b.run(0, "bus", "rules", "default", "--json"))[1]
	checkSaid(t, b.run(0, "topic", "redrive", id), "1 skipped: not from this target", "holdfast queue redrive --to")
	b.run(0, "queue", "create", "orders")
	checkSaid(t, b.run(0, "queue", "redrive", "dead", "--to", "orders"), "1 of 1 moved")
}

func TestScheduleListDoesNotCreditANewTargetWithTheDeliveriesOfTheFormer(t *testing.T) {
	t.Parallel()
	b := serveEvents(t)
	b.run(0, "queue", "create", "orders")
	b.schedule("once", "2000", shipFunction)
	id := targetID.FindStringSubmatch(b.await("cannot ship", "schedule", "list", "--json"))[1]
	b.run(0, "topic", "pause", id)
	b.retarget("once", scheduletypes.Target{Arn: new(ordersQueue)})
	checkSaid(t, b.run(0, "schedule", "list"), "pending deliveries: 1, to the function that was the target before")
	b.works.Store(true)
	b.run(0, "topic", "resume", id)
	b.await("no pending deliveries", "topic", "jobs")
	if got := b.run(0, "schedule", "list", "--json"); strings.Contains(got, "last_outcome") {
		t.Errorf("got %s, want no outcome for a queue that was sent nothing", got)
	}
}

func TestScheduleListPagesAndShowsARestoredPause(t *testing.T) {
	t.Parallel()
	b := serveEvents(t)
	checkSaid(t, b.run(0, "schedule", "list"), "no schedules")
	b.schedule("a", "2100", shipFunction)
	b.schedule("b", "2100", ordersQueue)
	checkSaid(t, b.run(0, "schedule", "list", "--limit", "1"), "enabled", "2100-01-01T00:00:00.000Z", "more: --after 000000000000/default/a")
	checkSaid(t, b.run(0, "schedule", "list", "--after", "000000000000/default/a"), "problem: the target does not exist")
	checkSaid(t, b.run(cmdutil.ExitNo, "schedule", "list", "--group", "typo"), "does not exist")

	backup, data := filepath.Join(t.TempDir(), "backup"), t.TempDir()
	b.run(0, "snapshot", "save", backup)
	command(t, 0, "snapshot", "restore", backup, "--data", data)
	b = &eventBroker{served: serve(t, data)}
	awaitPage(t, b.API+"/health/ready", `"ready":true`)
	checkSaid(t, b.run(0, "schedule", "list", "--prefix", "a"), "paused")
	checkSaid(t, b.run(cmdutil.ExitNo, "doctor", "queues"), "default/a: target-paused", "holdfast topic resume --all")
	checkSaid(t, b.run(cmdutil.ExitNo, "schedule", "resume", "a"), "a restore has paused it", "holdfast topic resume --all")
	b.run(0, "topic", "resume", "--all")
	checkSaid(t, b.run(0, "schedule", "list", "--prefix", "a"), "enabled")
}

func TestTextOfUsersStaysTextInCommandsAndPages(t *testing.T) {
	t.Parallel()
	b := serveEvents(t)
	const text = "\"<b>\u202e\"" // like hostile, but without the ESC character, which JSON forbids
	b.putRule("hit", `{"source":["shop"]}`, shipFunction, new(text))
	b.putRule("miss", `{"source":[`+text+`]}`, ordersQueue, nil)
	b.schedule("call", "2000", shipFunction)
	b.putEvent()
	checkEscaped(t, b.await("cannot ship", "schedule", "list")+b.await("cannot ship", "bus", "rules", "default"))
	matched := b.run(0, "bus", "match", "arn:aws:events:us-east-1:000000000000:event-bus/default", `{"a":`+text+`}`, "--source", "shop", "--detail-type", hostile)
	checkSaid(t, matched, "matched  hit", `body: "<b>`, "skipped  miss", `no match: the event has "shop"`, "1 of 2")
	checkEscaped(t, matched)

	const bus = "?account=000000000000&name=default"
	for path, want := range map[string]string{
		"/buses": "default", "/bus" + bus: "&lt;b&gt;", "/bus/match" + bus: "Detail type", "/schedules": "cannot ship &lt;b&gt;",
		"/schedules?group=" + url.QueryEscape("<b>"): "No schedules match", "/findings": "default/miss",
		"/search?q=arn:aws:events:us-east-1:000000000000:rule/miss":                "<h1>miss</h1>",
		"/search?q=arn:aws:scheduler:us-east-1:000000000000:schedule/default/call": "<h1>call</h1>",
	} {
		page := get(t, http.DefaultClient, b.Admin+"/console"+path, http.StatusOK)
		checkSaid(t, page, want)
		checkEscaped(t, page, "<b>\\", "ship <b>")
	}
	get(t, http.DefaultClient, b.Admin+"/console/bus?account=000000000000&name=typo", http.StatusNotFound)
	for detail, want := range map[string]string{"{}": "1 target would receive the event", "<script>": "must be a JSON object"} {
		response, err := http.PostForm(b.Admin+"/console/bus/match"+bus, url.Values{"source": {"shop"}, "type": {"<script>"}, "detail": {detail}})
		b.must(nil, err)
		page, _ := io.ReadAll(response.Body)
		response.Body.Close()
		checkSaid(t, string(page), want)
		checkEscaped(t, string(page), "<script>", "<b>\\")
	}
}

func TestSnapshotVerifyCountsAPendingInvocationOnce(t *testing.T) {
	t.Parallel()
	b, file := serveEvents(t), filepath.Join(t.TempDir(), "backup")
	b.putRule("shipping", `{"source":["shop"]}`, shipFunction, nil)
	b.putEvent()
	b.run(0, "snapshot", "save", file)
	if got := command(t, 0, "snapshot", "verify", file); !strings.Contains(got, " 1 pending deliveries and 0 archived messages; 1 event buses; 1 rules\n") {
		t.Errorf("got %s, want one pending delivery, one bus and one rule", got)
	}
}
