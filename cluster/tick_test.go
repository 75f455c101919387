package cluster

import (
	"fmt"
	"math"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// movable creates a dead-letter queue holding the given number of messages, and a destination queue for a move task.
func movable(t *testing.T, n *Node, messages int) (source, destination sqs.QueueKey) {
	t.Helper()
	source = sqs.QueueKey{Account: queue.Account, Name: "dlq"}
	do(t, n, sqs.CreateQueue{Queue: source})
	createQueue(t, n, sqs.Attribute{
		Name: sqs.RedrivePolicyAttribute, Value: "to dlq", Redrive: &sqs.RedrivePolicy{Target: source, MaxReceiveCount: 1},
	})
	for sent := 0; sent < messages; sent += 10 {
		c := sqs.SendMessageBatch{Queue: source}
		var contents [][]byte
		for i := range 10 {
			one, content := sendMessage(fmt.Sprint(sent+i), 0)
			c.Entries = append(c.Entries, one.Entries...)
			contents = append(contents, content)
		}
		do(t, n, c, contents...)
	}
	return source, queue
}

// arrivals receives all messages and returns their send timestamps.
func arrivals(t *testing.T, n *Node) (times []sqs.Time) {
	t.Helper()
	for {
		c := receiveOne(time.Hour)
		c.MaxMessages = 10
		d, err := n.Receive(t.Context(), c, 0, nil)
		if err != nil {
			t.Fatal(err)
		}
		if len(d.Messages) == 0 {
			return times
		}
		for _, m := range d.Messages {
			times = append(times, m.SentAt)
		}
	}
}

// TestMoveTaskKeepsItsRate runs move tasks on a real node that is restarted partway. No second may exceed the rate by
// more than 10%, and the total for a minute must be within 2% of the rate. At rates below ten per second, the 10%
// margin is too small to make up for the node's downtime.
func TestMoveTaskKeepsItsRate(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		rate int
		down time.Duration
	}{{1, 0}, {3, 0}, {30, 0}, {500, 0}, {30, time.Second}, {500, time.Second}} {
		if test.rate == 500 && !testenv.All(t) {
			continue // slow: moves tens of thousands of messages
		}
		t.Run(fmt.Sprintf("%d a second, down for %v", test.rate, test.down), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { keepRate(t, test.rate, test.down) })
		})
	}
}

func keepRate(t *testing.T, rate int, down time.Duration) {
	c := bubbleConfig()
	n, err := Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	source, destination := movable(t, n, rate*70)
	do(t, n, sqs.StartMessageMoveTask{Source: source, Task: sqs.TaskID{1}, Destination: &destination, MaxPerSecond: rate})
	began := n.Now()
	time.Sleep(20500 * time.Millisecond)
	if down > 0 {
		stop(t, n)
		time.Sleep(down)
		n = start(t, c)
	}
	time.Sleep(60*time.Second - n.Now().Sub(began))
	moved := do(t, n, sqs.CancelMessageMoveTask{Source: source, Task: sqs.TaskID{1}}).Result.(sqs.CancelMessageMoveTaskResult).Moved
	if most, least := float64(60*rate)*1.02, float64(60*rate)*0.98; float64(moved) > most || float64(moved) < least {
		t.Errorf("got %d messages moved in a minute, want %.0f to %.0f", moved, least, most)
	}
	times := arrivals(t, n)
	if len(times) != int(moved) {
		t.Errorf("got %d messages, %d were moved", len(times), moved)
	}
	first := 0
	for i, last := range times {
		for times[first] <= last-1000 {
			first++
		}
		if n := i - first + 1; n > rate+rate/10 {
			t.Fatalf("got %d messages in the second before %v", n, last.Sub(began))
		}
	}
	if down == 0 {
		stop(t, n)
	}
}

// The periodic tick alone drives a move task, so the task must make progress within one tick interval.
func TestMoveTaskStartsSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := start(t, bubbleConfig())
		source, destination := movable(t, n, 3000)
		do(t, n, sqs.StartMessageMoveTask{Source: source, Task: sqs.TaskID{1}, Destination: &destination})
		time.Sleep(tickInterval)
		synctest.Wait()
		if got := len(arrivals(t, n)); got != 3000 {
			t.Errorf("got %d messages after %v, want all 3,000", got, tickInterval)
		}
	})
}

