package cli

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestFunctionAndTopicCommandsExplainFailures(t *testing.T) {
	handler := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Write([]byte(`{"errorType":"Error","errorMessage":"out of stock"}`))
	}))
	defer handler.Close()
	const file = `functions: {ship: {MaximumRetryAttempts: 0}}
topics: {orders: {subscriptions: [{function: ship}]}}`
	s := serve(t, t.TempDir(), "--lambda", "ship="+handler.URL)
	run := func(args ...string) string { return command(t, 0, append(args, "--admin", s.Admin)...) }
	call := func(path string, body map[string]any) {
		testenv.Must(t, s.operatorClients().REST(t.Context(), http.MethodPut, path, body, nil))
	}
	s.apply(0, file)
	run("topic", "publish", "orders", "m")
	awaitPage(t, s.Admin+"/functions/000000000000/ship", "out of stock")
	checkSaid(t, run("function", "show", "ship"), "out of stock", ":orders", "0 after a handler error")

	call("/2015-03-31/functions/ship/configuration", map[string]any{"Environment": map[string]any{"Variables": map[string]string{"TABLE": "a b"}}})
	if got := run("function", "show", "ship", "--env"); got != "TABLE='a b'\n" {
		t.Errorf("got %q, want an assignment", got)
	}

	call("/2017-10-31/functions/ship/concurrency", map[string]any{"ReservedConcurrentExecutions": 0})
	run("topic", "publish", "orders", "m")
	for _, verb := range []string{"subscriptions", "jobs"} {
		checkSaid(t, run("topic", verb, "orders"), "problem: the function's reserved concurrency is 0")
	}
}

func TestExactEntryIsNotBoundToPlaceholders(t *testing.T) {
	s := serve(t, t.TempDir())
	for _, url := range []string{s.API + "/{name}", s.API + "/{account}"} {
		checkSaid(t, command(t, 1, "function", "bind", "ship", url, "--admin", s.Admin), "only in the URL of a pattern")
		command(t, 0, "settings", "set", "lambda", "ship="+url, "--admin", s.Admin)
	}
}

func TestApplyWarnsOfAMistypedRole(t *testing.T) {
	const roles, file = "roles: {sched: {trust: [scheduler]}}\n", `queues: {q: {}}
buses: {default: {rules: {r: {ScheduleExpression: rate(1 day), targets: {t: {queue: q, RoleArn: "arn:aws:iam::999999999999:role/sched"}}}}}}
scheduleGroups:
  default:
    schedules:
      typo: {ScheduleExpression: rate(1 day), target: {queue: q, Input: m, RoleArn: "arn:aws:iam::000000000000:role/shced"}}
      right: {ScheduleExpression: rate(1 day), target: {queue: q, Input: m, RoleArn: "arn:aws:iam::000000000000:role/sched"}}
      none: {ScheduleExpression: rate(1 day), target: {queue: q, Input: m}}
`
	s, _ := serveGuarded(t)
	expect := func(want int, file string, flags ...string) {
		t.Helper()
		if got := s.apply(0, file, append(flags, "--json")...); strings.Count(got, "is a placeholder") != want {
			t.Errorf("got %s, want %d warnings", got, want)
		}
	}
	command(t, 0, "settings", "set", "access", "enforce")
	expect(0, file, "--dry-run")
	expect(2, roles+file, "--dry-run")
	s.apply(0, roles)
	expect(2, file)
	command(t, 0, "settings", "set", "access", "open")
	expect(0, file)
}
