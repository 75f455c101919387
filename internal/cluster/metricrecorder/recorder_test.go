package metricrecorder_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/services/sqs/sqsmetrics"
	"holdfast.internal/internal/testutil/testmachine"
	"holdfast.internal/sqs"
)

// fixture is a Recorder on a test state machine. Minute 0 begins when the synctest bubble starts.
type fixture struct {
	*metricrecorder.Recorder
	t       *testing.T
	machine *testmachine.Machine
	store   *metricstore.Store
	first   metricstore.Minute
	step    atomic.Int64 // offset of cluster time from the synctest clock
	down    atomic.Bool
}

// start runs a recorder, and returns when one second of minute 0 has passed.
func start(t *testing.T, part metricrecorder.Part, members metricrecorder.Members) *fixture {
	t.Helper()
	machine, err := testmachine.Start(nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(machine.Close)
	return startOn(t, machine, part, members)
}

// startOn is like start, but uses an existing state machine.
func startOn(t *testing.T, machine *testmachine.Machine, part metricrecorder.Part, members metricrecorder.Members) *fixture {
	parts := []metricrecorder.Part{part}
	f := &fixture{t: t, machine: machine, store: metricstore.New(metricrecorder.Schemas(parts)...), first: metricstore.MinuteOf(testmachine.Now(), time.Minute)}
	now := func() sqs.Time { return testmachine.Now().Add(time.Duration(f.step.Load())) }
	f.Recorder = metricrecorder.New(metricrecorder.Config{
		Store: f.store, Parts: parts, Members: members, Elapsed: testmachine.Elapsed, Logger: slog.New(slog.DiscardHandler),
		Node:  metricrecorder.Node{Machine: machine.Machine, Now: now, LongPolls: machine.LongPolls},
		Ready: func() bool { return !f.down.Load() }, Sync: func(context.Context) error { return nil },
	})
	var running sync.WaitGroup
	running.Go(func() { f.Run(t.Context()) })
	t.Cleanup(running.Wait)
	time.Sleep(time.Second)
	return f
}

// expect checks the per-minute sums starting at minute 0. In want, "?" is unknown and "~" marks a provisional value.
func (f *fixture) expect(want string) {
	f.t.Helper()
	f.expectOf(metric, want)
}

func (f *fixture) expectOf(m metricstore.Metric, want string) {
	f.t.Helper()
	var got []string
	for _, p := range f.store.Read(m, f.first, 1, len(strings.Fields(want)))[0].Points {
		switch {
		case p.Provisional:
			got = append(got, fmt.Sprint("~", p.Sum))
		case p.Unknown > 0:
			got = append(got, "?")
		default:
			got = append(got, fmt.Sprint(p.Sum))
		}
	}
	if strings.Join(got, " ") != want {
		f.t.Errorf("%s: got %v, want [%s]", m.Name, got, want)
	}
}

var metric = metricstore.Metric{Account: "a", Namespace: "N", Name: "M", Dimensions: []metricstore.Dimension{{Name: "D", Value: "d"}}}

func schemaOf(kind metricstore.Kind) *metricstore.Schema {
	return &metricstore.Schema{Name: "s", Dimensions: []string{"D"}, Keep: 1, Columns: []metricstore.Column{{Namespace: "N", Name: "M", Kind: kind}}}
}

func constant(value uint64) metricrecorder.Reader {
	return func(context.Context, metricrecorder.Node) ([]metricstore.Reading, error) {
		return []metricstore.Reading{{Account: "a", Dimensions: []string{"d"}, Values: []uint64{value}}}, nil
	}
}

func partOf(s metricrecorder.Source) metricrecorder.Part {
	return metricrecorder.Part{Sources: []metricrecorder.Source{s}}
}

func TestOnDemandSourceIsReadWhilePinnedAndSupplied(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		schema := schemaOf(metricstore.Gauge)
		schema.OnDemand = true
		var unpinned atomic.Bool
		part := partOf(metricrecorder.Source{Schema: schema})
		part.Pins = func(metricrecorder.Node) []metricstore.Metric {
			if unpinned.Load() {
				return []metricstore.Metric{{Account: "a", Namespace: "N", Name: "Other"}}
			}
			return []metricstore.Metric{metric}
		}
		f := start(t, part, nil)
		time.Sleep(time.Minute)
		f.SetReader("s", constant(7))
		time.Sleep(time.Minute)
		unpinned.Store(true)
		time.Sleep(time.Minute)
		f.expect("? 7 ?")
	})
}

func TestSourceThatTimesOutDoesNotHoldUpTheMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := start(t, partOf(metricrecorder.Source{Schema: schemaOf(metricstore.Gauge), Read: constant(7)}), nil)
		time.Sleep(time.Minute)
		f.SetReader("s", func(ctx context.Context, _ metricrecorder.Node) ([]metricstore.Reading, error) {
			<-ctx.Done()
			return nil, errors.New("too slow")
		})
		time.Sleep(time.Minute + time.Second)
		if last, _ := f.store.Last(); last != f.first+1 {
			t.Errorf("got minute %d as the last, want 1", last-f.first)
		}
		f.expect("7 ?")
	})
}

func TestClockSteps(t *testing.T) {
	for step, want := range map[time.Duration]string{
		-90 * time.Second: "7 7 7 ?",
		5 * time.Second:   "7 7 7 7 7 ?",
		150 * time.Second: "7 ? ? ~7 7 7 7 ?",
	} {
		synctest.Test(t, func(t *testing.T) {
			f := start(t, partOf(metricrecorder.Source{Schema: schemaOf(metricstore.Gauge), Read: constant(7)}), nil)
			time.Sleep(time.Minute)
			f.step.Store(int64(step))
			time.Sleep(4 * time.Minute)
			f.expect(want)
		})
	}
}

