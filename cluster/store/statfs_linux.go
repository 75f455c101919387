package store

import (
	"cmp"

	"golang.org/x/sys/unix"
)

// blockSize is the unit of the block counts. Bsize is the best size of a write, which may be many blocks.
func blockSize(s *unix.Statfs_t) int64 { return cmp.Or(s.Frsize, s.Bsize) }