// busRules is a number of rules too large to be processed in one log entry.
const busRules = 2 * sns.MaxSteps

// createBusRules adds busRules rules to the default bus. Each rule stores its own copy of the body in the test queue.
func createBusRules(t testing.TB, n *Node) {
	t.Helper()
	createQueue(t, n)
	target := events.TargetConfig{ID: "t", Spec: simTargetSpec(queue.Name), Input: eventrule.InputConfig{Kind: eventrule.Path, Text: "$.detail"}}
	for i := range busRules {
		key := simRuleKey(events.DefaultBus, fmt.Sprint(i))
		do(t, n, events.PutRule{RuleKey: key, Config: events.RuleConfig{Pattern: `{"source":["shop"]}`, State: events.Enabled}})
		do(t, n, events.PutTargets{RuleKey: key, Targets: []events.TargetConfig{target}})
	}
}

// putAdmittedEvent puts an event that passed admission just before backpressure began.
func putAdmittedEvent(t testing.TB, n *Node, detailSize int) {
	t.Helper()
	put := sns.PublishEvents{Topic: simRuleKey(events.DefaultBus, "").Bus.Topic(), Events: make([]sns.EventEntry, 1)}
	event := fmt.Appendf(nil, `{"source":"shop","detail":{"id":"%0*d"}}`, detailSize, 0)
	p := n.group.groupCommitter.take()
	p.expired.Reset(n.group.timeout)
	var err error
	if p.command, err = n.machine.Services().AppendCommand(p.command[:0], put, [][]byte{event}); err != nil {
		t.Fatal(err)
	}
	if outcome, err := n.group.submit(t.Context(), p); err != nil || outcome.Err != nil {
		t.Fatal(err, outcome.Err)
	}
}

// Otherwise every event on a large bus, and every publish to a large topic, would wait for the periodic check.
func TestUnfinishedFanOutContinuesAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		config := bubbleConfig()
		config.Services = simServices
		n := start(t, config)
		createBusRules(t, n)
		for events := 1; events <= 3; events++ {
			putAdmittedEvent(t, n, 1)
			time.Sleep(2 * tickGap)
			synctest.Wait()
			if got := do(t, n, sqs.GetQueueAttributes{Queue: queue}).Result.(sqs.GetQueueAttributesResult).Visible; got != events*busRules {
				t.Fatalf("got %d messages after %v, want %d", got, 2*tickGap, events*busRules)
			}
		}
	})
}

// BenchmarkFanOutLatency measures the time until an event has reached the last target of a large bus.
func BenchmarkFanOutLatency(b *testing.B) {
	config := bubbleConfig()
	config.Services = simServices
	n := start(b, config)
	createBusRules(b, n)
	for b.Loop() {
		putAdmittedEvent(b, n, 1)
		for n.machine.Usage()[usage.Unfinished].Count > 0 {
			time.Sleep(100 * time.Microsecond)
		}
	}
}

func TestTickProposerIgnoresFanOutsDuringItsMinimumDelay(t *testing.T) {
	for _, tt := range []struct {
		name     string
		delay    tickDelay
		signaled bool
		want     time.Duration
	}{
		{"no fan-outs", tickDelay{tickGap, tickInterval}, false, tickInterval},
		{"work due within the gap", tickDelay{tickGap, time.Millisecond}, false, tickGap},
		{"fan-outs", tickDelay{tickGap, tickInterval}, true, tickGap},
		{"fan-outs after a failed tick", afterFailedTick, true, tickInterval},
	} {
		synctest.Test(t, func(t *testing.T) {
			fanOuts, began := make(chan struct{}, 1), time.Now()
			if tt.signaled {
				fanOuts <- struct{}{}
			}
			if ok := tt.delay.sleep(t.Context(), fanOuts); !ok || time.Since(began) != tt.want {
				t.Errorf("%s: got %t after %v, want true after %v", tt.name, ok, time.Since(began), tt.want)
			}
		})
	}
}

