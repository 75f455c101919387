package courier

import (
	"fmt"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sns"
)

func TestBreaker(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		h := l.subscribe("h", response{404, time.Second}, "")
		burst := func(what string, want int) {
			t.Helper()
			h.takePeak()
			l.publish(50)
			time.Sleep(3 * time.Second)
			equal(t, "requests at a time "+what, h.takePeak(), want)
		}
		burst("at first", 32)
		h.set(fails)
		burst("after permanent failures", 32)
		burst("after retryable ones", 1)
		equal(t, "stats", l.Stats(), Stats{FailingEndpoints: 1, OpenBreakers: 1})
		l.stop()
		l.start()
		burst("at the next leader", 1)
		h.set(accepts)
		burst("after a success", 32)
	})
}

func TestSubscriptionsShareTheirEndpoint(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		l.subscribe("h?a", hangs, "")
		l.subscribe("h?b", hangs, "")
		l.publish(100)
		time.Sleep(time.Second)
		equal(t, "running", l.Stats().Running, 32)
	})
}

func TestReportsArePacked(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		for i := range 100 {
			l.subscribe(fmt.Sprint(i), accepts, "")
		}
		for range 50 {
			l.publish(1)
			time.Sleep(20 * time.Millisecond)
		}
		equal(t, "delivered", l.census().Delivered, 5000)
		entries := l.reports.Load()
		if entries > 100 {
			t.Errorf("got %d entries, want two a publish at most", entries)
		}
		time.Sleep(10 * time.Minute)
		equal(t, "entries after idling", l.reports.Load(), entries)
	})
}

// checkPrompt checks that h received every published message within 20 ms. The messages must have been published in
// equal bursts at a fixed interval.
func checkPrompt(t *testing.T, l *leader, h *hook, began time.Time, burst int, every time.Duration) {
	t.Helper()
	posts := h.record()
	equal(t, "posts to the healthy endpoint", len(posts), l.published)
	var worst time.Duration
	for _, p := range posts {
		worst = max(worst, p.at.Sub(began)-time.Duration((p.message-1)/burst)*every)
	}
	if t.Logf("the healthy endpoint waited %v at most", worst); worst > 20*time.Millisecond {
		t.Error("want 20ms at most")
	}
}

func TestHangingEndpointsStarveNobody(t *testing.T) {
	for _, n := range []int{33, 400} {
		withLeader(t, func(t *testing.T, l *leader) {
			for i := range n {
				l.subscribe(fmt.Sprint(i), hangs, "")
			}
			healthy, began := l.subscribe("healthy", accepts, ""), time.Now()
			for second := range 50 {
				l.publish(3)
				time.Sleep(time.Second)
				if running := l.Stats().Running; running > 1024 || second > 30 && running > 256 {
					t.Fatalf("%d endpoints, second %d: %d attempts run", n, second, running)
				}
			}
			checkPrompt(t, l, healthy, began, 3, time.Second)
		})
	}
}

// TestDeadEndpoint publishes to a dead and a healthy endpoint (in a long run, 1,000 messages per second for an hour).
// No publish may be rejected, and pending deliveries must not pile up.
func TestDeadEndpoint(t *testing.T) {
	const burst, schedule = 10, 133 * time.Second
	every, length := 500*time.Millisecond, 5*time.Minute
	if testenv.Long() {
		every, length = 10*time.Millisecond, time.Hour
	}
	withLeader(t, func(t *testing.T, l *leader) {
		l.subscribe("dead", hangs, "")
		healthy, began, peak := l.subscribe("healthy", accepts, ""), time.Now(), 0
		for range length / every {
			l.publish(burst)
			time.Sleep(every)
			peak = max(peak, l.census().Jobs)
		}
		most := min(burst*int((timeout+schedule)/every), sns.MaxSubscriptionJobs+burst)
		if t.Logf("%d publishes, %d jobs at most", l.published, peak); peak > most {
			t.Errorf("want %d at most", most)
		}
		time.Sleep(schedule + 2*time.Minute)
		equal(t, "dead letters", int(l.census().Redriven), l.published)
		checkPrompt(t, l, healthy, began, burst, every)
	})
}
