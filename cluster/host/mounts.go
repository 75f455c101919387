package host

import (
	"io/fs"
	"path/filepath"
	"strings"
)

// mount is a line of /proc/self/mountinfo; see proc_pid_mountinfo(5).
type mount struct {
	root    string // directory within the file system that forms the root of the mount
	point   string // mount point
	fsType  string
	options []string // superblock options
}

var mountEscapes = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

// readMounts returns the mounts visible to this process, or none if /proc is unavailable.
func readMounts(root fs.FS) (mounts []mount) {
	for line := range strings.SplitSeq(readText(root, "/proc/self/mountinfo"), "\n") {
		before, after, _ := strings.Cut(line, " - ")
		where, what := strings.Split(before, " "), strings.Split(after, " ")
		if len(where) < 5 || len(what) < 3 {
			continue
		}
		mounts = append(mounts, mount{
			root: mountEscapes.Replace(where[3]), point: mountEscapes.Replace(where[4]),
			fsType: what[0], options: strings.Split(what[2], ","),
		})
	}
	return mounts
}

// within returns path relative to dir, and whether it is dir or lies below it.
func within(dir, path string) (relative string, ok bool) {
	relative, err := filepath.Rel(dir, path)
	return relative, err == nil && filepath.IsLocal(relative)
}

// readText returns the contents of a /proc or cgroup file, or "" if this process cannot read it.
func readText(root fs.FS, path string) string {
	data, err := fs.ReadFile(root, strings.TrimPrefix(path, "/"))
	if err != nil {
		return ""
	}
	return string(data)
}
