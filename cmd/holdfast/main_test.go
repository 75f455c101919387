package main

import (
	"flag"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

// The environment of whoever runs the tests is not theirs, except for the choice of the tier.
func TestMain(m *testing.M) {
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		if slices.Contains(tierVariables, name) {
			continue
		}
		if strings.HasPrefix(name, "HOLDFAST_") || strings.HasPrefix(name, "AWS_") || name == "NOTIFY_SOCKET" {
			_ = os.Unsetenv(name)
		}
	}
	// A node waits for an election timeout at each start, so more tests can run than there are cores.
	if err := flag.Set("test.parallel", "8"); err != nil {
		panic(err)
	}
	debug.SetGCPercent(400) // each command line builds the whole parser, on a small heap
	os.Exit(m.Run())
}

// tierVariables are read by testenv. A node warns of them as of any unknown variable.
var tierVariables = []string{"HOLDFAST_ALL", "HOLDFAST_LONG"}

// unsetTier is for a test that expects no other warnings than its own.
func unsetTier(t *testing.T) {
	t.Helper()
	for _, name := range tierVariables {
		t.Setenv(name, "") // restores the value after the test
		if err := os.Unsetenv(name); err != nil {
			t.Fatal(err)
		}
	}
}
