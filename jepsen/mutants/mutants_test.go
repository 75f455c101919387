package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/nemesis"
	"holdfast.internal/jepsen/report"
	"holdfast.internal/jepsen/workload"
)

// TestEachApplies fails if the lines that a mutant patches have changed, or if something named in its header was
// renamed. If so, fix the patch and run `make mutants ARGS=NN`.
func TestEachApplies(t *testing.T) {
	mutants, err := load(".", nil)
	if err != nil || len(mutants) == 0 {
		t.Fatalf("%d mutants: %v", len(mutants), err)
	}
	for _, m := range mutants {
		t.Run(m.name, func(t *testing.T) {
			if _, err := apply("../..", m.hunks); err != nil {
				t.Error(err)
			}
			if m.simulated() {
				return
			}
			if _, err := nemesis.Select(m.faults); err != nil {
				t.Error(err)
			}
			for _, name := range m.properties {
				if !slices.ContainsFunc(checker.Properties(), func(p checker.Property) bool { return p.Name == name }) {
					t.Errorf("no property %s", name)
				}
			}
			for _, name := range m.workloads {
				if !slices.ContainsFunc(workload.Catalogue(), func(w workload.Workload) bool { return w.Name == name }) {
					t.Errorf("no workload %s", name)
				}
			}
		})
	}
}

const patch = `Bug: One is two.
Found-By: P1-loss, P4-lease
Workloads: standard

--- a/f
+++ b/f
@@ -70,2 +70,2 @@
 context
-one
+two
`

func TestApply(t *testing.T) {
	m, err := parse("01", strings.ReplaceAll(patch, "\n", "\r\n"))
	if err != nil {
		t.Fatal(err)
	}
	for source, want := range map[string]string{ // want is "" if the patch must be rejected
		"top\none\ncontext\none\nend\n":     "top\none\ncontext\ntwo\nend\n",
		"top\ncontext\none more\n":          "",
		"top\ncontext\none\ncontext\none\n": "",
	} {
		path := filepath.Join(t.TempDir(), "f")
		if err := os.WriteFile(path, []byte(source), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := apply(filepath.Dir(path), m.hunks); got[path] != want || (err != nil) != (want == "") {
			t.Errorf("%q became %q (%v), want %q", source, got[path], err, want)
		}
	}
}

func TestParseRefuses(t *testing.T) {
	head, _, _ := strings.Cut(patch, "---")
	for _, text := range []string{head, patch + "stray\n", strings.Replace(patch, "Found-By", "Found", 1)} {
		if _, err := parse("01", text); err == nil {
			t.Errorf("accepted\n%s", text)
		}
	}
}

func TestOnlyAFittingPropertyFinds(t *testing.T) {
	m := mutant{properties: []string{"P1-loss", "P4-lease"}}
	for broken, want := range map[string]bool{"": false, "P4b-stuck P18-recovery": false, "P18-recovery P4-lease": true} {
		var r report.Report
		for name := range strings.FieldsSeq(broken) {
			r.Violations = append(r.Violations, checker.Violation{Property: name})
		}
		if got, text := m.judge(&r); got != want {
			t.Errorf("%q: %s", broken, text)
		}
	}
}
