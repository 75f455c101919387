package testbroker

import (
	"context"
	"log/slog"
	"sync"

	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/testutil/testmachine"
	"holdfast.internal/raftfsm"
)

// run starts a metric recorder and the workers, as a leader does. They run until stop is called.
func (m *machine) run(history *metricstore.Store, parts []metricrecorder.Part, factories []worker.Factory) (recorder *metricrecorder.Recorder, stop func()) {
	always, logger := func() bool { return true }, slog.New(slog.DiscardHandler)
	node := worker.Node{
		Machine: m.Machine.Machine, LongPolls: m.LongPolls, Metrics: history, Propose: m.Commit, MayAct: always,
		Now: testmachine.Now, Elapsed: testmachine.Elapsed, Logger: logger,
		Do: func(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) { return m.Do(ctx, c) },
		ProposeWithBodies: func(ctx context.Context, c raftfsm.Command, bodies [][]byte) (raftfsm.Outcome, error) {
			return m.Do(ctx, c, bodies...)
		},
		AwaitMinute: func(ctx context.Context, after metricstore.Minute) (metricstore.Minute, bool) {
			return recorder.AwaitMinute(ctx, after)
		},
	}
	var workers []worker.Worker
	for _, create := range factories {
		workers = append(workers, create(node))
	}
	recorder = metricrecorder.New(metricrecorder.Config{
		Store: history, Parts: parts, Ready: always, Sync: m.Sync, Elapsed: node.Elapsed, Logger: logger,
		Node: metricrecorder.Node{Machine: node.Machine, Now: node.Now, LongPolls: node.LongPolls, Workers: workers},
	})

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { recorder.Run(ctx) })
	for _, w := range workers {
		running.Go(func() { w.Serve(ctx) })
	}
	return recorder, func() {
		cancel()
		running.Wait()
	}
}
