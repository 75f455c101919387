package raftfsm

import (
	"bytes"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// fanOutLoad is one log entry of publishes to a topic.
type fanOutLoad struct {
	subscriptions, publishes int
	policies                 bool // whether each queue has a policy, which the first publish evaluates
	maxCopies                uint64
}

func fanOutLoads(subscriptions int) map[string]fanOutLoad {
	return map[string]fanOutLoad{
		"many subscriptions": {subscriptions, 1, false, 700},
		"queue policies":     {subscriptions, 1, true, 700},
		"many publishes":     {100, 900, false, 1000},
	}
}

// The copies made by one log entry are bounded, even with very many subscriptions or publishes, because all other
// requests wait while the entry is applied.
func TestFanOutPauses(t *testing.T) {
	rounds := testenv.Size(t, 2, 5, 5)
	for name, load := range fanOutLoads(testenv.Size(t, 3000, 20_000, 20_000)) {
		t.Run(name, func(t *testing.T) {
			m := load.machine(t)
			var copies []uint64 // number of copies made by each entry
			load.publish(t, m, rounds, func(apply func()) {
				before := m.state.topics.Census()[0].Delivered
				apply()
				copies = append(copies, m.state.topics.Census()[0].Delivered-before)
			})
			if most := slices.Max(copies); most > load.maxCopies {
				t.Errorf("an entry made %d copies, want at most %d", most, load.maxCopies)
			}
		})
	}
}

// BenchmarkFanOutPauses reports how long the longest entry takes to apply.
func BenchmarkFanOutPauses(b *testing.B) {
	for name, load := range fanOutLoads(20_000) {
		b.Run(name, func(b *testing.B) {
			defer debug.SetGCPercent(debug.SetGCPercent(-1)) // exclude GC time from the measurement
			var longest time.Duration
			for b.Loop() {
				runtime.GC()
				load.publish(b, load.machine(b), 5, func(apply func()) {
					began := time.Now()
					apply()
					longest = max(longest, time.Since(began))
				})
			}
			b.ReportMetric(longest.Seconds()*1000, "longest-ms")
		})
	}
}

func (l fanOutLoad) machine(tb testing.TB) *testMachine {
	tb.Helper()
	m := fanOutMachine(tb, l.subscriptions, sns.Attribute{Name: sns.FilterPolicyAttribute, Value: `{"kind":["order"]}`})
	if l.policies {
		for i := range l.subscriptions {
			queue := fmt.Sprint("queue-", i)
			m.must(sqs.SetQueueAttributes{Queue: testQueue(queue), Attributes: []sqs.Attribute{{Name: sqs.Policy, Value: sendPolicy(queue, "t")}}})
		}
	}
	return m
}

// publish applies the load and the ticks that complete its fan-out, passing each entry's apply call to measure.
func (l fanOutLoad) publish(tb testing.TB, m *testMachine, rounds int, measure func(apply func())) {
	tb.Helper()
	operations := bytes.Repeat(AppendOperation(nil, Origin{}, m.publishEntry(tb)), l.publishes)
	command, err := AppendCommand(nil, Tick{}, nil)
	if err != nil {
		tb.Fatal(err)
	}
	tick := AppendOperation(nil, Origin{}, command)
	apply := func(operations []byte) {
		m.index++
		entry := &raft.Log{Index: m.index, Type: raft.LogCommand, Data: append(AppendEntryHeader(nil, StateVersion, m.now), operations...)}
		measure(func() { m.Apply(entry) })
	}
	for range rounds {
		apply(operations)
		for m.state.topics.Totals().Waiting > 0 {
			apply(tick)
		}
	}
	if n, want := m.state.topics.Census()[0].Delivered, uint64(rounds*l.publishes*l.subscriptions); n != want {
		tb.Errorf("got %d copies, want %d", n, want)
	}
}
