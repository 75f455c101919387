package jepsen

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/nemesis"
	"holdfast.internal/jepsen/workload"
)

const (
	setupTimeout = time.Minute
	drainTimeout = 3 * time.Minute
)

// errViolation ends a run early.
var errViolation = errors.New("a property was violated")

// run holds the state of one call to Run.
type run struct {
	mu sync.Mutex // guards Injected and Witnessed while faults are injected
	record

	directory directory
	recorder  *history.Recorder
	samples   *samples
	plan      nemesis.Plan
	cluster   *nemesis.Cluster // nil when Config.Mode is Existing
	telling   sync.Mutex
}

// Run puts a cluster under load, injects faults, and checks what the clients observed. It stops at the first violation.
// If ctx ends, it cleans up and checks the history so far.
//
// Run returns an error only if the run could not start. Later errors appear in the report.
func Run(ctx context.Context, c Config) (*Result, error) {
	if err := c.resolve(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUsage, err)
	}
	dir, err := newDir(c.Dir)
	if err != nil {
		return nil, err
	}
	operations, err := os.Create(dir.path(historyFile))
	if err != nil {
		return nil, err
	}
	r := &run{directory: dir, recorder: history.NewRecorder(operations), samples: &samples{}, record: record{
		Config: c, Replay: c.Replay, Started: time.Now().UTC(), Injected: map[string]int{}, Skipped: map[string]string{},
		Prefix: "jepsen-" + strings.ToLower(rand.Text()[:10]), // not derived from the seed, which two runs may share
	}}
	r.tell("profile %s, seed %d, mode %s: %s at %d calls/s; files in %s", c.Profile, c.Seed, c.Mode, c.Time, c.Rate, dir)

	stopWatching := background(ctx, func(ctx context.Context) { watchStalls(ctx, r.recorder) })
	if c.Mode == Existing {
		err = r.testExisting(ctx)
	} else {
		err = r.testOwnCluster(ctx)
	}
	stopWatching()
	switch {
	case err != nil && ctx.Err() != nil:
		r.doubt("the run was interrupted")
	case errors.Is(err, nemesis.ErrNoRecovery): // the P18-recovery check decides whether the nodes or the machine are at fault
		r.doubt("%v", err)
	case !errors.Is(err, errViolation):
		r.fail(err)
	}
	r.fail(errors.Join(r.recorder.Err(), operations.Close()))
	return r.conclude(), nil
}

// exercise sets up a load, runs it with the planned faults, and drains it.
func (r *run) exercise(ctx context.Context, load workload.Load) error {
	r.tell("setting up under the prefix %s: %s", r.Prefix, strings.Join(r.Config.Workloads, ", "))
	setup, cancel := context.WithTimeout(context.WithoutCancel(ctx), setupTimeout)
	defer cancel()
	// Delay the cancellation: an aborted call could still create its queue after cleanup has removed the queues.
	defer context.AfterFunc(ctx, func() { time.AfterFunc(workload.DefaultTimeout, cancel) })()
	minima, err := load.Setup(setup, &r.Checks)
	if err != nil {
		return err
	}
	r.Minima = append(r.Minima, minima...)
	if err := r.directory.writeJSON(recordFile, r.record); err != nil { // lets Check work even if the harness is killed
		return err
	}
	if err := r.drive(ctx, load); err != nil {
		return err
	}
	if !r.Config.NoFaults {
		r.tell("restarting all nodes, so that no timed-out request can take effect later")
		end := r.recorder.StartFault("final-restart", r.nodeNames(), "all")
		err := r.cluster.RestartAll(ctx)
		end()
		if err != nil {
			return err
		}
	}
	return r.drain(ctx, load)
}

func (r *run) drain(ctx context.Context, load workload.Load) error {
	defer background(ctx, func(ctx context.Context) {
		for r.tell("draining"); ctxtime.Sleep(ctx, 2*lookEvery); {
			r.tell("still draining")
		}
	})()
	limited, cancel := context.WithTimeout(ctx, drainTimeout)
	defer cancel()
	err := load.Drain(limited)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		r.doubt("%v", err)
	}
	r.Checks.Drained = err == nil
	if r.cluster != nil {
		r.settleStates(ctx)
	}
	return nil
}

// conclude checks the history and writes the run's remaining files.
func (r *run) conclude() *Result {
	operations := r.recorder.Operations()
	r.Duration, r.Recorded, r.Checks.Samples = r.recorder.Now(), len(operations), r.samples.all()
	r.tell("judging")
	r.fail(r.directory.writeSamples(r.Checks.Samples))
	r.fail(r.directory.writeJSON(recordFile, r.record))
	result := r.judge(operations)
	if err := result.Save(string(r.directory)); err != nil {
		r.fail(err)
		return r.judge(operations)
	}
	r.tell("timeline: %s", r.directory.path(pageFile))
	return result
}

func (r *run) newEnv(nodes []workload.Node) *workload.Env {
	return &workload.Env{Recorder: r.recorder, Seed: r.Config.Seed, Prefix: r.Prefix, Nodes: func() []workload.Node { return nodes }}
}

func (r *run) doubt(format string, args ...any) {
	r.Doubts = append(r.Doubts, fmt.Sprintf(format, args...))
}

// fail records an error of the harness itself, unless err is nil.
func (r *run) fail(err error) {
	if err != nil {
		r.Failures = append(r.Failures, err.Error())
	}
}

// tell emits a progress line, prefixed with the time on the history's clock.
func (r *run) tell(format string, args ...any) {
	if r.Config.Progress == nil {
		return
	}
	r.telling.Lock()
	defer r.telling.Unlock()
	r.Config.Progress(fmt.Sprintf("%6.1fs  ", r.recorder.Now().Seconds()) + fmt.Sprintf(format, args...))
}

// background runs f in a goroutine. stop cancels f's context and waits for f to return.
func background(ctx context.Context, f func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { f(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}

// stallTick is the sleep interval with which watchStalls detects that the harness was stalled.
const stallTick = 50 * time.Millisecond

// watchStalls records each time that the harness oversleeps, until ctx ends, so that the checker does not blame a node
// for delays while the whole machine was stalled.
func watchStalls(ctx context.Context, recorder *history.Recorder) {
	for last := recorder.Now(); ctxtime.Sleep(ctx, stallTick); {
		now := recorder.Now()
		if late := now - last - stallTick; late > 2*stallTick {
			recorder.Stall(late)
		}
		last = now
	}
}
