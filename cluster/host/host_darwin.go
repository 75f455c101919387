package host

import "golang.org/x/sys/unix"

// Memory returns how many bytes this process may use, and the source of that limit: "RAM". If a sandbox hides the size
// of the RAM, there is no limit and the source is "unknown".
func Memory() (bytes int64, source string) {
	ram, err := unix.SysctlUint64("hw.memsize")
	if err != nil {
		return unlimited, "unknown"
	}
	return int64(ram), "RAM"
}

// FileSystem describes the file system that holds dir, as in "smbfs at /Volumes/share".
func FileSystem(dir string) string {
	var s unix.Statfs_t
	if err := unix.Statfs(dir, &s); err != nil {
		return "of unknown type"
	}
	return unix.ByteSliceToString(s.Fstypename[:]) + " at " + unix.ByteSliceToString(s.Mntonname[:])
}
