// Package cloudwatchworker evaluates alarms on the leader, using that node's metric history.
//
// The history is not replicated, so a new leader's history may have gaps. An alarm therefore changes state only if no
// data in those gaps could lead to a different state (see rule.go), and only for a window later than that of its last
// transition, whichever leader made it. The evaluator proposes only transitions.
package cloudwatchworker

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/cloudwatch/alarmtext"
	"holdfast.internal/internal/services/cloudwatch/metricquery"
	"holdfast.internal/raftfsm"
)

// retryInterval is the delay before an alarm whose transition was not applied is evaluated again.
const retryInterval = 500 * time.Millisecond

// Evaluator is the worker that evaluates alarms.
type Evaluator struct {
	node worker.Node

	mu    sync.Mutex
	stats Stats
}

// Stats describes an Evaluator's work since its node started.
type Stats struct {
	Evaluations uint64
	Transitions uint64 // transitions that were applied
	Failures    uint64 // failed proposals, and evaluations of invalid alarms
	// Undecided is the number of alarms that kept their state in the latest evaluation because of gaps in this node's
	// metric history. It is 0 on a follower.
	Undecided int
}

// New returns an Evaluator. It is a worker.Factory.
func New(node worker.Node) worker.Worker { return &Evaluator{node: node} }

// Pins returns the metrics that alarms watch. Every node retains their history, since any node may become leader.
func Pins(node metricrecorder.Node) (pins []metricstore.Metric) {
	for _, a := range readAlarms(node.Machine) {
		for _, q := range a.Queries() {
			if q.MetricStat != nil {
				pins = append(pins, metricquery.StoreMetric(a.Account, q.MetricStat.Metric))
			}
		}
	}
	return pins
}

func readAlarms(machine *raftfsm.Machine) (alarms []*cloudwatch.Alarm) {
	machine.View(func(v raftfsm.View) { alarms = cloudwatch.Alarms(v) })
	return alarms
}

// Stats returns the current statistics.
func (e *Evaluator) Stats() Stats {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.stats
}

func (e *Evaluator) updateStats(update func(*Stats)) {
	e.mu.Lock()
	defer e.mu.Unlock()
	update(&e.stats)
}

// Serve implements worker.Worker. It starts with the most recently completed minute, which the previous leader may not
// have evaluated. Older minutes are out of date and are skipped.
func (e *Evaluator) Serve(ctx context.Context) {
	defer e.updateStats(func(s *Stats) { s.Undecided = 0 })
	last := metricstore.MinuteOf(e.node.Now(), e.node.Machine.Settings().Minute) - 2
	for {
		minute, ok := e.node.AwaitMinute(ctx, last)
		if !ok {
			return
		}
		e.evaluateMinute(ctx, minute)
		last = minute
	}
}

// evaluateMinute evaluates all alarms, and retries until their transitions are applied or a later minute has closed.
func (e *Evaluator) evaluateMinute(ctx context.Context, minute metricstore.Minute) {
	transitions, undecided := e.evaluate(readAlarms(e.node.Machine), minute)
	e.updateStats(func(s *Stats) { s.Undecided = undecided })
	for !e.propose(ctx, transitions) && e.awaitRetry(ctx, minute) {
		// Evaluate again: an alarm may have changed, or a proposal that reported failure may have been applied.
		proposed := map[cloudwatch.Key]bool{}
		for _, t := range transitions {
			proposed[t.Key] = true
		}
		alarms := slices.DeleteFunc(readAlarms(e.node.Machine), func(a *cloudwatch.Alarm) bool { return !proposed[a.Key] })
		transitions, _ = e.evaluate(alarms, minute)
	}
}

// awaitRetry waits for retryInterval, and reports whether the term and the minute are still current.
func (e *Evaluator) awaitRetry(ctx context.Context, minute metricstore.Minute) bool {
	interval, cancel := context.WithTimeout(ctx, retryInterval)
	defer cancel()
	_, superseded := e.node.AwaitMinute(interval, minute)
	return !superseded && ctx.Err() == nil
}

// evaluate returns the transitions of alarms as of a closed minute, and how many alarms it could not decide.
func (e *Evaluator) evaluate(alarms []*cloudwatch.Alarm, minute metricstore.Minute) (transitions []cloudwatch.Transition, undecided int) {
	settings, now := e.node.Machine.Settings(), e.node.Now()
	for _, a := range alarms {
		e.updateStats(func(s *Stats) { s.Evaluations++ })
		w, err := readWindow(e.node.Metrics, a, minute, settings.Minute)
		if err != nil { // the alarm passed API validation, but possibly in a different release
			e.updateStats(func(s *Stats) { s.Failures++ })
			e.node.Logger.Error("alarm is not evaluated: invalid metrics", "account", a.Account, "alarm", a.Name, "err", err)
			continue
		}
		if w.end <= a.WindowEnd {
			continue
		}
		d, certain := ruleOf(&a.Config).decide(w.marks)
		if !certain {
			undecided++
		}
		if d.state == "" || d.state == a.Status.Value {
			continue
		}
		t := cloudwatch.Transition{Key: a.Key, Revision: a.Revision, WindowEnd: w.end, Status: alarmtext.Status(&a.Config, w.evidence(d, now))}
		if a.ActionsEnabled && len(a.Actions(d.state)) > 0 {
			t.Notification = alarmtext.Notification(settings.ARNs(), a, t.Status, now)
		}
		transitions = append(transitions, t)
	}
	return transitions, undecided
}

// propose submits the transitions to Raft in batches, and reports whether all of them were applied.
func (e *Evaluator) propose(ctx context.Context, transitions []cloudwatch.Transition) bool {
	applied := 0
	for batch := range cloudwatch.Batches(transitions) {
		for len(batch.Transitions) > 0 && ctx.Err() == nil {
			outcome, err := e.node.Propose(ctx, batch)
			if ctx.Err() != nil {
				break
			}
			if err = cmp.Or(err, outcome.Err); err != nil {
				e.updateStats(func(s *Stats) { s.Failures++ })
				e.node.Logger.Debug("alarm transitions were not recorded", "err", err)
				break
			}
			recorded, _ := outcome.Result.(cloudwatch.Recorded)
			applied += recorded.Applied
			batch.Transitions = batch.Transitions[len(batch.Transitions)-recorded.Left:]
		}
	}
	e.updateStats(func(s *Stats) { s.Transitions += uint64(applied) })
	return applied == len(transitions)
}
