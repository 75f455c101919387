package store

import (
	"cmp"

	"golang.org/x/sys/unix"
)

// blockSize returns the unit of the block counts in s. Bsize is only the preferred I/O size, which may be many blocks.
func blockSize(s *unix.Statfs_t) int64 { return cmp.Or(s.Frsize, s.Bsize) }
