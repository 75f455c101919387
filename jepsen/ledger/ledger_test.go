package ledger

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"holdfast.internal/jepsen/checker"
	doctable "holdfast.internal/jepsen/manual/table"
	"holdfast.internal/jepsen/report"
)

const bugLine = `{"bug":{"property":"P1-loss","text":"lost","test":"TestLoss"}}`

func fileWith(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "a file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func textOf(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestDocsShowTheLedger(t *testing.T) {
	entries, err := Read("../ledger.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	var rows [][]string
	for _, row := range regexp.MustCompile(`(?m)^\| (\w.*?) +\| +(.*) \|$`).FindAllStringSubmatch(Table(entries), -1) {
		rows = append(rows, row[1:])
	}
	versions := slices.Sorted(maps.Keys(sum(entries).versions))
	doctable.Check(t, "../../docs/harness.md", "ledger", append(rows, []string{"Version", strings.Join(versions, ", ")}))
}

func TestTable(t *testing.T) {
	run := func(from, to int, verdict report.Verdict, violations ...checker.Violation) Entry {
		return FromReport(&report.Report{
			Started: time.Unix(int64(from)*60, 0), Duration: time.Duration(to-from) * time.Minute, Verdict: verdict,
			Version: "v1", Mode: "netns", Workloads: []string{"fifo"}, Operations: 1000, LeaderChanges: 3,
			Faults: map[string]int{"kill": 2, "cut": 1}, Violations: violations, EncryptedNodes: len(violations),
		})
	}
	got := Table([]Entry{
		run(30, 90, report.Valid), run(0, 60, report.Valid), run(10, 25, report.Unknown),
		run(120, 150, report.Violation, checker.Violation{Property: "P4-lease"}), run(200, 260, report.Error),
		{Bug: &Bug{Property: "P4-lease", Text: "a|b\n<c>", Test: "TestLease"}},
	})
	want := `| Measure                      |      Total |
| ---------------------------- | ---------: |
| Runs                         |          5 |
| Runs with verdict error      |          1 |
| Runs with verdict unknown    |          1 |
| Runs with verdict valid      |          2 |
| Runs with verdict violation  |          1 |
| Combined run time (hours)    |       2.75 |
| Wall-clock time (hours)      |       2.00 |
| Operations                   |      4,000 |
| Leader changes               |         12 |
| Faults injected              |         12 |
| Violations                   |          1 |

**Hours by version:** v1 (2.75)

**Hours by mode:** netns (2.75)

**Hours with encrypted nodes:** 0.50

**Hours by workload:** fifo (2.75)

**Faults by type:** cut (4), kill (8)

**Violations by property:** P4-lease (1)

**Fixed bug:** P4-lease: a\|b\n&lt;c> (` + "`TestLease`)\n"
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestAppendSideBySide(t *testing.T) {
	path := fileWith(t, "\ufeff"+bugLine+"\r\n\r\n"+bugLine) // BOM, CRLF and no final newline, as an editor may save it
	const runs = 16
	var wg sync.WaitGroup
	for range runs {
		wg.Go(func() {
			if err := Append(path, Entry{Run: &Run{}}); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	if entries, err := Read(path); len(entries) != 2+runs {
		t.Errorf("%d entries (%v), want %d", len(entries), err, 2+runs)
	}
}

func TestEntryHasNoPaths(t *testing.T) {
	const home = "/home/somebody"
	path := filepath.Join(t.TempDir(), "ledger.jsonl")
	err := Append(path, FromReport(&report.Report{
		Reasons: []string{home}, Skipped: map[string]string{"power": home}, Replay: home,
		Violations: []checker.Violation{{Property: "P18-recovery", Text: home}},
	}))
	if text := textOf(t, path); err != nil || strings.Contains(text, home) || !strings.Contains(text, "P18") {
		t.Errorf("wrote %s (%v)", text, err)
	}
}

func TestReadNamesTheBadLine(t *testing.T) {
	for _, line := range []string{"<<<<<<< HEAD", `{"run":{"seed":1`, `{}`, `{"bug":{"text":"lost"}}`} {
		if _, err := Read(fileWith(t, bugLine+"\n"+line)); err == nil || !strings.Contains(err.Error(), "line 2") {
			t.Errorf("%s: got %v, want an error about line 2", line, err)
		}
	}
}

func TestRewrite(t *testing.T) {
	page := func(table string) string { return "above\n" + beginMark + table + endMark + "\nbelow\n" }
	path := fileWith(t, page("old"))
	for range 2 {
		if err := Rewrite(path, nil); err != nil || textOf(t, path) != page("\n\n"+Table(nil)+"\n") {
			t.Fatalf("wrote %s (%v)", textOf(t, path), err)
		}
	}
	path = fileWith(t, "no marks")
	if err := Rewrite(path, nil); err == nil || textOf(t, path) != "no marks" {
		t.Errorf("a page without marks became %q (%v)", textOf(t, path), err)
	}
}
