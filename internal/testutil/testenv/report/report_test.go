package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestReport runs the real go command, because the report depends on its output format.
func TestReport(t *testing.T) {
	sample := filepath.Join(t.TempDir(), "sample.test")
	if output, err := exec.CommandContext(t.Context(), "go", "test", "-c", "-vet=off", "-ldflags=-w", "-o", sample, "./testdata/sample").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	goCommand := func(all string, args ...string) []byte {
		command := exec.CommandContext(t.Context(), "go", args...)
		command.Env = append(os.Environ(), "HOLDFAST_LONG=", "HOLDFAST_TEST_ALL="+all)
		output, _ := command.Output() // some sample tests fail on purpose
		return output
	}
	run := func(all, pattern string) []byte {
		return goCommand(all, "tool", "test2json", "-p", "sample", sample, "-test.v=test2json", "-test.run="+pattern)
	}
	read := func(runs ...[]byte) results {
		rs := results{}
		for _, output := range runs {
			if err := rs.read(bytes.NewReader(output)); err != nil {
				t.Fatal(err)
			}
		}
		return rs
	}

	quick := run("", "Pass|Size|Slow|Long|Privileged")
	arguments := read(quick).moreArguments()
	if want := "-run=^(TestPrivileged|TestSized|TestSlow)$ sample\n"; arguments != want {
		t.Fatalf("got arguments %q, want %q", arguments, want)
	}
	rest := run("1", strings.TrimPrefix(strings.Fields(arguments)[0], "-run="))
	const long, root = "Skipped 1: runs in make test-long (takes minutes)\n", "Skipped 1 unexpectedly: needs root\n    sample TestPrivileged\n"
	const forbidden = "An unexpected skip is a failure in CI.\n"
	for _, tt := range []struct {
		name        string
		runs        [][]byte
		all, ci, ok bool
		want        string
	}{
		{"make test", [][]byte{quick}, false, true, true, "Skipped 2: runs in make test-all (slow, or needs root or another program)\n" + long + "4 passed, 0 failed, 3 skipped\n"},
		{"make test-all", [][]byte{quick, rest}, true, false, true, long + root + "5 passed, 0 failed, 2 skipped\n"},
		{"make test-all in CI", [][]byte{quick, rest}, true, true, false, long + root + forbidden + "5 passed, 0 failed, 2 skipped\n"},
		{
			"a stage of make test-all did not run",
			[][]byte{quick},
			true, true, false,
			long + "Skipped 3 unexpectedly: runs in make test-all\n    sample TestPrivileged\n    sample TestSized/rounds\n    sample TestSlow\n" + forbidden + "4 passed, 0 failed, 3 skipped\n",
		},
		{"failure", [][]byte{run("", "Pass|Fail")}, false, false, false, "Failed: sample TestFail\n1 passed, 1 failed, 0 skipped\n"},
		{"crash", [][]byte{run("", "Pass|Exit")}, false, false, false, "Failed: sample TestExit\n1 passed, 1 failed, 0 skipped\n"},
		{
			"compile error",
			[][]byte{run("", "Pass"), goCommand("", "test", "-json", "-vet=off", "./testdata/broken")},
			false, false, false,
			"Failed: internal/testutil/testenv/report/testdata/broken\n1 passed, 1 failed, 0 skipped\n",
		},
		{"no test", [][]byte{run("", "Nothing")}, false, false, false, "0 passed, 0 failed, 0 skipped\n"},
	} {
		if got, ok := read(tt.runs...).summary(tt.all, tt.ci); got != tt.want || ok != tt.ok {
			t.Errorf("%s: got %t and\n%swant %t and\n%s", tt.name, ok, got, tt.ok, tt.want)
		}
	}
}
