package courier

import (
	"slices"
	"testing"
	"time"

	"holdfast.internal/sns"
)

// checkDelays checks that the delivery attempts for one message are spaced by the given retry delays.
func checkDelays(t *testing.T, posts []post, took time.Duration, delays []time.Duration) {
	t.Helper()
	equal(t, "posts", len(posts), len(delays)+1)
	for i, want := range delays {
		equal(t, "message id", posts[i+1].id, posts[0].id)
		if got := posts[i+1].at.Sub(posts[i].at) - took; got < want || got > want+want/5+50*time.Millisecond {
			t.Errorf("retry %d: after %v, want %v and up to a fifth more", i+1, got, want)
		}
	}
}

// Story 17: an endpoint that never responds gets four attempts for each message.
func TestEndpointNeverResponds(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		h := l.subscribe("h", hangs, "")
		l.publish(1)
		time.Sleep(time.Second)
		equal(t, "running jobs", len(l.Running()), 1)
		time.Sleep(118 * time.Second)
		equal(t, "dead letters before the last timeout", len(l.dead()), 0)
		time.Sleep(time.Minute)
		checkDelays(t, h.record(), timeout, slices.Repeat([]time.Duration{20 * time.Second}, 3))
		equal(t, "dead letters", len(l.dead()), 1)
	})
}

// Story 25: 100 retries follow the phases of the retry policy, even though the circuit breaker is open.
func TestHundredRetries(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		h := l.subscribe("h", fails, `{"healthyRetryPolicy":{"minDelayTarget":5,"maxDelayTarget":30,"numRetries":100,`+
			`"numNoDelayRetries":5,"numMinDelayRetries":5,"numMaxDelayRetries":25}}`)
		l.publish(1)
		time.Sleep(time.Hour)
		delays := make([]time.Duration, 100)
		for i := 5; i < len(delays); i++ {
			delays[i] = 5*time.Second + 25*time.Second*time.Duration(min(max(i-10, 0), 64))/64
		}
		checkDelays(t, h.record(), fails.after, delays)
		equal(t, "dead letters", len(l.dead()), 1)
	})
}

// Story 26: a throttle policy may delay messages beyond their retry schedule, but no delivery fails because of it.
func TestThrottle(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		h := l.subscribe("h", accepts, `{"throttlePolicy":{"maxReceivesPerSecond":1}}`)
		began := now()
		l.publish(200)
		time.Sleep(49500 * time.Millisecond)
		equal(t, "jobs", l.census().Jobs, 150)
		equal(t, "oldest due", l.census().OldestDue, began)
		time.Sleep(3 * time.Minute)
		for i, p := range h.record() {
			equal(t, "message", p.message, i+1)
			equal(t, "its time", sns.Time(p.at.UnixMilli()).Sub(began), time.Duration(i)*time.Second)
		}
		equal(t, "counters", l.census().JobCounters, sns.JobCounters{Attempts: 200, Delivered: 200})
	})
}

// Story 28: when an endpoint recovers after a day, it receives the messages of the last few minutes. Older messages are
// in the dead-letter queue, and no message is both delivered and dead-lettered.
func TestEndpointReturnsAfterADay(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		h := l.subscribe("h", hangs, "")
		for range 24 * 60 * 3 {
			l.publish(1)
			time.Sleep(20 * time.Second)
		}
		h.set(accepts)
		time.Sleep(5 * time.Minute)
		all := l.dead()
		for i, message := range all {
			if message < i-7 || message > i+9 {
				t.Fatalf("dead letter %d is message %d: not within a schedule of its place", i+1, message)
			}
		}
		if arrived := l.published - len(all); arrived < 3 || arrived > 9 {
			t.Errorf("%d messages arrived, want those of one to three minutes", arrived)
		}
		for _, p := range h.record() {
			if p.status == 200 {
				all = append(all, p.message)
			}
		}
		equal(t, "deliveries and dead letters", len(all), l.published)
		slices.Sort(all)
		equal(t, "different ones", len(slices.Compact(all)), l.published)
	})
}

// Story 34: after Unsubscribe, pending messages are neither delivered nor moved to the dead-letter queue.
func TestUnsubscribeWhileRetriesWait(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		h := l.subscribe("h", fails, "")
		l.publish(3)
		time.Sleep(time.Second)
		h.set(response{404, 10 * time.Second})
		l.publish(1)
		time.Sleep(time.Second)
		l.do(sns.Unsubscribe{Topic: topic, Subscription: h.key.ID, Signed: true})
		time.Sleep(5 * time.Minute)
		equal(t, "posts", len(h.record()), 4)
		equal(t, "dead letters", len(l.dead()), 0)
		equal(t, "what the courier keeps", l.Stats(), Stats{})
	})
}

func TestPauseAndRetry(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		h := l.subscribe("h", fails, "")
		l.publish(10)
		time.Sleep(time.Second)
		l.do(sns.PauseSubscription{Subscription: h.key, Paused: true})
		time.Sleep(time.Hour)
		equal(t, "posts before the pause", len(h.record()), 10)
		l.publish(90)
		l.do(sns.PauseSubscription{Subscription: h.key})
		time.Sleep(time.Second)
		equal(t, "posts after it", len(h.record()), 110)
		h.set(accepts)
		l.do(sns.RetryJobs{Subscription: h.key})
		time.Sleep(time.Second)
		equal(t, "delivered", l.census().Delivered, 100)
	})
}

func TestNoAttemptWithoutLease(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		h := l.subscribe("h", accepts, "")
		l.leaseless.Store(true)
		l.publish(1)
		time.Sleep(time.Minute)
		equal(t, "posts without a lease", len(h.record()), 0)
		l.leaseless.Store(false)
		time.Sleep(2 * leaseEvery)
		equal(t, "posts with one", len(h.record()), 1)
	})
}

func TestUnknownOutcomeRepeatsOnlyTheReport(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		h := l.subscribe("h", fails, "")
		l.unsure.Store(true)
		l.publish(200)
		time.Sleep(5 * time.Second)
		equal(t, "posts while nothing is confirmed", len(h.record()), maxLaneTaken)
		l.unsure.Store(false)
		time.Sleep(5 * time.Second)
		equal(t, "posts", len(h.record()), 200)
		equal(t, "counters", l.census().JobCounters, sns.JobCounters{Attempts: 200, FailedAttempts: 200})
	})
}
