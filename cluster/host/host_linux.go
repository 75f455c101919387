package host

import (
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// Memory returns how many bytes this process may use, and the source of that limit: "RAM" or "cgroup", whichever is
// smaller.
func Memory() (bytes int64, source string) {
	var info unix.Sysinfo_t
	if err := unix.Sysinfo(&info); err != nil {
		panic("host: read sysinfo: " + err.Error()) // sysinfo fails only for a bad pointer
	}
	ram := int64(info.Totalram) * int64(info.Unit)
	if limit := cgroupLimit(os.DirFS("/")); limit < ram {
		return limit, "cgroup"
	}
	return ram, "RAM"
}

// FileSystem describes the file system that holds dir, as in "vboxsf at /mnt".
func FileSystem(dir string) string {
	if absolute, err := filepath.Abs(dir); err == nil {
		dir = absolute
	}
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		dir = resolved
	}
	name, longest := "of unknown type", 0
	for _, m := range readMounts(os.DirFS("/")) {
		if _, ok := within(m.point, dir); ok && len(m.point) >= longest { // a later mount hides an earlier one
			name, longest = m.fsType+" at "+m.point, len(m.point)
		}
	}
	return name
}
