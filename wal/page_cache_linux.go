package wal

import (
	"os"

	"golang.org/x/sys/unix"
)

// dropFromCache asks the kernel to evict a file from the page cache. Scrub calls it before reading, so that the data
// comes from the disk, and afterward, so that the file does not displace others.
func dropFromCache(path string) {
	f, err := os.Open(path)
	if err != nil {
		return // Scrub reports the error when it opens the file
	}
	_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) // best effort
	_ = f.Close()                                           // read-only file
}
