package wal

import (
	"os"

	"golang.org/x/sys/unix"
)

// dropFromCache asks the kernel to forget its copy of a file: before a scrub, so that it reads the
// disk, and afterward, so that it does not displace other files.
func dropFromCache(path string) {
	f, err := os.Open(path)
	if err != nil {
		return // the scrub reports it
	}
	_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) // only advice
	_ = f.Close()                                           // nothing was written to it
}
