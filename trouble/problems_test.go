package trouble_test

import (
	"fmt"
	"testing"

	"holdfast.internal/trouble"
)

func TestProblemsAreSortedAndDatedLikeOtherFindings(t *testing.T) {
	problem := func(kind string, severity trouble.Severity) trouble.Problem {
		return trouble.Problem{Kind: kind, Severity: severity, Describe: func(trouble.Site) (string, string) { return "", "" }}
	}
	dated := problem("dated", trouble.Critical)
	dated.Since = 5
	facts := trouble.Facts{Now: 10, Problems: []trouble.Problem{problem("old", trouble.Warning)}}
	first := trouble.Examine(facts, nil)

	facts.Now, facts.Nodes = 20, []trouble.Node{{Name: "n1", DiskReserve: 1}}
	facts.Problems = []trouble.Problem{problem("new", trouble.Advice), problem("old", trouble.Warning), dated}
	var got string
	for _, f := range trouble.Examine(facts, first).Select(everything()).Findings {
		got += fmt.Sprintf("%s %d %t, ", f.Kind, f.SinceMS, f.OrEarlier)
	}
	if want := "not-ready 20 true, dated 5 false, disk-low 20 true, old 10 true, new 20 true, "; got != want {
		t.Errorf("got %s want %s", got, want)
	}
}
