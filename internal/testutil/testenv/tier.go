// Package testenv tells a test which tier it runs in, and builds the broker for it.
//
// There are three tiers, each of which includes the one before it:
//
//	make test       any user, with Go alone     the default of go test
//	make test-all   root and other tools        HOLDFAST_TEST_ALL=1
//	make test-long  hours                       HOLDFAST_LONG=1
package testenv

import (
	"os"
	"testing"
)

const (
	// RunsIn starts the reason of every skip that CI expects. A make target follows.
	RunsIn = "runs in make "

	// MoreInAll is the key of the test attribute that asks make test-all to run a test again.
	MoreInAll = "more-in-test-all"
)

// atStart is the environment before TestMain, which may hide these variables from the broker.
var atStart = map[string]string{"HOLDFAST_TEST_ALL": os.Getenv("HOLDFAST_TEST_ALL"), "HOLDFAST_LONG": os.Getenv("HOLDFAST_LONG")}

// isSet reads the variable again, because the cache of go test sees only what a running test reads.
func isSet(name string) bool { return os.Getenv(name) != "" || atStart[name] != "" }

// Long reports whether the long tier is running.
func Long() bool { return isSet("HOLDFAST_LONG") }

// All reports whether the tier of make test-all, or the long one, is running. If not, it marks
// the test, which make test-all then runs again.
func All(t testing.TB) bool {
	if Long() || isSet("HOLDFAST_TEST_ALL") {
		return true
	}
	t.Attr(MoreInAll, "true")
	return false
}

// Size returns the value for the running tier, such as the number of rounds of a random test.
func Size[T comparable](t testing.TB, quick, all, long T) T {
	switch {
	case Long():
		return long
	case quick != all && All(t):
		return all
	}
	return quick
}

// RequireAll skips a test in make test, because it is slow or needs root or another tool.
func RequireAll(t testing.TB) {
	t.Helper()
	if !All(t) {
		LeaveTo(t, "test-all")
	}
}

// RequireLong skips a test outside the long tier.
func RequireLong(t testing.TB) {
	t.Helper()
	if !Long() {
		LeaveTo(t, "test-long")
	}
}

// LeaveTo skips a test that the given make target runs. Any other skip fails in CI.
func LeaveTo(t testing.TB, target string) {
	t.Helper()
	t.Skip(RunsIn + target)
}
