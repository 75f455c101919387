// Package testenv reports which test tier is running, and builds the broker binary for tests.
//
// There are three tiers, each of which includes the one before it:
//
//	make test       needs only Go, as any user    the default of go test
//	make test-all   needs root and other tools    HOLDFAST_TEST_ALL=1
//	make test-long  takes hours                   HOLDFAST_LONG=1
package testenv

import (
	"os"
	"testing"
)

const (
	// RunsIn is the prefix of every skip message that CI accepts. The name of a make target follows it.
	RunsIn = "runs in make "

	// MoreInAll is the key of the test attribute that asks make test-all to run a test again.
	MoreInAll = "more-in-test-all"
)

// atStart saves the tier variables before TestMain runs, because TestMain may unset them to hide them from the broker.
var atStart = map[string]string{"HOLDFAST_TEST_ALL": os.Getenv("HOLDFAST_TEST_ALL"), "HOLDFAST_LONG": os.Getenv("HOLDFAST_LONG")}

// isSet also rereads the environment, because go test's cache tracks only the variables that a running test reads.
func isSet(name string) bool { return os.Getenv(name) != "" || atStart[name] != "" }

// Long reports whether the long tier is running.
func Long() bool { return isSet("HOLDFAST_LONG") }

// All reports whether make test-all or make test-long is running. If not, it marks the test so that make test-all runs
// it again.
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

// LeaveTo skips a test and names the make target that runs it. CI treats any other kind of skip as a failure.
func LeaveTo(t testing.TB, target string) {
	t.Helper()
	t.Skip(RunsIn + target)
}
