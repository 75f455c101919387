package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"holdfast.internal/cluster/host"
	"holdfast.internal/internal/lib/atomicfile"
)

// makeDirs makes dir and what is missing above it, all with names that are on disk.
func makeDirs(dir string) error {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	above := filepath.Dir(dir)
	if err := makeDirs(above); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil { // unlike Mkdir, it succeeds if another node has just created it
		return err
	}
	return syncDir(above)
}

// syncDir waits until the names in dir are on disk.
func syncDir(dir string) error {
	unsupported, err := atomicfile.SyncDir(dir)
	if unsupported {
		return fmt.Errorf("the file system (%s) cannot sync directories, so a power failure could lose acknowledged messages: "+
			"put --data on a local disk or a volume: %w", host.FileSystem(dir), err)
	}
	return err
}

// DiskSpace is how large dir's disk is, and how much may still be written to it,
// in bytes.
func DiskSpace(dir string) (size, free int64, err error) {
	var s unix.Statfs_t
	if err := unix.Statfs(dir, &s); err != nil {
		return 0, 0, err
	}
	block := blockSize(&s)
	return int64(s.Blocks) * block, int64(s.Bavail) * block, nil
}

// replaceFile puts a file in its place for good, whole or not at all.
func replaceFile(path string, data []byte) error {
	if err := atomicfile.Write(path, data, 0o600); err != nil {
		return err
	}
	return syncDir(filepath.Dir(path)) // Write accepts a file system that cannot sync directories
}
