package wal

import (
	"os"

	"golang.org/x/sys/unix"
)

// syncData makes a file's data durable, along with the metadata needed to read it. Timestamps are not synced.
func syncData(f *os.File) error {
	for {
		err := unix.Fdatasync(int(f.Fd()))
		if err != unix.EINTR {
			return os.NewSyscallError("fdatasync", err)
		}
	}
}

// dropPages evicts a synced file from the page cache, so that later reads come from the disk. After a failed write, the
// cache can hold data that the disk does not. If the kernel lacks fadvise, the cached pages are trusted.
func dropPages(f *os.File) { _ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) }
