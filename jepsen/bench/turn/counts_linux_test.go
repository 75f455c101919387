package turn

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"holdfast.internal/jepsen/bench"
)

// The test process stands in for two nodes, so each of its system calls counts twice.
func TestCountsSumOverNodesAndExcludeWarmUp(t *testing.T) {
	const calls, sleeps, bytes = 10_000, 10, 1000 // per step
	var allocated atomic.Int64
	admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, "# TYPE go_memstats_alloc_bytes_total counter\ngo_memstats_alloc_bytes_total %e\n", float64(allocated.Load()))
	}))
	defer admin.Close()
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer null.Close()
	step := func(context.Context) (int, error) {
		for range calls {
			null.WriteString("x")
			unix.Getppid()
		}
		for range sleeps {
			unix.Nanosleep(&unix.Timespec{Nsec: int64(time.Millisecond)}, nil)
		}
		allocated.Add(bytes)
		return 1, nil
	}
	h := Holdfast{Admins: []string{admin.URL, admin.URL}, PIDs: []int{os.Getpid(), os.Getpid()}}
	outcomes, err := Turn{Duration: time.Millisecond}.Interleave(t.Context(), []Contender{{Nodes: h, Steps: []bench.Step{step}}})
	if err != nil {
		t.Fatal(err)
	}
	c, steps := outcomes[0].Counts, 2*float64(outcomes[0].Messages)
	if c.AllocatedBytes != steps*bytes || c.ContextSwitches < steps*sleeps/2 || int(c.ReadsAndWrites/steps/calls) != 1 {
		t.Errorf("got %+v for %v steps, want %d bytes, %d sleeps and %d writes each", c, steps, bytes, sleeps, calls)
	}
	permitted, err := traceSystemCalls(h.PIDs)
	defer permitted.close()
	got := outcomes[0].SystemCallsPerMessage
	if want := 2 * min(len(permitted), 1); err != nil || int(got/2/calls) != want {
		t.Errorf("got %v system calls per message, %v, want %d", got, err, 2*want*calls)
	}
}

func TestTimedStepsAreNotTraced(t *testing.T) {
	admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintln(w, "go_memstats_alloc_bytes_total 0")
	}))
	defer admin.Close()
	// A step reports two messages while a perf event is open, and otherwise one.
	step := func(context.Context) (int, error) {
		files, err := filepath.Glob("/proc/self/fd/*")
		for _, file := range files {
			if target, _ := os.Readlink(file); target == "anon_inode:[perf_event]" {
				return 2, err
			}
		}
		return 1, err
	}
	h := Holdfast{Admins: []string{admin.URL}, PIDs: []int{os.Getpid()}}
	outcomes, err := Turn{}.Interleave(t.Context(), []Contender{{Nodes: h, Steps: []bench.Step{step}}})
	if err != nil || outcomes[0].Messages != 1 {
		t.Errorf("got %+v, %v, want one message", outcomes, err)
	}
}

func TestMissingCounterIsAnError(t *testing.T) {
	if sum, err := sumFields([]byte("syscr: 1\n"), "syscr:", "syscw:"); err == nil {
		t.Errorf("got %v, want an error", sum)
	}
}

func TestOthersExcludesWatchedProcesses(t *testing.T) {
	before := counters{busy: 50, all: 100, cpu: []time.Duration{time.Second, 0}}
	after := counters{busy: 850, all: 1100, cpu: []time.Duration{5 * time.Second, time.Second}}
	if u := after.since(before); u.Busy != 0.8 || u.Others != 0.3 {
		t.Errorf("got %+v, want 80 %% busy and 30 %% others", u)
	}
}
