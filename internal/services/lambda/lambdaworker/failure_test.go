package lambdaworker_test

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/pollertest"
)

func TestMisspelledKeyFailsTheBatch(t *testing.T) {
	for report, left := range map[bool]int{true: 2, false: 0} {
		run(t, func(t *testing.T, l *leader) {
			q := l.CreateQueue("q", 30, 0)
			f := l.AddFunction("f", always(result{Outcome: delivery.Succeeded, Response: []byte("{}"), MisspelledKey: "batchItemFailure"}))
			q.Send("a", "b")
			m := q.Map(f, lambda.Config{ReportBatchItemFailures: report})
			time.Sleep(time.Second)
			expect(t, "messages left", q.Len(), left)
			expect(t, "the last failure names the key", strings.Contains(m.Stats().LastFailureDetail, `"batchItemFailure"`), report)
		})
	}
}

func TestFailuresAreLoggedOnceAMinute(t *testing.T) {
	const failed, ignored = "function call failed", "ReportBatchItemFailures"
	listed := pollertest.Success(`{"batchItemFailures":[{"itemIdentifier":"secret"}]}`)
	for name, tt := range map[string]struct {
		result      result
		report      bool
		warning     string
		lastFailure string
	}{
		"unreachable":      {result{Outcome: delivery.NotReached, Detail: "secret"}, false, failed, "secret"},
		"error":            {result{Outcome: delivery.Failed, Detail: "secret"}, false, failed, "secret"},
		"invalid response": {listed, true, failed, "itemIdentifier"},
		"ignored list":     {listed, false, ignored, ignored},
		"throttled":        {result{Outcome: delivery.Throttled, Detail: "secret"}, false, "", "secret"},
		"empty list":       {pollertest.ItemFailures(), false, "", ""},
		"text":             {pollertest.Success("done"), false, "", ""},
	} {
		var log bytes.Buffer
		capture := func(node *worker.Node) {
			node.Logger = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
		}
		pollertest.Run(t, pollertest.Options{Node: capture}, func(t *testing.T, l *leader) {
			q := l.CreateQueue("q", 30, 0)
			m := q.Map(l.AddFunction("f", always(tt.result)), lambda.Config{ReportBatchItemFailures: tt.report})
			for range 110 {
				q.Send("secret")
				time.Sleep(time.Second)
			}
			if got := m.Stats().LastFailureDetail; !strings.Contains(got, tt.lastFailure) || (got == "") != (tt.lastFailure == "") {
				t.Errorf("%s: got the last failure %q, want %q", name, got, tt.lastFailure)
			}
		})
		want := 2
		if tt.warning == "" {
			want = 0
		}
		if got := log.String(); strings.Count(got, "\n") != want || !strings.Contains(got, tt.warning) || strings.Contains(got, "secret") {
			t.Errorf("%s: got the log %q, want %d lines with %q and no details", name, got, want, tt.warning)
		}
	}
}

func TestTimeoutNamesTheVisibilityTimeout(t *testing.T) {
	for name, tt := range map[string]struct {
		visibility int
		handler    pollertest.Handler
		named      bool
	}{
		"short visibility timeout": {5, pollertest.Takes(time.Hour), true},
		"long visibility timeout":  {60, pollertest.Takes(time.Hour), false},
		"no timeout":               {5, always(pollertest.Failure()), false},
	} {
		run(t, func(t *testing.T, l *leader) {
			q := l.CreateQueue("q", tt.visibility, 1)
			q.Send("a")
			m := q.Map(l.AddFunction("f", tt.handler), lambda.Config{})
			time.Sleep(time.Minute)
			expect(t, name+": last failure", m.Stats().LastFailure, "failure")
			expect(t, name+": named", strings.Contains(m.Stats().LastFailureDetail, "the queue's visibility timeout"), tt.named)
		})
	}
}
