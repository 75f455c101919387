package jepsen

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/report"
)

// record holds the facts about a run, other than its history, that the verdict depends on.
type record struct {
	Config    Config              `json:"config"`
	Version   string              `json:"version"`
	Prefix    string              `json:"prefix"`
	Replay    string              `json:"replay"`
	Started   time.Time           `json:"started"`
	Duration  time.Duration       `json:"duration_ns"` // 0 until the run has ended
	Recorded  int                 `json:"recorded"`    // length of the history when the run ended
	Checks    checker.Options     `json:"checks"`
	Minima    []checker.Minimum   `json:"minima"`
	Injected  map[string]int      `json:"injected"`
	Skipped   map[string]string   `json:"skipped,omitempty"`
	Witnessed []checker.Violation `json:"witnessed,omitempty"` // violations that the nemesis observed outside the history
	Doubts    []string            `json:"doubts,omitempty"`    // reasons why the verdict cannot be "valid"
	Failures  []string            `json:"failures,omitempty"`  // failures of the harness itself

	ongoing bool // the run is in progress, so unanswered calls may still get a response
}

// Result is the report of a checked run, with the operations and samples that it is based on.
type Result struct {
	Report     *report.Report
	Operations []history.Operation
	Samples    []history.Sample
}

// Names of the counters that the harness adds to the checkers' counters.
const (
	leaderChanges = "leader changes"
	allFaults     = "faults"
)

func faultCounter(name string) string { return name + " faults" }

// judge checks the operations and returns the verdict. A violation proves a bug, so it overrides any other failure.
func (r *record) judge(operations []history.Operation) *Result {
	checked := checker.Check(operations, r.Checks)
	for name, n := range r.Injected {
		checked.Counters[faultCounter(name)] = n
		checked.Counters[allFaults] += n
	}
	checked.Counters[leaderChanges] = countLeaderChanges(r.Checks.Samples)
	if r.ongoing {
		checked.Counters[checker.UnknownOutcomes] = countEndedUnknown(operations)
	}
	c := r.Config
	out := &report.Report{
		Version: r.Version, Profile: c.Profile, Mode: string(c.Mode), Seed: c.Seed, Workloads: c.Workloads, EncryptedNodes: c.EncryptedNodes,
		Started: r.Started, Duration: r.Duration, Faults: r.Injected, Skipped: r.Skipped, Replay: r.Replay,
		Unknown: checked.Counters[checker.UnknownOutcomes], LeaderChanges: checked.Counters[leaderChanges],
		Violations: append(checked.Violations, r.Witnessed...), Coverage: r.coverage(checked.Counters),
		Reasons: slices.Concat(r.Failures, r.Doubts, checked.Undecided),
	}
	for i := range operations {
		if operations[i].Kind.ByClient() {
			out.Operations++
		}
	}
	switch {
	case len(out.Violations) > 0:
		out.Verdict = report.Violation
	case len(r.Failures) > 0:
		out.Verdict = report.Error
	case !r.Checks.Drained:
		out.Verdict, out.Reasons = report.Unknown, append(out.Reasons, "the queues were not drained, so lost messages could not be detected")
	default:
		out.Verdict, out.Reasons = report.Valid, append(out.Reasons, uncovered(out)...)
		if len(out.Reasons) > 0 {
			out.Verdict = report.Unknown
		}
	}
	return &Result{Report: out, Operations: operations, Samples: r.Checks.Samples}
}

// countEndedUnknown counts the client calls with an unknown outcome. It skips calls that are still in flight, which
// have neither a status nor an error.
func countEndedUnknown(operations []history.Operation) (n int) {
	for i := range operations {
		if o := &operations[i]; o.Kind.ByClient() && o.Outcome == history.Info && (o.Status != 0 || o.Error != "") {
			n++
		}
	}
	return n
}

// countLeaderChanges returns the number of terms in which a leader was seen, minus the first.
func countLeaderChanges(samples []history.Sample) int {
	terms := map[uint64]bool{}
	for _, s := range samples {
		if s.Role == history.Leader {
			terms[s.Term] = true
		}
	}
	return max(len(terms)-1, 0)
}

// coverage returns each counter that has a required minimum or a nonzero count, sorted by name.
func (r *record) coverage(counters checker.Counters) []report.Counter {
	minima := map[string]int{}
	for name, n := range counters {
		if n > 0 {
			minima[name] = 0
		}
	}
	for _, m := range r.Minima {
		if !m.Faults || !r.Config.NoFaults {
			minima[m.Counter] = max(minima[m.Counter], m.Count)
		}
	}
	var list []report.Counter
	for _, name := range slices.Sorted(maps.Keys(minima)) {
		list = append(list, report.Counter{Name: name, Count: counters[name], Minimum: minima[name]})
	}
	return list
}

// uncovered returns a message for each coverage counter that is below its minimum.
func uncovered(r *report.Report) []string {
	var missed []string
	for _, c := range r.Coverage {
		if c.Count < c.Minimum {
			missed = append(missed, fmt.Sprintf("only %d of %d %s", c.Count, c.Minimum, c.Label()))
		}
	}
	return missed
}
