package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"holdfast.internal/internal/testutil/testenv"
)

func (id testID) String() string {
	return strings.TrimSpace(strings.TrimPrefix(id.Package, "holdfast.internal/") + " " + id.Test)
}

// whyLeftTo maps a make target to the reason why tests are skipped and run by that target instead.
var whyLeftTo = map[string]string{
	"test":         " (not run under the race detector)",
	"test-all":     " (slow, or needs root or another program)",
	"test-long":    " (takes minutes)",
	"test-clients": " (needs a download)",
	"record":       " (writes test data for a new release)",
}

// summary counts each test once: as failed if it failed in any run, else as passed if it passed
// in any. An unexpected skip is listed even if the test passed in another run.
func (rs results) summary(all, failOnSkip bool) (text string, ok bool) {
	var passed, skipped int
	expected, unexpected := map[string]int{}, map[string][]string{}
	for id, r := range rs {
		if id.Test == "" {
			continue
		}
		ran := r.passed || r.failed
		if reason, found := r.unexpectedSkip(all); found {
			unexpected[reason] = append(unexpected[reason], id.String())
		} else if !ran {
			expected[r.skips[len(r.skips)-1]]++
		}
		switch {
		case !ran:
			skipped++
		case !r.failed:
			passed++
		}
	}
	var out strings.Builder
	for _, reason := range slices.Sorted(maps.Keys(expected)) {
		fmt.Fprintf(&out, "Skipped %d: %s%s\n", expected[reason], reason, whyLeftTo[strings.TrimPrefix(reason, testenv.RunsIn)])
	}
	for _, reason := range slices.Sorted(maps.Keys(unexpected)) {
		tests := slices.Sorted(slices.Values(unexpected[reason]))
		fmt.Fprintf(&out, "Skipped %d unexpectedly: %s\n    %s\n", len(tests), cmp.Or(reason, "no reason given"), strings.Join(tests, "\n    "))
	}
	failures := rs.failures()
	for _, failure := range failures {
		fmt.Fprintf(&out, "Failed: %s\n", failure)
	}
	forbidden := failOnSkip && len(unexpected) > 0
	if forbidden {
		out.WriteString("An unexpected skip is a failure in CI.\n")
	}
	fmt.Fprintf(&out, "%d passed, %d failed, %d skipped\n", passed, len(failures), skipped)
	return out.String(), passed > 0 && len(failures) == 0 && !forbidden
}

// unexpectedSkip returns the reason for a skip that names no make target. If all is set, it also returns a reason for a
// test that make test-all should have run, or rerun in full, but did not.
func (r *result) unexpectedSkip(all bool) (reason string, found bool) {
	if all && r.more && r.runs == 1 {
		return testenv.RunsIn + "test-all", true
	}
	due := all && !r.passed && !r.failed
	for _, reason = range r.skips {
		target, named := strings.CutPrefix(reason, testenv.RunsIn)
		if !named {
			return reason, true
		}
		due = due && (target == "test" || target == "test-all")
	}
	return reason, due
}

// failures lists the failed tests, and the packages that failed outside a test.
func (rs results) failures() []string {
	var failures []string
	explained := map[string]bool{}
	for id, r := range rs {
		if r.failed && id.Test != "" {
			failures, explained[id.Package] = append(failures, id.String()), true
		}
	}
	for id, r := range rs {
		if r.failed && !explained[id.Package] {
			failures = append(failures, id.String())
		}
	}
	slices.Sort(failures)
	return failures
}

// moreArguments returns go test arguments that select every top-level test marked for a rerun, or with a marked
// subtest.
func (rs results) moreArguments() string {
	tests, packages := map[string]bool{}, map[string]bool{}
	for id, r := range rs {
		if r.more {
			test, _, _ := strings.Cut(id.Test, "/")
			tests[test], packages[id.Package] = true, true
		}
	}
	return fmt.Sprintf("-run=^(%s)$ %s\n", strings.Join(slices.Sorted(maps.Keys(tests)), "|"), strings.Join(slices.Sorted(maps.Keys(packages)), " "))
}
