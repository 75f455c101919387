package checker_test

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

func tag(value string, call, ret time.Duration) history.Operation {
	o := history.Operation{Kind: history.Tag, Body: value, Call: call, Return: ret, Outcome: history.OK}
	if ret == history.Never {
		o.Outcome = history.Info
	}
	return o
}

func readTag(value string, call, ret time.Duration) history.Operation {
	return history.Operation{Kind: history.ReadTag, Value: value, Call: call, Return: ret, Outcome: history.OK, Status: 200}
}

func TestRegister(t *testing.T) {
	type calls = []history.Operation
	for _, test := range []struct {
		name, want string
		calls      calls
	}{
		{"either value during a write", "", calls{tag("a", 1, 2), tag("b", 3, 8), readTag("a", 4, 5), readTag("b", 6, 7)}},
		{"a slow answer", "", calls{tag("a", 1, 2), readTag("a", 3, 9), tag("b", 4, 5)}},
		{"an unanswered write that comes late", "", calls{tag("a", 1, history.Never), tag("b", 2, 3), readTag("a", 4, 5)}},
		{"a read that is not applied", "", calls{{Kind: history.ReadTag, Status: 503, Outcome: history.Fail}}},
		{"a read without an answer", "", calls{{Kind: history.ReadTag, Outcome: history.Info}}},
		{"a value of the future", "R1-written", calls{readTag("a", 1, 2), tag("a", 3, 4)}},
		{"a value that was refused", "R1-written", calls{{Kind: history.Tag, Body: "a", Outcome: history.Fail}, readTag("a", 1, 2)}},
		{"a value that was replaced", "R2-fresh", calls{tag("a", 1, 2), tag("b", 3, 4), readTag("a", 5, 6)}},
		{"nothing after a write", "R2-fresh", calls{tag("a", 1, 2), readTag("", 3, 4)}},
		{"older than another read", "R2-fresh", calls{tag("a", 1, 2), tag("b", 3, 8), readTag("b", 4, 5), readTag("a", 6, 7)}},
		{"a read of unknown outcome", "R3-failure", calls{{Kind: history.ReadTag, Status: 503, Outcome: history.Info}}},
		{"no such queue", "R3-failure", calls{{Kind: history.ReadTag, Status: 400, Outcome: history.Fail}}},
	} {
		report := checker.Report{Violations: checker.CheckRegister(test.calls)}
		if got := strings.Join(report.Broken(), " "); got != test.want {
			t.Errorf("%s: got %v, want %q", test.name, report.Violations, test.want)
		}
	}
}

// On random histories, the register checker agrees with a brute-force search of all orderings.
func TestRegisterAgreesWithSearch(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	verdicts := map[bool]int{}
	for range 20_000 {
		var calls []history.Operation
		for i := range 6 {
			call := time.Duration(random.IntN(20))
			ret := call + time.Duration(random.IntN(10))
			switch {
			case i >= 3:
				calls = append(calls, readTag([]string{"", "0", "1", "2"}[random.IntN(4)], call, ret))
			case random.IntN(4) == 0:
				calls = append(calls, tag(strconv.Itoa(i), call, history.Never))
			default:
				calls = append(calls, tag(strconv.Itoa(i), call, ret))
			}
		}
		want := linearizable("", calls)
		if got := checker.CheckRegister(calls); (len(got) == 0) != want {
			t.Fatalf("got %v, but linearizable is %v: %+v", got, want, calls)
		}
		verdicts[want]++
	}
	if min(verdicts[true], verdicts[false]) < 1000 {
		t.Errorf("got verdicts %v, want many of both", verdicts)
	}
}

// linearizable tries every order of the calls on a register that holds value.
func linearizable(value string, calls []history.Operation) bool {
	for i, o := range calls {
		if slices.ContainsFunc(calls, func(other history.Operation) bool { return other.Return < o.Call }) {
			continue
		}
		rest := slices.Concat(calls[:i], calls[i+1:])
		if o.Kind == history.Tag && linearizable(o.Body, rest) || o.Kind == history.ReadTag && o.Value == value && linearizable(value, rest) {
			return true
		}
	}
	return len(calls) == 0
}

func TestOutdatedReadIsProvedWithTheNewerWrite(t *testing.T) {
	got := checker.CheckRegister([]history.Operation{
		{ID: 0, Kind: history.Tag, Body: "new", Call: 1, Return: 4, Outcome: history.OK},
		{ID: 1, Kind: history.ReadTag, Value: "new", Call: 2, Return: 3, Outcome: history.OK},
		{ID: 2, Kind: history.ReadTag, Call: 5, Return: 6, Outcome: history.OK},
	})
	if len(got) != 1 || len(got[0].Operations) != 3 {
		t.Errorf("got %+v, want one violation with all three operations", got)
	}
}
