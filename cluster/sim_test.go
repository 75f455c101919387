package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	legacyrand "math/rand"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"testing/cryptotest"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

var (
	simFirst  = flag.Uint64("sim.seed", 1, "the first seed of the simulation")
	simSeeds  = flag.Int("sim.seeds", 0, "how many seeds to simulate; 0: as many as the test tier has")
	simRepeat = flag.Int("sim.repeat", 1, "how often to run each seed; more than 1 measures how well seeds replay")
	simFor    = flag.Duration("sim.for", 0, "start no seed after this real time, and stop at the first failure")
	simTraces = flag.String("sim.traces", "../bin/sim", "the directory for the traces of failed seeds")
	simDebug  = flag.Bool("sim.debug", false, "include debug logs in traces")

	simStandbys = flag.Bool("sim.standbys", false, "skip the seeds that have no standbys, without counting them")
)

const (
	// simSeedVariable is the environment variable that makes the test binary run one seed and print its trace.
	simSeedVariable = "HOLDFAST_SIM_SEED"

	// simHangLimit is the real time after which a seed counts as hung. A seed takes about a second.
	simHangLimit = 5 * time.Minute
)

// TestSimulation runs clusters under random faults in virtual time; see docs/simulation.md. Each
// seed has a process of its own, so that a panic or a hang is reported with its seed and trace.
func TestSimulation(t *testing.T) {
	if seed, err := strconv.ParseUint(os.Getenv(simSeedVariable), 10, 64); err == nil {
		simulate(t, seed)
		return
	}
	count := *simSeeds
	if count < 0 || *simRepeat < 1 {
		t.Fatal("-sim.seeds must not be negative, and -sim.repeat must be at least 1")
	}
	if count == 0 {
		count = testenv.Size(t, 8, 32, 500)
		if testenv.Race {
			count /= 16
		}
	}
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt)
	defer stop()
	summary := &simSummary{t: t, began: time.Now(), total: count, reached: map[string]int{}, seedsOf: map[string]int{}, maxima: map[string]int64{}}
	seeds := make(chan uint64)
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for seed := range seeds {
				var runs []simRun
				for range *simRepeat {
					runs = append(runs, runSeed(ctx, seed))
				}
				if ctx.Err() == nil {
					summary.add(seed, runs)
				}
			}
		})
	}
	for seed := *simFirst; count > 0 && ctx.Err() == nil && (*simFor == 0 || time.Since(summary.began) < *simFor && !t.Failed()); seed++ {
		if !*simStandbys || newSimPlan(seed).standbys > 0 {
			seeds <- seed
			count--
		}
	}
	close(seeds)
	workers.Wait()
	summary.print()
	if ctx.Err() != nil {
		t.Error("interrupted")
	}
}

// simulate runs a seed in this process, and exits.
func simulate(t *testing.T, seed uint64) {
	cryptotest.SetGlobalRandom(t, seed)
	legacyrand.Seed(int64(seed)) //nolint:staticcheck // raft draws its timeouts from the global generator
	synctest.Test(t, func(t *testing.T) {
		w := newSimWorld(t, seed)
		w.run()
		if t.Failed() {
			w.failf("the test failed")
		}
		w.exit("")
	})
}

type simRun struct {
	simResult
	trace []byte
}

// runSeed runs a seed in a new process. One thread, without preemption, makes it more repeatable.
func runSeed(ctx context.Context, seed uint64) (run simRun) {
	ctx, cancel := context.WithTimeout(ctx, simHangLimit)
	defer cancel()
	cmd := exec.CommandContext(ctx, os.Args[0], "-test.run=^TestSimulation$", "-test.v", fmt.Sprint("-sim.debug=", *simDebug))
	cmd.Env = append(os.Environ(), fmt.Sprint(simSeedVariable, "=", seed), "GOMAXPROCS=1", "GODEBUG=randseednop=0,asyncpreemptoff=1")
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGQUIT) } // SIGQUIT dumps all goroutine stacks
	cmd.WaitDelay = 10 * time.Second
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // keep Ctrl-C from reaching the child and failing the seed
	var err error
	run.trace, err = cmd.CombinedOutput()
	_, result, _ := bytes.Cut(run.trace, []byte("\n"+simResultPrefix))
	switch {
	case ctx.Err() != nil:
		run.Violation = fmt.Sprintf("hung for %v of real time; the trace ends with the stacks", simHangLimit)
	case err != nil || json.NewDecoder(bytes.NewReader(result)).Decode(&run.simResult) != nil:
		run.Violation = fmt.Sprintf("the process ended without a result (%v); see the end of the trace", err)
	}
	return run
}

// simSummary aggregates the results of all runs, and reports failures and progress.
type simSummary struct {
	t     *testing.T
	began time.Time
	total int // number of seeds to run

	mu                  sync.Mutex
	reported            time.Duration // when progress was last shown
	seeds, runs, failed int
	identical           int // repetitions with the same trace as the first run
	virtual             time.Duration
	reached, seedsOf    map[string]int
	maxima              map[string]int64
}

func (s *simSummary) add(seed uint64, runs []simRun) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seeds++
	var failures []simRun
	for i, run := range runs {
		s.runs++
		s.virtual += run.Virtual
		if run.Violation != "" {
			failures = append(failures, run)
		}
		if i > 0 && bytes.Equal(run.trace, runs[0].trace) {
			s.identical++
		}
		for state, n := range run.Reached {
			s.reached[state] += n
			s.seedsOf[state]++
		}
		for name, value := range run.Maxima {
			s.maxima[name] = max(s.maxima[name], value)
		}
	}
	if len(failures) > 0 {
		s.fail(seed, failures, len(runs))
	}
	if elapsed := time.Since(s.began); elapsed > s.reported+10*time.Second {
		s.reported = elapsed
		s.printProgress()
	}
}

func (s *simSummary) fail(seed uint64, failures []simRun, runs int) {
	s.failed++
	// The file name has a timestamp, so that a rerun, which may fail differently, does not overwrite this trace.
	path, err := filepath.Abs(filepath.Join(*simTraces, fmt.Sprintf("seed-%d-%s.log", seed, time.Now().Format("20060102-150405"))))
	if err = errors.Join(err, os.MkdirAll(*simTraces, 0o755), os.WriteFile(path, failures[0].trace, 0o644)); err != nil {
		s.t.Errorf("keep the trace: %v", err)
	}
	s.t.Errorf("seed %d failed in %d of %d runs: %s\ntrace: %s\nreplay: make sim SEED=%d SEEDS=1 REPEAT=20",
		seed, len(failures), runs, failures[0].Violation, path, seed)
}

func (s *simSummary) printProgress() {
	s.t.Logf("%d of %d seeds, %d failed, %.2f virtual hours in %v", s.seeds, s.total, s.failed, s.virtual.Hours(), time.Since(s.began).Round(time.Second))
}

func (s *simSummary) print() {
	table := fmt.Sprintf("states that were reached:\n%9s %7s  state\n", "in total", "in runs")
	for _, state := range slices.Sorted(maps.Keys(s.reached)) {
		table += fmt.Sprintf("%9d %7d  %s\n", s.reached[state], s.seedsOf[state], state)
	}
	for _, name := range slices.Sorted(maps.Keys(s.maxima)) {
		table += fmt.Sprintf("at most %d %s\n", s.maxima[name], name)
	}
	s.t.Log(table)
	if s.runs > s.seeds {
		s.t.Logf("%d of %d repetitions had the same trace as the first run of their seed", s.identical, s.runs-s.seeds)
	}
	s.printProgress()
}
