package report

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

// maxReasons is the maximum number of Report.Reasons that are shown.
const maxReasons = 50

// Summary returns the last line of the text report, which scripts parse.
func (r *Report) Summary() string {
	return fmt.Sprintf("verdict: %s  seed=%d ops=%d leader-changes=%d", r.Verdict, r.Seed, r.Operations, r.LeaderChanges)
}

// WriteText writes the report for a terminal, with the most important part last: the run's settings, its coverage, the
// earliest violation of each property, and the Summary.
func (r *Report) WriteText(w io.Writer, operations []history.Operation) error {
	var b strings.Builder
	line := func(format string, arguments ...any) {
		b.WriteString(Printable(fmt.Sprintf(format, arguments...)) + "\n")
	}
	for _, f := range r.facts() {
		line("%-11s %s", f.Name+":", f.Text)
	}
	if len(r.Coverage) > 0 {
		line("coverage:")
	}
	for _, c := range r.Coverage {
		line("%11s %s%s", Number(c.Count), c.Label(), c.demand())
	}
	h := newRecord(operations, nil)
	for _, found := range r.findings() {
		line("")
		line("VIOLATION %s %s", found.Property, found.Place())
		for _, f := range found.facts(h) {
			line("  %-14s %s", f.Name+":", f.Text)
		}
	}
	line("")
	for _, reason := range first(r.Reasons, maxReasons) {
		line("reason: %s", reason)
	}
	line("%s", r.Summary())
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("write report: %w", err)
	}
	return nil
}

// demand returns the note on the required minimum that is printed after a counter, or "" if there is no minimum.
func (c Counter) demand() string {
	switch {
	case c.Minimum == 0:
		return ""
	case c.Count < c.Minimum:
		return " (TOO FEW: " + Number(c.Minimum) + " needed)"
	}
	return " (" + Number(c.Minimum) + " needed)"
}

// facts returns the report lines that describe the run.
func (r *Report) facts() []fact {
	run := fmt.Sprintf("profile %s, mode %s, seed %d", r.Profile, r.Mode, r.Seed)
	if r.EncryptedNodes > 0 {
		run += fmt.Sprintf(", %d of 3 nodes encrypted", r.EncryptedNodes)
	}
	var injected []string
	for _, name := range slices.Sorted(maps.Keys(r.Faults)) {
		injected = append(injected, Number(r.Faults[name])+" "+name)
	}
	facts := []fact{
		{"version", r.Version},
		{"run", run},
		{"time", fmt.Sprintf("%s from %s UTC", r.Duration.Round(time.Second), r.Started.UTC().Format(time.DateTime))},
		{"workloads", strings.Join(r.Workloads, ", ")},
		{"operations", fmt.Sprintf("%s, %s of them with an unknown outcome", Number(r.Operations), Number(r.Unknown))},
		{"faults", cmp.Or(strings.Join(injected, ", "), "none")},
	}
	skipped := map[string][]string{} // fault names, keyed by the reason for skipping
	for _, name := range slices.Sorted(maps.Keys(r.Skipped)) {
		skipped[r.Skipped[name]] = append(skipped[r.Skipped[name]], name)
	}
	for _, reason := range slices.Sorted(maps.Keys(skipped)) {
		facts = append(facts, fact{"skipped", strings.Join(skipped[reason], ", ") + ": " + reason})
	}
	return stated(append(facts, fact{"replay", r.Replay}))
}

// labels replace the counter names that do not use standard terms. The names themselves
// cannot change: they are keys in run.json and report.json.
var labels = map[string]string{
	checker.VisibilityChanges:  "visibility changes",
	checker.LeasesAcrossFaults: "visibility timeouts across a fault",
	checker.Renewals:           "deduplication IDs reused after the window",
	checker.OutdatedHandles:    "stale FIFO receipt handles rejected",
	checker.RegistryCalls:      "requests to short-lived queues",
	checker.LimitRefusals:      "receives rejected at the in-flight limit",
	checker.RetriesUsedUp:      "retry schedules exhausted",
	checker.TopicCalls:         "requests to short-lived topics",
	checker.AnswersInLogs:      "responses matched to log entries",
}

// Label returns the name of the counter as shown in the text and HTML reports.
func (c Counter) Label() string { return cmp.Or(labels[c.Name], c.Name) }
