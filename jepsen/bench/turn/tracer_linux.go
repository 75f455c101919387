package turn

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// tracer counts system calls with one perf event per thread. A new thread's calls are counted for its parent thread.
type tracer []*os.File

// traceSystemCalls starts counting. It returns an empty tracer if the tracepoint is missing or
// not permitted, which is usual without root.
func traceSystemCalls(pids []int) (tracer, error) {
	text, err := os.ReadFile("/sys/kernel/tracing/events/raw_syscalls/sys_enter/id")
	if err != nil {
		return nil, nil
	}
	tracepoint, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64)
	if err != nil {
		return nil, fmt.Errorf("read tracepoint ID: %w", err)
	}
	event := unix.PerfEventAttr{Type: unix.PERF_TYPE_TRACEPOINT, Config: tracepoint, Bits: unix.PerfBitInherit}
	var t tracer
	for _, pid := range pids {
		ids, err := threads(pid)
		if err != nil {
			return nil, errors.Join(err, t.close())
		}
		for _, id := range ids {
			fd, err := unix.PerfEventOpen(&event, id, -1, -1, unix.PERF_FLAG_FD_CLOEXEC)
			if errors.Is(err, os.ErrPermission) || errors.Is(err, errors.ErrUnsupported) {
				return nil, t.close()
			}
			if err != nil {
				return nil, errors.Join(fmt.Errorf("trace system calls of process %d: %w", pid, err), t.close())
			}
			t = append(t, os.NewFile(uintptr(fd), "perf event"))
		}
	}
	return t, nil
}

func (t tracer) count() (sum float64, _ error) {
	for _, event := range t {
		var n uint64
		if err := binary.Read(event, binary.NativeEndian, &n); err != nil {
			return 0, err
		}
		sum += float64(n)
	}
	return sum, nil
}

func (t tracer) close() (err error) {
	for _, event := range t {
		err = errors.Join(err, event.Close())
	}
	return err
}
