package sns_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sns"
)

func randomTarget(r *rand.Rand) target.Target {
	destinations := []string{toQueue("q"), toQueue("gone"), toTopic("topic"), toBus("a"), toBus("b"), toFunction("f"), toFunction("g")}
	t := targetOf(fmt.Sprint(r.IntN(8)), destinations[r.IntN(len(destinations))])
	if r.IntN(2) == 0 {
		t = withDeadLetters(t)
	}
	return t
}

// randomTargetStep applies one random command or tick. Commands may fail.
func randomTargetStep(b *buses, r *rand.Rand) {
	b.now = b.now.Add(time.Duration(r.IntN(500)) * time.Millisecond)
	bus, jobs := []string{"a", "b"}[r.IntN(2)], b.pending()
	switch n := r.IntN(100); {
	case n < 15:
		b.put(bus, randomTarget(r))
	case n < 18:
		b.must(sns.RemoveTarget{Topic: []sns.TopicKey{busKey(bus), groupKey}[r.IntN(2)], ID: randomTarget(r).ID})
	case n < 19:
		b.must(sns.DeleteInternalTopic{Topic: busKey(bus)})
	case n < 20:
		b.state.Recover(b.entry(), []sns.TopicKey{busKey(bus), groupKey}[r.IntN(2)])
	case n < 22:
		b.full["q"] = r.IntN(3) == 0
	case n < 25:
		b.must(sns.PutTarget{Topic: groupKey, Config: randomTarget(r), Transient: true})
	case n < 35:
		_ = b.try(eventsFor(bus, fmt.Sprint(r.IntN(10)), fmt.Sprint(r.IntN(10))))
	case n < 45:
		_ = b.try(firing(fmt.Sprint(r.IntN(10)), randomTarget(r)))
	case n < 48 && len(jobs) > 0:
		b.must(sns.PauseSubscription{Subscription: jobs[r.IntN(len(jobs))].Subscription, Paused: r.IntN(2) == 0})
	case n < 70 && len(jobs) > 0:
		b.report(sns.Verdict(1+r.IntN(3)), jobs[r.IntN(len(jobs))])
	default:
		b.state.Tick(b.entry())
	}
}

func randomBuses(t *testing.T) *buses {
	t.Helper()
	b := newBuses(t)
	b.steps, b.jobs, b.gone["gone"] = 7, [2]int{6, 3}, true
	b.configure()
	b.match = func(source, event string) target.Match {
		n := int(source[0]) + int(event[0])
		if n%5 == 0 {
			return target.Match{Matched: true, Transformed: true, Body: []byte(source + event)}
		}
		return target.Match{Matched: n%3 > 0, Steps: n % 2}
	}
	for i := range 3 {
		b.subscribe("topic", fmt.Sprint("q", i))
	}
	return b
}

func TestSnapshotsDoNotChangeWhatTargetsGet(t *testing.T) {
	for seed := range uint64(testenv.Size(t, 8, 40, 40)) {
		plain, restored := randomBuses(t), randomBuses(t)
		r1, r2 := rand.New(rand.NewPCG(seed, 0)), rand.New(rand.NewPCG(seed, 0))
		for i := range 1000 {
			randomTargetStep(plain, r1)
			randomTargetStep(restored, r2)
			if restored.restore(); !bytes.Equal(plain.encoded(), restored.encoded()) {
				t.Fatalf("seed %d: the states differ after step %d", seed, i)
			}
		}
		if !reflect.DeepEqual(plain.queues, restored.queues) || !reflect.DeepEqual(plain.results, restored.results) || len(plain.copies) == 0 {
			t.Fatalf("seed %d: the deliveries differ, or there are none", seed)
		}
		if got, want := plain.state.StoredBy(account), len(plain.pending()); got != want {
			t.Fatalf("seed %d: %d messages are counted for %d pending deliveries", seed, got, want)
		}
	}
}

func TestCorruptSnapshotOfTargetsIsRejectedOrUsable(t *testing.T) {
	b, r := randomBuses(t), rand.New(rand.NewPCG(1, 0))
	for b.targetCount() < 6 || len(b.pending()) < 2 || len(b.state.InternalTopics(target.Events)) < 2 || b.stats("a").Waiting == 0 {
		randomTargetStep(b, r)
	}
	b.match = nil
	encoded := b.encoded()
	if _, err := sns.Thaw(encoded, 4); err == nil {
		t.Error("state version 4 has internal topics")
	}
	for n := range encoded {
		changed := bytes.Clone(encoded)
		changed[n] ^= []byte{1, 0x80, 0xff}[n%3]
		var err error
		if b.state, err = sns.Thaw(changed, 0); err != nil {
			continue
		}
		b.restore()
		b.state.Tick(b.entry())
		b.report(sns.Permanent, b.pending()...)
		b.state.Recover(b.entry(), busKey("a"))
	}
}
