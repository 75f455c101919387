package cloudwatchworker

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/services/cloudwatch"
)

var treatments = []cloudwatch.MissingData{cloudwatch.TreatAsMissing, cloudwatch.TreatAsIgnore, cloudwatch.TreatAsBreaching, cloudwatch.TreatAsNotBreaching}

// markSymbols has the symbol of each mark constant, in order: those of the AWS documentation, then ? for unknown.
const markSymbols = "-0X?"

// parseMarks parses space-separated mark symbols, oldest first, and returns the marks newest first.
func parseMarks(text string) (periods []mark) {
	for _, symbol := range slices.Backward(strings.Fields(text)) {
		periods = append(periods, mark(strings.Index(markSymbols, symbol)))
	}
	return periods
}

func TestRuleTreatsMissingData(t *testing.T) {
	for _, c := range []struct {
		m       int
		periods string
		want    string // expected state for each entry of treatments
	}{
		// The two tables in "Configuring how CloudWatch alarms treat missing data".
		{3, "0 - X - X", "OK OK OK OK"},
		{3, "0 - - - -", "OK OK OK OK"},
		{3, "- - - - -", "INSUFFICIENT_DATA keep ALARM OK"},
		{3, "0 X X - X", "ALARM ALARM ALARM ALARM"},
		{3, "- - X - -", "ALARM keep ALARM OK"},
		{2, "0 - X - X", "ALARM ALARM ALARM ALARM"},
		{2, "0 0 X 0 X", "ALARM ALARM ALARM ALARM"},
		{2, "0 - X - -", "OK OK ALARM OK"},
		{2, "- - - - 0", "OK OK ALARM OK"},
		{2, "- - - X -", "ALARM keep ALARM OK"},
		// The examples of premature transitions on the same AWS page.
		{3, "- - - - X", "keep keep ALARM OK"},
		{3, "- - - X -", "keep keep ALARM OK"},
		{3, "X - - - -", "ALARM keep ALARM OK"},
		// Gaps in the history.
		{3, "? ? ? ? ?", "keep keep keep keep"},
		{3, "0 0 0 ? ?", "OK OK OK OK"},
		{2, "0 0 0 ? ?", "keep keep keep keep"},
		{3, "X X X ? X", "keep keep keep keep"},
		{3, "? ? X X X", "ALARM ALARM ALARM ALARM"},
		{3, "? ? ? ? 0", "OK OK OK OK"},
		{1, "? ? ? ? X", "ALARM ALARM ALARM ALARM"},
		{3, "? - - - -", "keep keep keep OK"},
	} {
		var got []string
		for _, treatment := range treatments {
			v, _ := rule{n: 3, m: c.m, treatMissing: treatment}.decide(parseMarks(c.periods))
			got = append(got, cmp.Or(string(v.state), "keep"))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%d of 3, %s: got %s, want %s", c.m, c.periods, got, c.want)
		}
	}
}

// possibleStates adds to states the rule's result for every way of filling in the unknown periods.
func possibleStates(r rule, periods []mark, states map[cloudwatch.StateValue]bool) {
	i := slices.Index(periods, unknown)
	if i < 0 {
		states[r.apply(periods, unknown).state] = true
		return
	}
	for _, periods[i] = range []mark{missing, notBreaching, breaching} {
		possibleStates(r, periods, states)
	}
	periods[i] = unknown
}

func TestRuleDecidesExactlyWhenUnknownPeriodsDoNotMatter(t *testing.T) {
	const length = 6
	periods := make([]mark, length)
	for code := range 1 << (2 * length) {
		for i := range periods {
			periods[i] = mark(code >> (2 * i) & 3)
		}
		for _, r := range []rule{{n: 1, m: 1}, {n: 2, m: 1}, {n: 2, m: 2}, {n: 4, m: 1}, {n: 4, m: 2}, {n: 4, m: 3}, {n: 4, m: 4}} {
			for _, r.treatMissing = range treatments {
				states := map[cloudwatch.StateValue]bool{}
				possibleStates(r, periods, states)
				if v, certain := r.decide(periods); certain != (len(states) == 1) || certain && !states[v.state] {
					t.Fatalf("%+v, %v: got %q, certain %t; possible states are %v", r, periods, v.state, certain, states)
				}
			}
		}
	}
}
