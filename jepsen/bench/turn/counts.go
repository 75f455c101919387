package turn

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

// Counts holds the resource counters of one benchmark run, summed over the nodes.
type Counts struct {
	AllocatedBytes  float64 // bytes allocated on the Go heap
	ContextSwitches float64 // voluntary plus involuntary context switches
	ReadsAndWrites  float64 // system calls of the read and write families, on files and sockets
}

func (c Counts) since(before Counts) Counts {
	return Counts{
		AllocatedBytes:  c.AllocatedBytes - before.AllocatedBytes,
		ContextSwitches: c.ContextSwitches - before.ContextSwitches,
		ReadsAndWrites:  c.ReadsAndWrites - before.ReadsAndWrites,
	}
}

// count returns the nodes' running totals.
func (h Holdfast) count(ctx context.Context) (c Counts, _ error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for i, pid := range h.PIDs {
		metrics, err := h.Get(ctx, i, "/metrics")
		if err != nil {
			return c, err
		}
		allocated, allocatedErr := sumFields(metrics, "go_memstats_alloc_bytes_total")
		switches, switchesErr := contextSwitches(pid)
		io, ioErr := sumFile(fmt.Sprintf("/proc/%d/io", pid), "syscr:", "syscw:")
		if err := errors.Join(allocatedErr, switchesErr, ioErr); err != nil {
			return c, fmt.Errorf("read counters of process %d: %w", pid, err)
		}
		c.AllocatedBytes += allocated
		c.ContextSwitches += switches
		c.ReadsAndWrites += io
	}
	return c, nil
}

// systemCallsPerMessage counts system calls in an extra run of a tenth of a turn. That run must not be timed, because
// tracing can add a microsecond to each call. It returns 0 if tracing is not available.
func (t Turn) systemCallsPerMessage(ctx context.Context, c Contender) (_ float64, err error) {
	tracer, err := traceSystemCalls(c.Nodes.PIDs)
	if len(tracer) == 0 {
		return 0, err
	}
	defer func() { err = errors.Join(err, tracer.close()) }()
	messages, _, err := t.repeat(ctx, c.Steps, t.Duration/10)
	if err != nil {
		return 0, err
	}
	calls, err := tracer.count()
	return calls / float64(messages), err
}

// contextSwitches sums the context switches of a process's live threads, because Linux reports no total. The Go runtime
// keeps its threads alive, unless a goroutine exits while locked to its thread.
func contextSwitches(pid int) (sum float64, _ error) {
	ids, err := threads(pid)
	if err != nil {
		return 0, err
	}
	for _, id := range ids {
		n, err := sumFile(fmt.Sprintf("/proc/%d/task/%d/status", pid, id), "voluntary_ctxt_switches:", "nonvoluntary_ctxt_switches:")
		if err != nil {
			return 0, err
		}
		sum += n
	}
	return sum, nil
}

func threads(pid int) ([]int, error) {
	entries, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
	if err != nil {
		return nil, err
	}
	ids := make([]int, len(entries))
	for i, entry := range entries {
		if ids[i], err = strconv.Atoi(entry.Name()); err != nil {
			return nil, err
		}
	}
	return ids, nil
}

func sumFile(path string, names ...string) (float64, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}
	return sumFields(text, names...)
}

// sumFields adds up the named values in lines of the form "name value".
func sumFields(text []byte, names ...string) (sum float64, _ error) {
	values := map[string]string{}
	for line := range strings.Lines(string(text)) {
		if fields := strings.Fields(line); len(fields) == 2 {
			values[fields[0]] = fields[1]
		}
	}
	for _, name := range names {
		value, err := strconv.ParseFloat(values[name], 64)
		if err != nil {
			return 0, fmt.Errorf("field %q: %w", name, err)
		}
		sum += value
	}
	return sum, nil
}
