package resources

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"holdfast.internal/cluster"
	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/servicerole"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

const functionFile = "queues: {a: {}, b: {}, f.fifo: {}}\nroles: {r: {trust: [lambda], attach: [AWSLambdaRole]}}\nfunctions:\n  f:\n    "

func TestMistakesInFunctionsNameTheirLine(t *testing.T) {
	expectProblems(t, functionFile, [][2]string{
		{"URL: http://u:p@x", "line 5: function f: URL cannot be declared, because Holdfast runs no code and only an operator chooses URLs; run holdfast function bind f URL"},
		{"Timeout: 901", "line 5: function f: Value '901' at 'timeout'"},
		{"MaximumRetryAttempts: 3", "line 5: function f: Value '3' at 'maximumRetryAttempts'"},
		{"ReservedConcurrentExecutions: -2", "line 5: function f: Value '-2'"},
		{"role: typo", `line 5: function f: role "typo" is not declared; check the name, add it under roles, or set Role to`},
		{"Runtime: go", "line 5: function f: Runtime cannot be declared, because Holdfast runs no code; remove it"},
		{"\ntopics: {t: {subscriptions: [{function: 'arn:aws:lambda:us-east-1:000000000000:function:f'}]}}", "line 6: subscription of t: function takes a name"},
		{"{role: r, Role: x}", "line 5: function f: role and Role set the same member"},
		{"onFailure: {queue: typo}", `line 5: function f: onFailure: queue "typo" is not declared`},
		{"onFailure: {bus: default}", "line 5: function f: onFailure: set exactly one of queue and topic"},
		{"deadLetter: {queue: f.fifo}", "line 5: function f: deadLetter: failed events cannot go to a FIFO queue"},
		{"permissions:\n      - Principal: '*'\n      - Principal: a*", "line 7: function f: permissions: The provided principal was invalid"},
		{"\n  F: {}", "line 6: function F: function f is already declared"},
		{"\n  a.b: {}", "line 6: function a.b: A function's name must have"},
	})
}

// startWithFunctions starts a node that enforces access and has the given lambda setting.
func startWithFunctions(t *testing.T, entries string) *testbroker.Broker {
	t.Helper()
	b, err := testbroker.StartNode(func(c *cluster.Config) {
		c.Seed.Access, c.Seed.Delivery.Functions, c.Seed.Delivery.FunctionTimeout = raftfsm.PoliciesEnforce, entries, "20s"
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { b.Close() })
	return b
}

// applyThrice checks that a dry run and a run report the wanted changes, and that another run finds none.
func applyThrice(t *testing.T, clients *awsclient.Clients, text string, want ...string) {
	t.Helper()
	file, problems := parseText(t, text)
	if problems != nil {
		t.Fatal(problems)
	}
	for run, want := range [][]string{want, want, {"[]"}} {
		report, err := Apply(t.Context(), clients, file, Options{DryRun: run == 0})
		for _, part := range want {
			if got := fmt.Sprint(report.Changes); err != nil || len(report.Rejected) > 0 || report.Remaining.Len() > 0 || !strings.Contains(got, part) {
				t.Fatalf("run %d of %q: got %s, %v, %v; want %s", run, text, got, report.Rejected, err, part)
			}
		}
	}
}

func TestFunctionFollowsItsDeclaration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startWithFunctions(t, "f=http://127.0.0.1:1/")
		const account = "arn:aws:iam::111111111111:root"
		for _, step := range [][]string{
			{"{permissions: [{Principal: 111111111111}], ReservedConcurrentExecutions: 0}", "create role holdfast-function-f", "create function f"},
			{"{Timeout: 5, tags: {team: a}}", `function f: Timeout "20" -> "5", permissions "` + account + `" -> "", tags.team "" -> "a"]`},
			{"{ReservedConcurrentExecutions: -1, MaximumRetryAttempts: 0}", `f: MaximumRetryAttempts "" -> "0", ReservedConcurrentExecutions "0" -> "-1"]`},
			{"{role: r, deadLetter: {queue: a}}", "update role r: inline.holdfast-grant-send-a-", `:a", Role "`, `MaximumRetryAttempts "0" -> ""]`},
			{"{role: r}", "update role r: inline.holdfast-grant-send-a-", `:a" -> ""]`},
		} {
			applyThrice(t, b.Clients, functionFile+step[0], step[1:]...)
		}
	})
}

