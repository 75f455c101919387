package trouble_test

import (
	"strings"
	"testing"
	"time"

	"holdfast.internal/sqs"
)

// park gives a queue a parked group whose first message is poison and an hour old.
func park(q *sqs.Checkup) {
	sent := now.Add(-time.Hour)
	q.ParkedGroups, q.ParkedMessages, q.Delayed, q.LongestParked = 1, 2, 2, sqs.ParkedGroup{Name: "-it's", Since: sent}
	q.OldestSentAt, q.Poison, q.Activity.LastReceiveAt = sent, sqs.PoisonCensus{Count: 1, OldestSentAt: sent}, now
}

// parkBeside calls park and adds a visible message in another group. idle is the time since the last receive.
func parkBeside(q *sqs.Checkup, age, idle time.Duration) {
	park(q)
	q.Visible, q.OldestUnparkedAt, q.Activity.LastReceiveAt = 1, now.Add(-age), now.Add(-idle)
}

func TestFindingsOfQueueControls(t *testing.T) {
	for _, tt := range []struct {
		name       string
		change     func(q *sqs.Checkup)
		want, says string
	}{
		{"paused instead of unread", func(q *sqs.Checkup) { wait(q, time.Hour); q.PausedUntil = sqs.PausedForever }, "paused", "until it is resumed"},
		{"paused instead of late", func(q *sqs.Checkup) { wait(q, 3*time.Minute); q.PausedUntil = now.Add(time.Hour) }, "paused", "another 60 minutes"},
		{"paused messages expire", func(q *sqs.Checkup) { wait(q, 90*time.Hour); q.PausedUntil = sqs.PausedForever }, "expiring paused", "queue resume"},
		{"parked instead of poison", park, "parked-groups", `'--group=-it'\''s'`},
		{"other groups flow", func(q *sqs.Checkup) { park(q); q.InFlight, q.LongestLock.Receives = 1, 1 }, "parked-groups", ""},
		{"another group fails", func(q *sqs.Checkup) { park(q); q.InFlight, q.LongestLock.Receives = 1, 3 }, "parked-groups poison", "include parked"},
		{"another group lags", func(q *sqs.Checkup) { parkBeside(q, 3*time.Minute, 0) }, "parked-groups late", "not parked arrived 3 minutes"},
		{"no consumer beside parked groups", func(q *sqs.Checkup) { parkBeside(q, 10*time.Minute, time.Hour) }, "parked-groups unread", "10 minutes"},
		{"a new message in a quiet queue", func(q *sqs.Checkup) { parkBeside(q, time.Second, time.Hour) }, "parked-groups", ""},
		{"parked messages expire", func(q *sqs.Checkup) {
			park(q)
			q.Retention, q.NextExpiry = 14*day, now.Add(time.Hour)
		}, "expiring parked-groups short-dead-letter-retention", "--state delayed"},
		{"parking needs no dead-letter queue", func(q *sqs.Checkup) { q.DeadLetterTarget, q.ParkAfterReceives = sqs.QueueKey{}, 3 }, "", ""},
		{"parking comes first", func(q *sqs.Checkup) { q.MaxReceiveCount, q.ParkAfterReceives = 3, 3 }, "", ""},
		{"dead-lettering comes first", func(q *sqs.Checkup) { q.MaxReceiveCount, q.ParkAfterReceives = 3, 4 }, "few-receives", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := newWorld()
			tt.change(w.q)
			var kinds []string
			var said string
			for _, f := range w.findings() {
				kinds, said = append(kinds, f.Kind), said+f.Text+"\n"+f.Command+"\n"
			}
			if got := strings.Join(kinds, " "); got != tt.want || !strings.Contains(said, tt.says) {
				t.Errorf("got %q, want %q and %q in:\n%s", got, tt.want, tt.says, said)
			}
		})
	}
}
