package store

import "golang.org/x/sys/unix"

// blockSize is the unit of the block counts. The best size of a write is Iosize here.
func blockSize(s *unix.Statfs_t) int64 { return int64(s.Bsize) }
