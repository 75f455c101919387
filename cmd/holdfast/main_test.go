package main

import (
	"flag"
	"os"
	"runtime/debug"
	"strings"
	"testing"
)

// The environment of whoever runs the tests is not theirs.
func TestMain(m *testing.M) {
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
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