func TestDeclaredSourcesMayInvokeADeclaredFunction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startWithFunctions(t, "*=http://127.0.0.1:1/{name}")
		name := strings.Repeat("f", 64)
		applyThrice(t, b.Clients, strings.ReplaceAll(`
functions: {NAME: {}}
queues: {q: {eventSourceMappings: [{function: NAME}]}}
topics:
  t: {subscriptions: [{function: NAME}]}
  u: {subscriptions: [{protocol: lambda, endpoint: "arn:aws:lambda:us-east-1:000000000000:function:NAME"}]}
buses: {default: {rules: {r: {EventPattern: {source: [s]}, targets: {t: {function: NAME}}}}}}`, "NAME", name), "create event source mapping")
		for topic, denied := range map[string]bool{"t": false, "u": false, "undeclared": true} {
			now := b.Node.Now()
			b.Node.View(func(v raftfsm.View) {
				from := target.Invoker{Account: b.Account, SourceARN: b.TopicARN(topic), NeedsAllow: true}
				if got := new(invocation.Authorizer).Invoke(v, now, from, new(invocation.DirectoryOf(v).Named(b.Account, name))); got.Denied() != denied {
					t.Errorf("topic %s: got %q", topic, got.Cause)
				}
			})
		}
		var listed struct{ Targets []targetEntry }
		if err := b.EventBridge(t.Context(), "ListTargetsByRule", map[string]any{"Rule": "r"}, &listed); err != nil || listed.Targets[0].RoleArn == nil {
			t.Errorf("got %+v, %v; want a placeholder role, which needs no permission", listed, err)
		}
	})
}

func TestFailedEventsHaveADestinationThroughoutAChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startWithFunctions(t, "f=http://127.0.0.1:1/")
		applyThrice(t, b.Clients, functionFile+"deadLetter: {queue: a}", "create function f")
		accepts := func(v raftfsm.View, now sqs.Time, role, arn string) bool {
			queue := v.Resource(raftfsm.QueueResource(sqs.QueueKey{Account: b.Account, Name: target.ParseDestination(arn).Name})).Parsed()
			as := servicerole.Assumption{RoleARN: role, SourceARN: "arn:aws:lambda:us-east-1:000000000000:function:f", Identities: v.Identities(), Scope: b.Scope, Now: now}
			return arn != "" && new(servicerole.Cache).Decide(as, queue, nil, "sqs:SendMessage").Denial == ""
		}
		checking := awsclient.New(b.Scope, b.Account, false, func(r *http.Request) (*http.Response, error) {
			now := b.Node.Now()
			b.Node.View(func(v raftfsm.View) {
				f := invocation.DirectoryOf(v).Created[0]
				if !accepts(v, now, f.RoleARN, f.DeadLetterARN) && (f.EventInvoke == nil || !accepts(v, now, f.RoleARN, f.EventInvoke.OnFailure)) {
					t.Errorf("a failed event would be lost before %s", r.URL)
				}
			})
			return b.Call(r)
		})
		for _, text := range []string{"onFailure: {queue: b}", "{role: r, onFailure: {queue: a}}", "onFailure: {queue: b}", "{role: r, deadLetter: {queue: b}}"} {
			applyThrice(t, checking, functionFile+text, "update function f")
		}
		file, _ := parseText(t, functionFile+"{role: r, DeadLetterConfig: {TargetArn: 'arn:aws:sqs:us-east-1:000000000000:typo'}}")
		if report, err := Apply(t.Context(), checking, file, Options{}); err != nil || report.Remaining.Len() != 2 {
			t.Errorf("got %v, %v; want the function and its role to remain", report.Rejected, err)
		}
		applyThrice(t, checking, functionFile+"{role: r, deadLetter: {queue: b}}", "[]")
	})
}

