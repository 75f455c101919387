package store

import "golang.org/x/sys/unix"

// blockSize returns the unit of the block counts in s. On macOS that is Bsize; the preferred I/O size is Iosize.
func blockSize(s *unix.Statfs_t) int64 { return int64(s.Bsize) }
