package bench

import (
	"bufio"
	"bytes"
	"errors"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"
)

// ticksPerSecond is the time unit of /proc/PID/stat: USER_HZ, which is 100 on all current Linux platforms.
const ticksPerSecond = 100

// hasProc reports whether the memory and CPU time of another process can be read from /proc.
const hasProc = runtime.GOOS == "linux"

var errNoProc = errors.New("measuring the memory and CPU time of a node needs Linux")

// peakMemory returns the peak resident memory of a process in bytes, or 0 if it is unknown.
func peakMemory(pid int) int64 { return 1024 * procField(pid, "status", "VmHWM:") }

// readBytes returns the number of bytes that a process has read from disk, or 0 if it is unknown.
func readBytes(pid int) int64 { return procField(pid, "io", "read_bytes:") }

// procField returns the number that follows name in /proc/PID/file, or 0 if there is none.
func procField(pid int, file, name string) int64 {
	data, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/" + file)
	if err != nil {
		return 0
	}
	for lines := bufio.NewScanner(bytes.NewReader(data)); lines.Scan(); {
		if rest, found := strings.CutPrefix(lines.Text(), name); found {
			n, _ := strconv.ParseInt(strings.Fields(rest + " 0")[0], 10, 64)
			return n
		}
	}
	return 0
}

// processCPU returns the CPU time that another process has used, or 0 if it is unknown.
func processCPU(pid int) time.Duration {
	if pid == 0 {
		return 0
	}
	stat, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/stat")
	if err != nil {
		return 0
	}
	// The process name, in parentheses, may contain spaces. User and system time are the 12th and 13th fields after it.
	after := bytes.Fields(stat[bytes.LastIndexByte(stat, ')')+1:])
	if len(after) < 13 {
		return 0
	}
	user, userErr := strconv.ParseInt(string(after[11]), 10, 64)
	system, systemErr := strconv.ParseInt(string(after[12]), 10, 64)
	if userErr != nil || systemErr != nil {
		return 0
	}
	return time.Duration(user+system) * time.Second / ticksPerSecond
}