func TestFunctionWithoutURLIsRejectedUntilItIsBound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startWithFunctions(t, "")
		file, _ := parseText(t, functionFile+"onFailure: {queue: a}\ntopics: {t: {subscriptions: [{function: f}]}}")
		report, err := Apply(t.Context(), b.Clients, file, Options{})
		if got := fmt.Sprint(report.Rejected); err != nil || !strings.Contains(got, "holdfast function bind f URL") || !strings.Contains(got, "skipped because function f") {
			t.Fatalf("got %s, %v", got, err)
		}
		if _, err := b.Node.Do(t.Context(), raftfsm.SetSetting{Name: "lambda", Value: "f=http://127.0.0.1:1/"}); err != nil {
			t.Fatal(err)
		}
		var callers sync.WaitGroup
		for range 5 {
			callers.Go(func() {
				if report, err := Apply(t.Context(), b.Clients, report.Remaining, Options{}); err != nil || report.Remaining.Len() > 0 {
					t.Errorf("got %v, %v", report.Rejected, err)
				}
			})
		}
		callers.Wait()
		if report, err := Apply(t.Context(), b.Clients, file, Options{}); err != nil || len(report.Changes) > 0 {
			t.Errorf("got %v, %v; want no changes", report.Changes, err)
		}
	})
}

// withMappings returns a file in which the function f consumes n queues, and has the given settings.
func withMappings(prefix string, n int, settings string) string {
	text := "functions: {f: {" + settings + "}}\nqueues:\n  a: {}\n  b: {}\n"
	for i := range n {
		text += fmt.Sprintf("  %s%d: {eventSourceMappings: [{function: f}]}\n", prefix, i)
	}
	return text
}

const missingDeadLetter = "DeadLetterConfig: {TargetArn: 'arn:aws:sqs:us-east-1:000000000000:typo'}"

// expectRejection applies a file, and returns the report, one of whose rejections must contain want.
func expectRejection(t *testing.T, b *testbroker.Broker, text string, options Options, want string) Report {
	t.Helper()
	file, problems := parseText(t, text)
	if problems != nil {
		t.Fatal(problems)
	}
	report, err := Apply(t.Context(), b.Clients, file, options)
	if got := fmt.Sprint(report.Rejected); err != nil || !strings.Contains(got, want) {
		t.Errorf("got %.300s, %v; want %s", got, err, want)
	}
	return report
}

func TestFullRoleKeepsTheGrantForFailedEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startWithFunctions(t, "f=http://127.0.0.1:1/")
		applyThrice(t, b.Clients, withMappings("old", 35, "onFailure: {queue: a}"), "create function f")
		report := expectRejection(t, b, withMappings("new", 35, "onFailure: {queue: b}, "+missingDeadLetter), Options{}, "function f")
		if !strings.Contains(fmt.Sprint(report.Changes), "consume-old0-") {
			t.Error("the report omits the removed grants")
		}
		if !slices.ContainsFunc(b.Node.Identities().Role(b.Account, ownRolePrefix+"f").Inline, func(p *iam.Policy) bool { return strings.Contains(p.Name, "send-a-") }) {
			t.Error("the role may not send to the function's destination")
		}
	})
}

func TestGrantsAreRemovedTogetherWithTheTrustInLambda(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startWithFunctions(t, "*=http://127.0.0.1:1/{name}")
		applyThrice(t, b.Clients, functionFile+"{role: r, onFailure: {queue: a}}", "create function f")
		for _, step := range []struct {
			trusted string
			grants  int
		}{{"lambda, events", 1}, {"111111111111", 0}} {
			expectRejection(t, b, "roles: {r: {trust: ["+step.trusted+"]}}\nfunctions: {g: {"+missingDeadLetter+"}}", Options{}, "function g")
			if got := len(b.Node.Identities().Role(b.Account, "r").Inline); got != step.grants {
				t.Errorf("%+v: got %d grants", step, got)
			}
		}
	})
}

func TestRejectionsOfFunctionsNameTheCause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startWithFunctions(t, "*=http://127.0.0.1:1/{name}")
		expectRejection(t, b, withMappings("q", 70, ""), Options{DryRun: true}, "with a wildcard")
		applyThrice(t, b.Clients, "functions: {ship: {}}", "create function ship")
		expectRejection(t, b, "functions: {Ship: {}}", Options{}, "case")
	})
}
