// Package atomicfile replaces files so that a reader, or a restart after a power failure, finds
// either the old or the new content. Package wal does the same through its own file system interface.
package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// Write replaces a file that has a single writer. It writes path.tmp first, so crashes leave at most one stray file.
func Write(path string, data []byte, perm fs.FileMode) error {
	temp, err := os.OpenFile(path+".tmp", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, perm)
	if err != nil {
		return err
	}
	defer Discard(temp)
	if _, err := temp.Write(data); err != nil {
		return err
	}
	return Commit(temp, path)
}

// Commit syncs and closes temp, and renames it to path, which must be in the same directory.
// It then syncs the directory, if the file system can: some network file systems cannot.
func Commit(temp *os.File, path string) error {
	if err := errors.Join(temp.Sync(), temp.Close()); err != nil {
		return err
	}
	if err := os.Rename(temp.Name(), path); err != nil {
		return err
	}
	if unsupported, err := SyncDir(filepath.Dir(path)); !unsupported {
		return err
	}
	return nil
}

// Discard closes and removes a temporary file, unless it was committed. Callers defer it.
func Discard(temp *os.File) {
	_ = temp.Close()
	_ = os.Remove(temp.Name())
}

// SyncDir makes the entries of dir durable. unsupported is true if the file system cannot sync directories.
func SyncDir(dir string) (unsupported bool, err error) {
	d, err := os.Open(dir)
	if err != nil {
		return false, err
	}
	err = d.Sync()
	return errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported), errors.Join(err, d.Close())
}