// expectWithoutData checks two metrics without data against want: a built-in count of zero, and an unused custom
// metric.
func (f *fixture) expectWithoutData(want string) {
	f.t.Helper()
	f.expect(want)
	f.expectOf(metricstore.Metric{Account: "a", Namespace: "Custom", Name: "Heartbeat"}, want)
}

func noEvents() metricrecorder.Part {
	return partOf(metricrecorder.Source{
		Schema: schemaOf(metricstore.Increment), Read: constant(0), TakeLocal: func(metricrecorder.Node) []metricrecorder.Count { return nil },
	})
}

func TestMinuteOfARestartIsUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := start(t, noEvents(), nil)
		time.Sleep(time.Minute + 50*time.Second)
		f.expectWithoutData("0") // the first minute of a cluster is complete

		restarted := startOn(t, f.machine, noEvents(), nil)
		time.Sleep(2 * time.Minute)
		restarted.expectWithoutData("? 0")
	})
}

func TestMinutesAroundAnOutageAreUnknown(t *testing.T) {
	for outage, want := range map[time.Duration]string{
		65 * time.Second:  "0 0 0 0 0", // a short outage, such as an election, leaves no gap
		90 * time.Second:  "0 ? ? 0 0",
		125 * time.Second: "0 ? ? 0 0",
		150 * time.Second: "0 ? ? ? 0",
	} {
		synctest.Test(t, func(t *testing.T) {
			f := start(t, noEvents(), nil)
			time.Sleep(time.Minute)
			f.down.Store(true)
			time.Sleep(outage)
			f.down.Store(false)
			time.Sleep(4 * time.Minute)
			f.expectWithoutData(want)
		})
	}
}

// follower fakes a member that gets one response per minute from its leader. An empty string is a lost response.
type follower struct{ responses []string }

func (*follower) Self() string   { return "follower" }
func (*follower) Leader() string { return "leader" }

func (f *follower) Call(ctx context.Context, _ []byte) map[string][]byte {
	response := f.responses[0]
	if f.responses = f.responses[1:]; response == "" {
		<-ctx.Done()
	}
	return map[string][]byte{"leader": []byte(response), "older release": nil}
}

func TestReportsOfTheLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		report := func(uptime time.Duration, column int) string {
			return fmt.Sprintf(`{"uptime":%d,"counts":{"s":[{"a":"a","d":["d"],"c":%d,"v":3}]}}`, uptime, column)
		}
		f := start(t, noEvents(), &follower{[]string{report(time.Hour, 0), "", report(time.Second, 0), report(time.Hour, 1), report(time.Hour, 0)}})
		time.Sleep(5 * time.Minute)
		f.expect("3 ? ? 0 3")
	})
}

func TestCounterThatASeriesGainsDoesNotSpike(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := start(t, partOf(metricrecorder.Source{Schema: schemaOf(metricstore.Counter), Read: constant(0)}), nil)
		f.SetReader("s", func(context.Context, metricrecorder.Node) ([]metricstore.Reading, error) {
			return []metricstore.Reading{{Account: "a", Dimensions: []string{"d"}, Omit: 1, Values: []uint64{100}}}, nil
		})
		time.Sleep(time.Minute)
		f.SetReader("s", constant(103))
		time.Sleep(time.Minute)
		f.expect("0 3")
	})
}

// The current minute must be saved at shutdown, because a snapshot may replace the log entries that hold its data.
func TestStoppingSavesTheOpenMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		machine, logger := start(t, metricrecorder.Part{}, nil).machine, slog.New(slog.DiscardHandler)
		file := metricstore.File{Path: filepath.Join(t.TempDir(), "history"), LastIndex: math.MaxUint64, Logger: logger}
		store, now := metricstore.Open(file), metricstore.MinuteOf(testmachine.Now(), time.Minute)
		time.AfterFunc(time.Second, func() {
			store.Put(machine.AppliedIndex()+1, now, []metricstore.Datum{{Metric: metric, Minute: now, Stats: metricstore.Stats{Count: 1, Sum: 7}}})
		})
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		metricrecorder.New(metricrecorder.Config{
			Store: store, Parts: []metricrecorder.Part{{}}, Elapsed: testmachine.Elapsed, Logger: logger,
			Node:  metricrecorder.Node{Machine: machine.Machine, Now: testmachine.Now},
			Ready: func() bool { return true }, Sync: func(context.Context) error { return nil },
		}).Run(ctx)
		if got := metricstore.Open(file).Read(metric, now, 1, 1)[0].Points[0].Sum; got != 7 {
			t.Errorf("got the sum %v, want 7", got)
		}
	})
}

func TestEveryQueueIsReadOnceAcrossPages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := start(t, metricrecorder.Part{}, nil)
		node := metricrecorder.Node{Machine: f.machine.Machine, Now: testmachine.Now}
		for n := 1; n <= 1001; n++ {
			f.machine.Execute(sqs.CreateQueue{Queue: sqs.QueueKey{Account: "000000000000", Name: fmt.Sprintf("q%04d", n)}})
			if n%500 > 1 {
				continue
			}
			readings, _ := sqsmetrics.Part().Sources[0].Read(t.Context(), node)
			if len(readings) != n || readings[n-1].Dimensions[0] != fmt.Sprintf("q%04d", n) {
				t.Errorf("got %d readings of %d queues, or another last one", len(readings), n)
			}
		}
	})
}
