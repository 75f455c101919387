package ledger

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"holdfast.internal/jepsen/report"
)

// totals is the sum of a ledger. A run that ended in an error was not judged to its end:
// it counts with its verdict and its violations, and with nothing that speaks for the product.
type totals struct {
	judged                    []*Run
	bugs                      []*Bug
	length                    time.Duration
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

// onTheClock is how long at least one of the runs was going on. It sorts them.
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

// Table sums up a ledger, as a table in Markdown.
func Table(entries []Entry) string {
	t := sum(entries)
	var b table
	b.row("what", "how much")
	b.row(strings.Repeat("-", nameWidth), "--------")
	b.counts("runs", t.verdicts)
	b.row("**hours, summed over runs**", hours(t.length))
	b.lengths("version", t.versions)
	b.lengths("mode", t.modes)
	b.lengths("workload", t.workloads)
	b.row("**hours on the clock**", hours(onTheClock(t.judged)))
	b.row("**operations**", report.Number(t.operations))
	b.row("**leader changes**", report.Number(t.leaderChanges))
	b.counts("faults", t.faults)
	b.counts("violations", t.violations)
	b.row("**bugs found and mended**", report.Number(len(t.bugs)))
	for _, bug := range t.bugs {
		b.row(bug.Property, fmt.Sprintf("%s (`%s`)", bug.Text, bug.Test))
	}
	return b.String()
}

// hours never rounds up.
func hours(d time.Duration) string { return fmt.Sprintf("%.2f", d.Truncate(time.Hour/100).Hours()) }

// nameWidth is what the first column is padded to, for those who read it in a terminal.
const nameWidth = 30

var cellEscaper = strings.NewReplacer("|", `\|`, "<", "&lt;", "[", `\[`)

type table struct{ strings.Builder }

func (b *table) row(name, value string) {
	cell := func(text string) string { return cellEscaper.Replace(report.Printable(text)) }
	_, _ = fmt.Fprintf(b, "| %-*s | %8s |\n", nameWidth, cell(name), cell(value))
}

// counts writes a total and its parts.
func (b *table) counts(title string, parts map[string]int) {
	total := 0
	for _, n := range parts {
		total += n
	}
	b.row("**"+title+"**", report.Number(total))
	for _, name := range slices.Sorted(maps.Keys(parts)) {
		b.row(name, report.Number(parts[name]))
	}
}

func (b *table) lengths(kind string, parts map[string]time.Duration) {
	for _, name := range slices.Sorted(maps.Keys(parts)) {
		b.row(kind+" "+name, hours(parts[name]))
	}
}

// The lines between which a page shows the table.
const (
	beginMark = "<!-- ledger -->"
	endMark   = "<!-- end of ledger -->"
)

// Rewrite replaces the table in a page of Markdown.
func Rewrite(path string, entries []Entry) error {
	page, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("rewrite table: %w", err)
	}
	before, rest, _ := strings.Cut(string(page), beginMark)
	_, after, found := strings.Cut(rest, endMark)
	if !found {
		return fmt.Errorf("rewrite table: %s lacks the lines %s and %s, between which it goes", path, beginMark, endMark)
	}
	// By a rename, so that a full disk does not cost the rest of the page.
	next := path + ".new"
	defer func() { _ = os.Remove(next) }()
	if err = os.WriteFile(next, []byte(before+beginMark+"\n\n"+Table(entries)+"\n"+endMark+after), 0o666); err == nil {
		err = os.Rename(next, path)
	}
	if err != nil {
		return fmt.Errorf("rewrite table: %w", err)
	}
	return nil
}
