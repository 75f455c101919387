package main

import "testing"

func TestOnlyViolationsCountAsFound(t *testing.T) {
	const hung = "seed 3 failed in 1 of 1 runs: hung for 5m0s of real time\n"
	const ended = "seed 4 failed in 1 of 1 runs: the process ended without a result "
	for output, want := range map[string]string{
		"FAIL holdfast.internal/cluster [build failed]": "",
		hung: "",
		hung + "seed 7 failed in 1 of 1 runs: two leaders\n": "7",
		ended + "(signal: killed)":                           "",
		ended + "(exit status 2)":                            "4", // a panic
	} {
		if seed, _ := firstViolation(output); seed != want {
			t.Errorf("%q: got seed %q, want %q", output, seed, want)
		}
	}
}
