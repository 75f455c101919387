package backup

import (
	"os"

	"golang.org/x/sys/unix"
)

// dropPages advises the kernel to evict a synced file from the page cache.
func dropPages(f *os.File) { _ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) }
