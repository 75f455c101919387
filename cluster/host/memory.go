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

// cgroupLimit is the smallest memory limit of this process's cgroups and of their
// parents. A machine may have both versions of cgroups at once.
func cgroupLimit(root fs.FS) int64 {
	limit, mounts := unlimited, readMounts(root)
	for line := range strings.SplitSeq(readText(root, "/proc/self/cgroup"), "\n") {
		fields := strings.SplitN(line, ":", 3)
		if len(fields) < 3 || strings.HasPrefix(fields[2]+"/", "/../") { // outside of the cgroup namespace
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

// limitsMemory reports whether m is the hierarchy of these controllers, and can have
// memory limits. That of version 2 names no controllers.
func (m mount) limitsMemory(controllers string) bool {
	if controllers == "" {
		return m.fsType == "cgroup2"
	}
	return m.fsType == "cgroup" && slices.Contains(m.options, "memory") &&
		slices.Contains(strings.Split(controllers, ","), "memory")
}

// groupLimit is the limit in the folder of one cgroup. Above memory.high a process
// is not killed, but all but stands still.
func groupLimit(root fs.FS, dir string) int64 {
	limit := unlimited
	for _, name := range []string{"memory.max", "memory.high", "memory.limit_in_bytes"} {
		limit = min(limit, parseLimit(readText(root, filepath.Join(dir, name))))
	}
	// Version 1 also tells of the parents that a container cannot see.
	for line := range strings.Lines(readText(root, filepath.Join(dir, "memory.stat"))) {
		if text, ok := strings.CutPrefix(line, "hierarchical_memory_limit "); ok {
			limit = min(limit, parseLimit(text))
		}
	}
	return limit
}

// parseLimit reads a number of bytes. Anything else, such as "max", is no limit.
func parseLimit(text string) int64 {
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	if err != nil || n <= 0 {
		return unlimited
	}
	return n
}
