package lambdaworker_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/testutil/pollertest"
)

type (
	leader = pollertest.Leader
	call   = pollertest.Call
	result = delivery.InvokeResult
)

func run(t *testing.T, test func(*testing.T, *leader)) {
	t.Helper()
	pollertest.Run(t, pollertest.Options{}, test)
}

func expect[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func always(r result) pollertest.Handler { return func(context.Context, call) result { return r } }

// numbers returns the bodies "1" to "n".
func numbers(n int) (bodies []string) {
	for i := range n {
		bodies = append(bodies, fmt.Sprint(i+1))
	}
	return bodies
}

// large returns name padded with spaces to 1 MiB. The history function trims the padding.
func large(name string) string { return name + strings.Repeat(" ", 1<<20-len(name)) }

// history formats the bodies of each call to f, as in "a b | b#2", where #2 is a receive count above 1.
func history(f *pollertest.Function) string {
	var calls []string
	for _, c := range f.Calls() {
		var bodies []string
		for _, r := range c.Records {
			bodies = append(bodies, strings.TrimSuffix(strings.TrimSpace(r.Body)+"#"+r.Attributes["ApproximateReceiveCount"], "#1"))
		}
		calls = append(calls, strings.Join(bodies, " "))
	}
	return strings.Join(calls, " | ")
}

// expectEachOnce checks that the function got n different messages, each with a receive count of 1.
func expectEachOnce(t *testing.T, f *pollertest.Function, n int) {
	t.Helper()
	seen := map[string]bool{}
	for _, c := range f.Calls() {
		for _, r := range c.Records {
			if count := r.Attributes["ApproximateReceiveCount"]; seen[r.MessageID] || count != "1" {
				t.Errorf("message %s: got receive count %s, repeated %t; want it once", r.MessageID, count, seen[r.MessageID])
			}
			seen[r.MessageID] = true
		}
	}
	expect(t, "messages passed to "+f.Name, len(seen), n)
}
