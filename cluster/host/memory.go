package host

import (
	"io/fs"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

const unlimited int64 = math.MaxInt64

// cgroupLimit returns the smallest memory limit of this process's cgroups and their ancestors. A machine may use cgroup
// v1 and v2 at the same time.
func cgroupLimit(root fs.FS) int64 {
	limit, mounts := unlimited, readMounts(root)
	for line := range strings.SplitSeq(readText(root, "/proc/self/cgroup"), "\n") {
		fields := strings.SplitN(line, ":", 3)
		if len(fields) < 3 || strings.HasPrefix(fields[2]+"/", "/../") { // malformed, or outside the cgroup namespace
			continue
		}
		controllers, group := fields[1], fields[2]
		for _, m := range mounts {
			dir, visible := within(m.root, group)
			if !visible || !m.limitsMemory(controllers) {
				continue
			}
			for ; dir != "."; dir = filepath.Dir(dir) {
				limit = min(limit, groupLimit(root, filepath.Join(m.point, dir)))
			}
			limit = min(limit, groupLimit(root, m.point))
		}
	}
	return limit
}

// limitsMemory reports whether m mounts the cgroup hierarchy of the given controllers, and that hierarchy can limit
// memory. The list of controllers is empty for cgroup v2.
func (m mount) limitsMemory(controllers string) bool {
	if controllers == "" {
		return m.fsType == "cgroup2"
	}
	return m.fsType == "cgroup" && slices.Contains(m.options, "memory") &&
		slices.Contains(strings.Split(controllers, ","), "memory")
}

// groupLimit returns the memory limit set in one cgroup's directory. It includes memory.high, above which a process is
// not killed but is throttled almost to a halt.
func groupLimit(root fs.FS, dir string) int64 {
	limit := unlimited
	for _, name := range []string{"memory.max", "memory.high", "memory.limit_in_bytes"} {
		limit = min(limit, parseLimit(readText(root, filepath.Join(dir, name))))
	}
	// Cgroup v1 also reports the limit inherited from ancestors that a container cannot see.
	for line := range strings.Lines(readText(root, filepath.Join(dir, "memory.stat"))) {
		if text, ok := strings.CutPrefix(line, "hierarchical_memory_limit "); ok {
			limit = min(limit, parseLimit(text))
		}
	}
	return limit
}

// parseLimit parses a number of bytes. Any other text, such as "max", means unlimited.
func parseLimit(text string) int64 {
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	if err != nil || n <= 0 {
		return unlimited
	}
	return n
}
