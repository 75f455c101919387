package eventlog

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"holdfast.internal/sqs"
)

func TestRemovalLog(t *testing.T) {
	var out strings.Builder
	now, leads := time.Duration(0), false
	l := newRemovalLog(func() time.Duration { return now }, func() bool { return leads }, slog.New(slog.NewTextHandler(&out, nil)))
	remove := func(cause sqs.RemovalCause, count uint64, age time.Duration) {
		removal := &sqs.Removal{Cause: cause, Count: count, OldestAge: age}
		l.notify([]sqs.Event{{Kind: sqs.MessagesRemoved, Queue: sqs.QueueKey{Account: "1", Name: "q"}, Removal: removal}})
	}
	want := func(line string) {
		t.Helper()
		l.write(l.due(reminderPause))
		if _, got, _ := strings.Cut(strings.TrimSpace(out.String()), " level="); got != line {
			t.Errorf("at %s: got %q, want %q", now, got, line)
		}
		out.Reset()
	}
	remove(sqs.ByRetention, 9, time.Hour) // seen during log replay, before the node is leader
	leads = true
	remove(sqs.ByPurge, 0, 0)
	want("")

	remove(sqs.ByRetention, 1, time.Hour)
	want(`WARN msg="messages have expired" account=1 queue=q messages=1 oldest_age=1h0m0s`)

	now += 59 * time.Second
	remove(sqs.ByRetention, 2, 2*time.Hour)
	remove(sqs.ByRetention, 3, time.Hour)
	remove(sqs.ByPurge, 4, time.Second)
	want(`INFO msg="messages were purged" account=1 queue=q messages=4 oldest_age=1s`)
	now += time.Second
	want(`WARN msg="messages have expired" account=1 queue=q messages=5 oldest_age=2h0m0s`)

	remove(sqs.ByRetention, 6, time.Hour)
	stopped, stop := context.WithCancel(t.Context())
	stop()
	l.run(stopped)
	want(`WARN msg="messages have expired" account=1 queue=q messages=6 oldest_age=1h0m0s`)
}
