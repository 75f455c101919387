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

// makeDirs creates dir and any missing parents, and syncs each new directory entry.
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

// syncDir makes the directory entries in dir durable. It fails if the file system cannot sync directories.
func syncDir(dir string) error {
	unsupported, err := atomicfile.SyncDir(dir)
	if unsupported {
		return fmt.Errorf("the file system (%s) cannot sync directories, so a power failure could lose acknowledged messages: "+
			"put --data on a local disk or a volume: %w", host.FileSystem(dir), err)
	}
	return err
}

// DiskSpace returns the total size and the available space, in bytes, of the file system that holds dir.
func DiskSpace(dir string) (size, free int64, err error) {
	var s unix.Statfs_t
	if err := unix.Statfs(dir, &s); err != nil {
		return 0, 0, err
	}
	block := blockSize(&s)
	return int64(s.Blocks) * block, int64(s.Bavail) * block, nil
}

// replaceFile atomically and durably replaces the file at path.
func replaceFile(path string, data []byte) error {
	if err := atomicfile.Write(path, data, 0o600); err != nil {
		return err
	}
	return syncDir(filepath.Dir(path)) // unlike Write, syncDir fails if directories cannot be synced
}
