package jepsen

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync/atomic"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/nemesis"
	"holdfast.internal/jepsen/report"
	"holdfast.internal/jepsen/workload"
)

const (
	// warmUp is the delay before the first fault, so that visibility timeouts, windows and retries are under way.
	warmUp = 3 * time.Second
	// lookEvery is how often the partial history is checked. The interval grows so that checking takes at most
	// 1/lookShare of the time, but every run gets at least fewestLooks checks.
	lookEvery   = 5 * time.Second
	lookShare   = 20
	fewestLooks = 8
)

// drive runs the load and the fault plan until the run's time and coverage goals are met, or a property is violated.
func (r *run) drive(ctx context.Context, load workload.Load) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var covered atomic.Bool
	start := time.Now()
	defer background(ctx, func(ctx context.Context) { load.Run(ctx, float64(r.Config.Rate)) })()
	defer background(ctx, func(ctx context.Context) { stop(r.watch(ctx, start, &covered)) })()

	steps := r.plan.Steps
	for calm := min(warmUp, r.Config.Time/2); ctxtime.Sleep(ctx, calm); {
		if elapsed := time.Since(start); elapsed >= 2*r.Config.Time || elapsed >= r.Config.Time && covered.Load() {
			return nil
		}
		if len(steps) == 0 {
			calm = time.Second / 2
			continue
		}
		if err := r.witness(r.cluster.Execute(ctx, steps[0])); err != nil && ctx.Err() == nil {
			return err
		}
		calm, steps = steps[0].Rest, steps[1:]
	}
	r.tell("stopping: %v", context.Cause(ctx))
	return context.Cause(ctx)
}

// witness records a step's error as a violation if it is one that only the nemesis can observe, and then returns
// errViolation. It returns any other error unchanged.
func (r *run) witness(err error) error {
	var property string
	switch {
	case errors.Is(err, nemesis.ErrNoCommit):
		property = "P18-recovery"
	case errors.Is(err, nemesis.ErrNotRefused):
		property = "P19-agreement"
	case errors.Is(err, nemesis.ErrBadRestore):
		property = "P23-restore"
	default:
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.Witnessed = append(r.Witnessed, checker.Violation{Property: property, Text: err.Error(), Time: r.recorder.Now()})
	return errViolation
}

// watch periodically checks the growing history and reports progress. It returns nil when ctx ends, or the error that
// must stop the run.
func (r *run) watch(ctx context.Context, start time.Time, covered *atomic.Bool) error {
	var cost time.Duration
	for ctxtime.Sleep(ctx, min(max(lookEvery, lookShare*cost), r.Config.Time/fewestLooks)) {
		if err := r.recorder.Err(); err != nil {
			return err
		}
		began := time.Now()
		sofar := r.judgeSoFar()
		cost = time.Since(began)
		if len(sofar.Violations) > 0 {
			return fmt.Errorf("%w: %s", errViolation, sofar.Violations[0].Property)
		}
		missed := uncovered(sofar)
		covered.Store(len(missed) == 0)
		state := "coverage reached"
		if len(missed) > 0 && time.Since(start) >= r.Config.Time {
			state = "extending the run: " + strings.Join(missed, ", ")
		} else if len(missed) > 0 {
			state = fmt.Sprintf("%d coverage minimums not reached", len(missed))
		}
		r.tell("%d%%  ops=%d unknown=%d leader-changes=%d  %s",
			100*time.Since(start)/r.Config.Time, sofar.Operations, sofar.Unknown, sofar.LeaderChanges, state)
	}
	return nil
}

func (r *run) judgeSoFar() *report.Report {
	r.mu.Lock()
	sofar := r.record
	sofar.Injected = maps.Clone(r.Injected)
	r.mu.Unlock()
	sofar.ongoing = true
	sofar.Checks.Samples = r.samples.all() // read before the history, so that it includes every fault that the samples show
	return sofar.judge(r.recorder.Operations()).Report
}

// recordFaults returns the callback through which the nemesis reports the start and end of each fault.
func (r *run) recordFaults() func(nemesis.Event) {
	var end func()
	return func(e nemesis.Event) {
		r.mu.Lock()
		defer r.mu.Unlock()
		if !e.End {
			end = r.recorder.StartFault(e.Fault, e.Nodes, e.Detail)
			r.tell("%s injected on %s (%s)", e.Fault, strings.Join(e.Nodes, ", "), e.Detail)
			return
		}
		end()
		r.tell("%s healed (%s)", e.Fault, e.Detail)
		if !e.Missed {
			r.Injected[e.Fault]++
		}
	}
}
