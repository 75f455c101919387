package sns_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
)

func publishTo(topic string) sns.PublishBatch {
	content := sns.AppendMessage(nil, &sns.Message{Text: []byte("m")})
	return sns.PublishBatch{Topic: key(topic), Entries: []sns.PublishEntry{{Size: 1, Content: content}}}
}

func TestWaitingBusDoesNotThrottleTopicsAndBusesThatKeepUp(t *testing.T) {
	b := newBuses(t)
	b.version, b.jobs = 5, [2]int{1, 1} // later state versions do not let one event occupy this much memory
	b.configure()
	b.subscribe("topic", "of-topic")
	b.put("other", targetOf("other", toQueue("of-bus")))
	b.put("stuck", targetOf("function", toFunction("f")))
	for i := range 70 {
		b.put("source", targetOf(fmt.Sprint(i), toBus("stuck")))
	}
	b.must(eventsFor("source", strings.Repeat("e", target.MaxBodySize)))
	b.settle()
	if got := b.stats("stuck").Waiting; got != 68 {
		t.Fatalf("%d events of 1 MiB wait for the function, want 68", got)
	}

	b.must(publishTo("topic"))
	b.must(eventsFor("other", "e"))
	b.must(firing("scheduled", targetOf("schedule", toTopic("topic"))))
	b.wantTexts("of-topic", "m", "scheduled")
	b.wantTexts("of-bus", "e")
}

func TestLimitOnWaitingBytesByBacklogAndStateVersion(t *testing.T) {
	b := newBuses(t)
	b.steps = 1
	b.configure()
	large := sns.PublishEntry{Size: 1, Content: sns.AppendMessage(nil, &sns.Message{Text: make([]byte, 32<<20)})}
	b.subscribe("idle", "q")
	for i, want := range []struct{ version4, idle, backlogged bool }{{true, true, true}, {idle: true}, {idle: true}, {idle: true}, {idle: true}, {}} {
		busy := fmt.Sprint("busy", i)
		b.subscribe(busy, "one")
		b.subscribe(busy, "two")
		b.must(sns.PublishBatch{Topic: key(busy), Entries: []sns.PublishEntry{large}})
		accepts := func(topic string, version uint32) bool {
			at := b.entry()
			at.Version = version
			_, err := b.state.Try(at, sns.DryRunQuery{Topic: key(topic), Entry: publishTo(topic).Entries[0]}, func(sns.QueueARN) sns.Outcome { return sns.Delivered })
			return err == nil
		}
		if v4, idle, backlogged := accepts("idle", 4), accepts("idle", 5), accepts(busy, 5); v4 != want.version4 || idle != want.idle || backlogged != want.backlogged {
			t.Errorf("with %d MiB waiting: got %t, %t, %t, want %+v", 32*(i+1), v4, idle, backlogged, want)
		}
	}
}

func TestCheckingEventsAgainstFullDestinationsTakesBoundedSteps(t *testing.T) {
	const targets, stepsOfAMatch = 31, 60_000
	b := newBuses(t)
	b.match = func(source, event string) target.Match {
		if event == "expensive" && strings.HasPrefix(source, "queue") {
			return target.Match{Steps: stepsOfAMatch}
		}
		return target.Match{Matched: event == "fills" || strings.HasPrefix(source, "bus")}
	}
	for i := range targets {
		b.put("first", targetOf(fmt.Sprint("bus", i), toBus("second")))
		b.put("second", targetOf(fmt.Sprint("queue", i), toQueue("q")))
	}
	b.full["q"] = true
	b.must(eventsFor("first", "fills"))
	b.settle()

	b.asked = 0
	err := b.try(eventsFor("first", strings.Fields(strings.Repeat("expensive ", 10))...))
	if err == nil || err.Code != sns.OverLimit || b.asked > 2 {
		t.Errorf("got %v after %d matches, want OverLimit after the first expensive one", err, b.asked)
	}
	b.must(eventsFor("first", "cheap"))
	b.full["q"] = false
	b.must(eventsFor("first", "expensive"))
}

func TestEveryAcceptedEventEndsOnceAtEachTargetWhileTargetsChange(t *testing.T) {
	for seed := range uint64(10) {
		b, r := randomBuses(t), rand.New(rand.NewPCG(seed, 0))
		b.match = nil
		put := func(n int) {
			config := randomTarget(r)
			config.ID, config.SourceARN = target.NewID(fmt.Sprint(n)), fmt.Sprint(n)
			b.put([]string{"a", "b"}[n%2], config)
		}
		const targets = 10
		for n := range targets {
			put(n)
		}
		for range 500 {
			switch n, jobs := r.IntN(10), b.pending(); {
			case n == 0:
				put(r.IntN(targets))
			case n == 1:
				b.full["q"] = r.IntN(3) == 0
				b.restore()
			case n < 5:
				_ = b.try(eventsFor([]string{"a", "b"}[r.IntN(2)], "1", "2"))
			case n < 7 && len(jobs) > 0:
				b.report(sns.Verdict(1+r.IntN(3)), jobs[r.IntN(len(jobs))])
			default:
				b.state.Tick(b.entry())
			}
		}
		for b.settle(); len(b.pending()) > 0; b.settle() {
			b.report(sns.Succeeded, b.pending()...)
			b.now = b.now.Add(time.Second)
		}
		for n := range targets {
			if s, got := b.stats([]string{"a", "b"}[n%2]), len(b.results[fmt.Sprint(n)]); got == 0 || uint64(got) != s.Events || s.Waiting > 0 {
				t.Errorf("seed %d: target %d has %d results, and its bus %+v", seed, n, got, s)
			}
		}
	}
}
