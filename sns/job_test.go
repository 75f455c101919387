package sns_test

import (
	"bytes"
	"fmt"
	"runtime"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sns"
)

// TestThawChangedJobs corrupts each byte of a snapshot with pending deliveries. Any state Thaw accepts must be usable.
func TestThawChangedJobs(t *testing.T) {
	g := newJobPlayer(t, 1)
	for range 8 {
		g.step(true)
	}
	g.do(sns.UnsubscribeByLink{Topic: key("t"), Subscription: modelKey(1).ID, Token: sns.Token{9}})
	encoded := g.states[0].Freeze().AppendTo(nil)
	for i := range 2 * len(encoded) {
		changed := bytes.Clone(encoded)
		changed[i/2] ^= []byte{1, 0x0e}[i%2]
		s, err := sns.Thaw(changed, 0)
		if err != nil {
			continue
		}
		at := sns.Moment{Now: g.now, Version: 2, Outlet: &queues{}}
		for _, j := range s.Jobs(g.now, sns.JobQuery{Limit: 100}, nil).Jobs {
			_, _, _ = s.Apply(at, sns.ReportAttempts{Reports: []sns.Report{{Subscription: j.Subscription, Job: j.Number, Verdict: sns.Retryable}}})
		}
		_, _, _ = s.Apply(at, sns.ConfirmSubscription{Token: sns.Token{9}})
		if _, err := sns.Thaw(s.Freeze().AppendTo(nil), 0); err != nil {
			t.Errorf("byte %d: %v", i/2, err)
		}
	}
}

// Story 5: a controller calls Subscribe every second. Only one confirmation is sent per minute, and the first token
// stays valid.
func TestSubscribingEverySecond(t *testing.T) {
	g, sent := newJobPlayer(t, 1), 0
	for i := range 1200 {
		g.do(sns.Subscribe{Topic: key("t"), Subscription: modelKey(9).ID, Protocol: sns.Email, Endpoint: "a@b.c", Token: sns.Token{9, byte(i), byte(i >> 8)}})
		for _, j := range g.states[0].Jobs(g.now, sns.JobQuery{State: sns.JobDue, Limit: 10}, nil).Jobs {
			g.do(sns.ReportAttempts{Reports: []sns.Report{{Subscription: j.Subscription, Job: j.Number, Verdict: sns.Succeeded}}})
			sent++
		}
		g.now = g.now.Add(time.Second)
	}
	if sent != 20 {
		t.Errorf("got %d confirmations in 20 minutes", sent)
	}
	shown, _ := g.states[0].Deliveries(g.now, modelKey(9))
	g.do(sns.ConfirmSubscription{Token: sns.Token{9}})
	g.do(sns.ConfirmSubscription{Token: sns.ParseToken(shown.Token)})
}

// forgetful is an Outlet that discards its records.
type forgetful struct {
	sns.Outlet
	stored uint64
}

func (f *forgetful) Store([]byte) uint64 {
	f.stored++
	return f.stored
}

// TestJobMemory measures the memory per pending delivery at the subscription's limit, and after two thirds are dropped.
func TestJobMemory(t *testing.T) {
	if testenv.Race {
		testenv.LeaveTo(t, "test") // the race detector changes the sizes
	}
	heap := func() int {
		runtime.GC()
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc)
	}
	s, do := functionTopic(t, 1)
	before := heap()
	check := func() {
		each := (heap() - before) / s.JobCount()
		if t.Logf("%d jobs: %d bytes each", s.JobCount(), each); each > 128 {
			t.Error("want 128 at most")
		}
	}
	for range sns.MaxSubscriptionJobs {
		do(sns.PublishBatch{Topic: key("t"), Entries: []sns.PublishEntry{{}}})
	}
	check()
	for number := range uint64(sns.MaxSubscriptionJobs) {
		if number%3 != 0 {
			do(sns.DropJob{Subscription: modelKey(0), Job: number})
		}
	}
	check()
}

// functionTopic creates a topic with Lambda subscriptions. do applies a command and completes its fan-outs.
func functionTopic(tb testing.TB, subscriptions int) (s *sns.State, do func(sns.Command)) {
	tb.Helper()
	s, at := sns.New(), sns.Moment{Now: start, Version: 2, Outlet: &forgetful{}}
	do = func(c sns.Command) {
		if _, _, refusal := s.Apply(at, c); refusal != nil {
			tb.Fatal(refusal)
		}
		for _, due := s.NextTick(); due; _, due = s.NextTick() {
			s.Tick(at)
		}
	}
	do(sns.CreateTopic{Topic: key("t")})
	for i := range subscriptions {
		id := sns.SubscriptionID{byte(i), byte(i >> 8), byte(i >> 16)}
		do(sns.Subscribe{Topic: key("t"), Subscription: id, Protocol: sns.Lambda, Endpoint: fmt.Sprint(i)})
	}
	return s, do
}

func TestDeletedTopicLeavesNoOutbox(t *testing.T) {
	s, do := functionTopic(t, 1500)
	do(sns.PublishBatch{Topic: key("t"), Entries: []sns.PublishEntry{{}}})
	before := s.JobCount()
	do(sns.DeleteTopic{Topic: key("t")})
	if before != 1500 || s.JobCount() != 0 {
		t.Errorf("got %d jobs before and %d after, want 1500 and 0", before, s.JobCount())
	}
	for _, left := range s.ChangedSince(0) {
		t.Fatalf("the outbox of %v is left", left)
	}
}

// BenchmarkFreezeJobs measures how long a snapshot blocks apply with a million pending deliveries.
func BenchmarkFreezeJobs(b *testing.B) {
	for _, subscriptions := range []int{10, 100_000} {
		b.Run(fmt.Sprint(subscriptions, " subscriptions"), func(b *testing.B) {
			s, do := functionTopic(b, subscriptions)
			for range sns.MaxJobs / subscriptions {
				do(sns.PublishBatch{Topic: key("t"), Entries: []sns.PublishEntry{{}}})
			}
			for b.Loop() {
				s.Freeze()
			}
		})
	}
}
