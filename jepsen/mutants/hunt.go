package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/report"
)

const (
	seeds    = 3
	runTime  = time.Minute     // load duration; may double to reach coverage, and lost messages show only after the drain
	runLimit = 3 * time.Minute // a run that takes longer is interrupted
)

// hunt runs the harness against mutants.
type hunt struct {
	harness   string // path of the unpatched binary, which runs the harness
	dir       string
	everySeed bool
	simLimit  time.Duration

	building sync.Mutex // serializes builds, because each uses all CPUs
	printing sync.Mutex
	out      io.Writer
}

func (h *hunt) say(format string, arguments ...any) {
	h.printing.Lock()
	defer h.printing.Unlock()
	_, _ = fmt.Fprintf(h.out, format+"\n", arguments...)
}

// all tests the mutants in parallel and returns the names of the undetected mutants.
func (h *hunt) all(ctx context.Context, mutants []mutant, parallel int) (survivors []string) {
	found := make([]bool, len(mutants))
	places := make(chan struct{}, parallel)
	var wg sync.WaitGroup
	for i, m := range mutants {
		if places <- struct{}{}; ctx.Err() != nil {
			break
		}
		h.say("%s (%d of %d): %s", m.name, i+1, len(mutants), m.bug)
		wg.Go(func() {
			found[i] = h.one(ctx, m)
			<-places
		})
	}
	wg.Wait()
	for i, m := range mutants {
		if !found[i] {
			survivors = append(survivors, m.name)
		}
	}
	return survivors
}

// one builds a single mutant and reports whether any run detects it.
func (h *hunt) one(ctx context.Context, m mutant) (found bool) {
	if m.simulated() {
		return h.simulate(ctx, m)
	}
	h.building.Lock()
	binary, err := build(ctx, filepath.Join(h.dir, m.name), m.hunks)
	h.building.Unlock()
	if err != nil {
		h.say("%s: %v", m.name, err)
		return false
	}
	for seed := 1; seed <= seeds && ctx.Err() == nil && (!found || h.everySeed); seed++ {
		began := time.Now()
		r, err := h.run(ctx, m, binary, seed)
		if err != nil {
			h.say("%s seed %d: %v", m.name, seed, err)
			continue
		}
		fits, text := m.judge(r)
		found = found || fits
		h.say("%s seed %d, %s: %s", m.name, seed, time.Since(began).Round(time.Second), text)
	}
	return found
}

func (h *hunt) run(ctx context.Context, m mutant, binary string, seed int) (*report.Report, error) {
	dir := filepath.Join(h.dir, m.name, "seed-"+strconv.Itoa(seed))
	if err := os.RemoveAll(dir); err != nil {
		return nil, fmt.Errorf("remove the run before: %w", err)
	}
	faults := "--no-faults"
	if len(m.faults) > 0 {
		faults = "--faults=" + strings.Join(m.faults, ",")
	}
	ctx, cancel := context.WithTimeout(ctx, runLimit)
	defer cancel()
	c := exec.CommandContext(ctx, h.harness, "jepsen", "run", "--profile=ci", "--binary", binary, "--out", dir,
		"--seed", strconv.Itoa(seed), "--time", runTime.String(), "--workloads", strings.Join(m.workloads, ","), faults)
	// The harness must heal its faults on exit, so it must get exactly one interrupt: ours, not the terminal's.
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	c.Cancel = func() error { return c.Process.Signal(os.Interrupt) }
	output, ended := c.CombinedOutput()
	var r report.Report
	text, err := os.ReadFile(filepath.Join(dir, "report.json"))
	if err == nil {
		err = json.Unmarshal(text, &r)
	}
	if err != nil {
		return nil, fmt.Errorf("no report: %w\n%s", errors.Join(ended, err), output)
	}
	return &r, nil
}

// judge reports whether a run detected the mutant by violating one of its expected properties. Other violations do not
// count: they may be chance, or the patch may break more than it claims.
func (m mutant) judge(r *report.Report) (found bool, text string) {
	broken := checker.Report{Violations: r.Violations}.Broken()
	fitting := slices.DeleteFunc(slices.Clone(broken), func(name string) bool { return !slices.Contains(m.properties, name) })
	switch {
	case len(fitting) > 0:
		return true, "found by " + strings.Join(fitting, ", ")
	case len(broken) > 0:
		return false, fmt.Sprintf("NOT FOUND: broke %s, but not %s", strings.Join(broken, ", "), strings.Join(m.properties, " or "))
	}
	return false, "NOT FOUND: " + report.Printable(strings.Join(append([]string{string(r.Verdict)}, r.Reasons...), "; "))
}
