package host

import (
	"io/fs"
	"path/filepath"
	"strings"
)

// mount is a line of /proc/self/mountinfo; see proc_pid_mountinfo(5).
type mount struct {
	root    string // the folder of the file system that is mounted
	point   string // where it is seen
	fsType  string
	options []string // of the file system
}

var mountEscapes = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

// readMounts returns the mounts of this process; none without /proc.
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

// readText returns a file of the kernel, or "" if this process cannot see it.
func readText(root fs.FS, path string) string {
	data, err := fs.ReadFile(root, strings.TrimPrefix(path, "/"))
	if err != nil {
		return ""
	}
	return string(data)
}
