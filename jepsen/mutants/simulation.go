package main

import (
	"context"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"
	"time"
)

// simulated reports whether the mutant is for the simulation in package cluster, not the harness.
func (m mutant) simulated() bool { return slices.Equal(m.properties, []string{"simulation"}) }

// simFailure matches the report of a failed seed: the seed and the violation.
var simFailure = regexp.MustCompile(`seed (\d+) failed in \d+ of \d+ runs: (.*)`)

// simInconclusive matches the failures that a slow machine, a lack of memory or an interrupt can cause.
var simInconclusive = regexp.MustCompile(`^hung for |^the process ended without a result \((signal: |fork/exec )`)

// firstViolation returns the first conclusive failure in the output of the simulation, if any.
func firstViolation(output string) (seed, violation string) {
	for _, match := range simFailure.FindAllStringSubmatch(output, -1) {
		if !simInconclusive.MatchString(match[2]) {
			return match[1], match[2]
		}
	}
	return "", ""
}

// simulate reports whether the simulation's default generator detects the mutant within the time limit, using a seed
// that passes without the mutant.
func (h *hunt) simulate(ctx context.Context, m mutant) (found bool) {
	h.building.Lock() // like a build, the simulation uses all CPUs
	defer h.building.Unlock()
	dir, err := filepath.Abs(filepath.Join(h.dir, m.name))
	if err != nil {
		h.say("%s: %v", m.name, err)
		return false
	}
	overlay, err := writeOverlay(dir, m.hunks)
	if err != nil {
		h.say("%s: %v", m.name, err)
		return false
	}
	began := time.Now()
	output, err := runSimulation(ctx, dir, "-overlay="+overlay, "-sim.seeds=1000000", "-sim.for="+h.simLimit.String())
	took := time.Since(began).Round(time.Second)
	seed, violation := firstViolation(output)
	switch {
	case err == nil:
		h.say("%s: NOT FOUND within %s", m.name, h.simLimit)
		return false
	case seed == "":
		h.say("%s: NOT FOUND: go test: %v\n%s", m.name, err, output)
		return false
	}
	if output, err := runSimulation(ctx, filepath.Join(dir, "unpatched"), "-sim.seed="+seed, "-sim.seeds=1"); err != nil {
		h.say("%s: NOT FOUND: seed %s does not pass without the patch either: %v\n%s", m.name, seed, err, output)
		return false
	}
	h.say("%s seed %s, %s: found: %s", m.name, seed, took, violation)
	return true
}

// runSimulation runs TestSimulation, passing the extra flags to go test.
func runSimulation(ctx context.Context, traces string, flags ...string) (output string, _ error) {
	c := exec.CommandContext(ctx, "go", "test", "./cluster", "-trimpath", "-count=1", "-timeout=0", "-v", "-run=^TestSimulation$")
	c.Args = append(append(c.Args, flags...), "-sim.traces="+traces)
	// go test does not pass signals on to the test's processes.
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGINT) }
	text, err := c.CombinedOutput()
	return string(text), err
}
