package ledger

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"holdfast.internal/internal/lib/atomicfile"
	"holdfast.internal/jepsen/report"
)

// totals aggregates a ledger. A run that ended in an error was not fully checked, so only its verdict and violations
// are counted, and nothing that would count in the product's favor.
type totals struct {
	judged                    []*Run
	bugs                      []*Bug
	length, encrypted         time.Duration
	operations, leaderChanges int

	verdicts, faults, violations map[string]int
	versions, modes, workloads   map[string]time.Duration
}

func sum(entries []Entry) totals {
	t := totals{
		verdicts: map[string]int{}, faults: map[string]int{}, violations: map[string]int{},
		versions: map[string]time.Duration{}, modes: map[string]time.Duration{}, workloads: map[string]time.Duration{},
	}
	for _, e := range entries {
		if e.Bug != nil {
			t.bugs = append(t.bugs, e.Bug)
		} else {
			t.add(e.Run)
		}
	}
	return t
}

func (t *totals) add(r *Run) {
	t.verdicts[string(r.Verdict)]++
	for name, n := range r.Violations {
		t.violations[name] += n
	}
	if r.Verdict == report.Error {
		return
	}
	t.judged = append(t.judged, r)
	t.length += r.length()
	if r.EncryptedNodes > 0 {
		t.encrypted += r.length()
	}
	t.operations += r.Operations
	t.leaderChanges += r.LeaderChanges
	t.versions[r.Version] += r.length()
	t.modes[r.Mode] += r.length()
	for _, name := range r.Workloads {
		t.workloads[name] += r.length()
	}
	for name, n := range r.Faults {
		t.faults[name] += n
	}
}

// onTheClock returns the wall-clock time during which at least one run was in progress. It sorts runs in place.
func onTheClock(runs []*Run) (total time.Duration) {
	slices.SortFunc(runs, func(a, b *Run) int { return a.Started.Compare(b.Started) })
	var covered time.Time
	for _, r := range runs {
		if end := r.Started.Add(r.length()); end.After(covered) {
			total += min(r.length(), end.Sub(covered))
			covered = end
		}
	}
	return total
}

// Table summarizes a ledger in Markdown: a table of totals, then lists of what the runs covered and found.
func Table(entries []Entry) string {
	t := sum(entries)
	var b strings.Builder
	row := func(name, value string) { _, _ = fmt.Fprintf(&b, "| %-28s | %10s |\n", escape(name), value) }
	row("Measure", "Total")
	row(strings.Repeat("-", 28), "---------:")
	row("Runs", report.Number(total(t.verdicts)))
	for _, verdict := range slices.Sorted(maps.Keys(t.verdicts)) {
		row("Runs with verdict "+verdict, report.Number(t.verdicts[verdict]))
	}
	row("Combined run time (hours)", hours(t.length))
	row("Wall-clock time (hours)", hours(onTheClock(t.judged)))
	row("Operations", report.Number(t.operations))
	row("Leader changes", report.Number(t.leaderChanges))
	row("Faults injected", report.Number(total(t.faults)))
	row("Violations", report.Number(total(t.violations)))

	list := func(title, text string) {
		if text != "" {
			_, _ = fmt.Fprintf(&b, "\n**%s:** %s\n", title, escape(text))
		}
	}
	list("Hours by version", join(t.versions, hours))
	list("Hours by mode", join(t.modes, hours))
	if t.encrypted > 0 {
		list("Hours with encrypted nodes", hours(t.encrypted))
	}
	list("Hours by workload", join(t.workloads, hours))
	list("Faults by type", join(t.faults, report.Number))
	list("Violations by property", join(t.violations, report.Number))
	for _, bug := range t.bugs {
		list("Fixed bug", fmt.Sprintf("%s: %s (`%s`)", bug.Property, bug.Text, bug.Test))
	}
	return b.String()
}

// hours formats d in hours, rounded down to two decimals.
func hours(d time.Duration) string { return fmt.Sprintf("%.2f", d.Truncate(time.Hour/100).Hours()) }

var markdownEscaper = strings.NewReplacer("|", `\|`, "<", "&lt;", "[", `\[`)

func escape(text string) string { return markdownEscaper.Replace(report.Printable(text)) }

func total(counts map[string]int) (n int) {
	for _, count := range counts {
		n += count
	}
	return n
}

// join lists the values by name, such as "cut (4), kill (8)".
func join[V any](values map[string]V, format func(V) string) string {
	var items []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		items = append(items, name+" ("+format(values[name])+")")
	}
	return strings.Join(items, ", ")
}

// Marker lines that enclose the table in a Markdown page.
const (
	beginMark = "<!-- ledger -->"
	endMark   = "<!-- end of ledger -->"
)

// Rewrite replaces the ledger table in the Markdown page at path.
func Rewrite(path string, entries []Entry) error {
	page, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("rewrite table: %w", err)
	}
	before, rest, _ := strings.Cut(string(page), beginMark)
	_, after, found := strings.Cut(rest, endMark)
	if !found {
		return fmt.Errorf("rewrite table: %s must contain the marker lines %s and %s", path, beginMark, endMark)
	}
	page = []byte(before + beginMark + "\n\n" + Table(entries) + "\n" + endMark + after)
	if err := atomicfile.Write(path, page, 0o666); err != nil { // atomic, so that a full disk cannot destroy the rest of the page
		return fmt.Errorf("rewrite table: %w", err)
	}
	return nil
}