// Each transformed copy of an event is stored, so one accepted event can need gigabytes.
func TestAcceptedEventWaitsOnlyBelowHalfOfTheReserve(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		var free atomic.Int64
		free.Store(10 * testReserve)
		for i := range c.configs {
			c.configs[i].Services, c.configs[i].DiskReserve = simServices, testReserve
			c.configs[i].FreeDisk = func() (int64, error) { return free.Load(), nil }
			c.start(i)
		}
		c.awaitReady()
		n := c.list[c.awaitLeader()]
		createBusRules(t, n)
		free.Store(testReserve/2 - 1)
		c.await("backpressure", time.Minute, n.group.admission.holdsAccepted)

		putAdmittedEvent(t, n, 1)
		stored, applied := c.stored(), n.machine.AppliedIndex()
		time.Sleep(time.Minute)
		for _, member := range c.list {
			if err := member.CatchUp(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		if got, ticks := c.stored(), n.machine.AppliedIndex()-applied; stored == busRules || got != stored || ticks > 70 {
			t.Fatalf("got %d messages and then %d of %d, with %d ticks in a minute", stored, got, busRules, ticks)
		}
		free.Store(testReserve/2 + 4<<20)
		c.await("all copies", time.Minute, func() bool { return c.stored() == busRules })
		if len(n.group.admission.reasons()) == 0 {
			t.Error("new work is not throttled")
		}
	})
}

// Unfinished fan-outs hold their events in memory, so they may themselves be the reason that memory is over its limit.
func TestAcceptedEventWaitsOnlyForSnapshotsWhileMemoryIsFull(t *testing.T) {
	const memory, detailSize, maxPending = 32 << 20, 4 << 10, 4 << 20 // the copies take 8 MiB
	synctest.Test(t, func(t *testing.T) {
		config := bubbleConfig()
		config.Services, config.Memory = simServices, memory
		n := start(t, config)
		limitHeap := func(limit int64) {
			n.gauges.looking.Lock()
			n.gauges.memory = limit
			n.gauges.looking.Unlock()
			n.gauges.look()
		}
		limitHeap(math.MaxInt64)
		createBusRules(t, n)
		limitHeap(-1) // memory counts as full, so accepted work pauses at 1 MiB of messages or bodies

		putAdmittedEvent(t, n, detailSize)
		for range 2000 {
			time.Sleep(10 * time.Millisecond)
			if pending := n.stores.Bodies.Pending(); pending > maxPending {
				t.Fatalf("%d bytes of bodies await a snapshot, want at most %d", pending, maxPending)
			}
		}
		if got := do(t, n, sqs.GetQueueAttributes{Queue: queue}).Result.(sqs.GetQueueAttributesResult).Visible; got != busRules {
			t.Errorf("got %d of %d messages", got, busRules)
		}
	})
}

func TestAcceptedEventLeavesRoomForTheSnapshotOfItsCopies(t *testing.T) {
	const room, detailSize, maxPending = 2 << 20, 4 << 10, 4 << 20 // the copies take 8 MiB
	synctest.Test(t, func(t *testing.T) {
		var free atomic.Int64
		free.Store(10 * testReserve)
		config := bubbleConfig()
		config.Services, config.DiskReserve = simServices, testReserve
		config.FreeDisk = func() (int64, error) { return free.Load(), nil }
		n := start(t, config)
		createBusRules(t, n)
		free.Store(testReserve/2 + room)
		n.gauges.look()

		putAdmittedEvent(t, n, detailSize)
		for range 2000 {
			time.Sleep(10 * time.Millisecond)
			if pending := n.stores.Bodies.Pending(); pending > maxPending {
				t.Fatalf("%d bytes of bodies await a snapshot, want at most %d", pending, maxPending)
			}
		}
		if got := do(t, n, sqs.GetQueueAttributes{Queue: queue}).Result.(sqs.GetQueueAttributesResult).Visible; got != busRules {
			t.Errorf("got %d of %d messages", got, busRules)
		}
	})
}
