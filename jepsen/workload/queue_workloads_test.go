package workload_test

import (
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/workload"
)

func workloadsOfQueues() []workload.Workload {
	return slices.DeleteFunc(workload.Catalogue(), func(w workload.Workload) bool { return w.Topics || w.Admin || w.Events })
}

// modelRun is the result of running workloads against the model.
type modelRun struct {
	operations []history.Operation
	halfway    []history.Operation
	options    checker.Options
	minima     []checker.Minimum
}

// runOnModel runs workloads for 20 s of virtual time, with restarts. One seed in three has a slow network.
func runOnModel(t *testing.T, seed uint64, f flaw, workloads ...workload.Workload) (run modelRun) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		server := &modelServer{
			lag:   []time.Duration{5, 50, 900}[seed%3] * time.Millisecond,
			model: model{flaw: f, queues: map[string]*modelQueue{}}, random: rand.New(rand.NewPCG(seed, 0)), said: map[string]output{},
		}
		nodes := []workload.Node{{Name: "n1", Endpoint: "http://n1"}, {Name: "n2", Endpoint: "http://n2"}}
		env := &workload.Env{
			Recorder: history.NewRecorder(io.Discard), Seed: seed, Prefix: "run", Transport: server,
			Nodes:       func() []workload.Node { return nodes },
			DedupWindow: modelWindow, PurgeWait: modelPurgeWait, InFlightLimit: modelLimit,
		}
		load := workload.Mix(env, workloads)
		var err error
		if run.minima, err = load.Setup(t.Context(), &run.options); err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		go func() {
			defer stop()
			for range 4 {
				run.halfway = env.Recorder.Operations()
				time.Sleep(5 * time.Second)
				env.Recorder.Fault("restart")
				server.restart()
			}
		}()
		server.unreliable.Store(true)
		load.Run(ctx, float64(15*len(workloads)))
		server.unreliable.Store(false)
		server.late.Wait()
		if err := errors.Join(load.Drain(t.Context()), load.Remove(t.Context())); err != nil {
			t.Fatal(err)
		}
		for name := range server.model.queues {
			t.Errorf("queue %s was not removed", name)
		}
		run.operations = env.Recorder.Operations()
	})
	return run
}

func (r modelRun) check() checker.Report {
	r.options.Drained = true
	return checker.Check(r.operations, r.options)
}

func TestTheModelIsNeverAccused(t *testing.T) {
	seeds, workloads := testenv.Size(t, 30, 30, 1000), workloadsOfQueues()
	operations, unknown := 0, 0
	for seed := range seeds {
		w := workloads[seed%len(workloads)]
		run := runOnModel(t, uint64(seed), "", w)
		whole := run.check()
		for _, report := range []checker.Report{whole, checker.Check(run.halfway, run.options)} {
			if len(report.Violations)+len(report.Undecided) > 0 {
				t.Errorf("seed %d, workload %s: %s", seed, w.Name, report)
			}
		}
		operations, unknown = operations+whole.Coverage.Operations, unknown+whole.Coverage.Unknown
	}
	t.Logf("%d seeds, %d operations, %d of them unknown", seeds, operations, unknown)
	if unknown < operations/100 {
		t.Error("too few outcomes were unknown")
	}
}

func TestMixedWorkloadsCoverWhatTheyAskFor(t *testing.T) {
	covered := checker.Counters{}
	var missed []checker.Minimum
	for seed := range uint64(3) { // one minute of virtual time in total
		run := runOnModel(t, seed, "", workloadsOfQueues()...)
		report := run.check()
		if len(report.Violations) > 0 {
			t.Fatalf("seed %d: %s", seed, report)
		}
		for name, count := range report.Counters {
			covered[name] += count
		}
		if missed = covered.Missed(run.minima, true); len(missed) == 0 {
			return
		}
	}
	t.Errorf("missed %v, covered %v", missed, covered)
}

func TestFlawsOfTheModelAreFound(t *testing.T) {
	for _, test := range []struct {
		flaw           flaw
		workload, want string
	}{
		{losesAcked, "standard", "P1-loss"},
		{losesQueues, "standard", "P1-loss"},
		{dropsDead, "dlq", "P1-loss"},
		{damagesBodies, "standard", "P2-phantom"},
		{storesTwice, "standard", "P3-copies"},
		{losesDeadlines, "standard", "P4-lease"},
		{slowTimeouts, "standard", "P4b-stuck"},
		{localHandles, "standard", "P5-handle"},
		{staleHandles, "fifo", "P5-handle"},
		{losesCounts, "standard", "P6-count"},
		{extraReceive, "dlq", "P7-receives"},
		{headLock, "fifo", "P8-order"},
		{shortWindow, "fifo", "P9-dedup"},
		{losesIDs, "fifo", "P9-dedup"},
		{losesDelays, "delay", "P10-delay"},
		{ignoresDelete, "standard", "P11-delete"},
		{shallowPurge, "purge", "P12-purge"},
		{copyingTask, "move", "P13-move"},
		{endlessTimeouts, "standard", "P13-residue"},
		{staleReads, "reads", "P16-queues"},
		{staleReads, "registry", "P16-queues"},
		{staleLists, "registry", "P16b-queue-lists"},
		{losesSequence, "fifo", "P17-sequence"},
		{newTimestamps, "standard", "P20-time"},
		{stopsBatch, "batch", "P21-batch"},
		{looseLimit, "limits", "P22-limits"},
	} {
		t.Run(string(test.flaw), func(t *testing.T) {
			chosen := slices.DeleteFunc(workloadsOfQueues(), func(w workload.Workload) bool { return w.Name != test.workload })
			for seed := range uint64(9) { // three minutes of virtual time in total
				for _, v := range runOnModel(t, seed, test.flaw, chosen...).check().Violations {
					if v.Property == test.want && v.Node != "" && v.Time > 0 && len(v.Operations) > 0 {
						t.Logf("seed %d: %s", seed, v.Text)
						return
					}
				}
			}
			t.Errorf("workload %s shows no violation of %s with its node, time and proof", test.workload, test.want)
		})
	}
}
