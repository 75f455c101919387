package wal

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"
)

// files abstracts every file system change that this package makes directly; reads use package os. Tests substitute a
// file system that loses unsynced data and injects failures.
type files interface {
	// create creates a file, and fails if it already exists.
	create(path string) (file, error)
	mkdir(path string) error
	rename(from, to string) error
	// removeAll removes a file or a tree; a missing one is no error.
	removeAll(path string) error
	// truncate cuts a file to size and syncs it.
	truncate(path string, size int64) error
	// settle syncs a file and drops its cached pages, so that later reads return what is on the disk.
	settle(path string) error
	// syncDir makes a directory's entries durable.
	syncDir(path string) error
}

// file is a file being written.
type file interface {
	io.WriteCloser
	Sync() error
}

// Only the node's user may access the data, because log entries hold messages and settings hold keys.
const (
	filePermissions = 0o600
	dirPermissions  = 0o700
)

type osFiles struct{}

func (osFiles) create(path string) (file, error) {
	return os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, filePermissions)
}

func (osFiles) mkdir(path string) error { return os.Mkdir(path, dirPermissions) }

func (osFiles) rename(from, to string) error { return os.Rename(from, to) }

func (osFiles) removeAll(path string) error { return os.RemoveAll(path) }

func (osFiles) truncate(path string, size int64) (err error) {
	f, err := os.OpenFile(path, os.O_WRONLY, filePermissions)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if err := f.Truncate(size); err != nil {
		return err
	}
	return f.Sync()
}

func (osFiles) settle(path string) (err error) {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if err := f.Sync(); err != nil {
		return err
	}
	dropPages(f)
	return nil
}

func (osFiles) syncDir(path string) (err error) {
	d, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	return d.Sync()
}

// immovable reports whether a rename failed because the directory is in a lower overlay layer or is a mount point.
func immovable(err error) bool {
	return errors.Is(err, syscall.EXDEV) || errors.Is(err, syscall.EBUSY)
}

// createEmpty makes an empty file and syncs it.
func createEmpty(f files, path string) error {
	empty, err := f.create(path)
	if err != nil {
		return err
	}
	return errors.Join(empty.Sync(), empty.Close())
}

// writeAndRename makes a file appear atomically. The caller syncs the directory, and recovery removes a stray temp.
func writeAndRename(f files, temp, path string, data []byte) error {
	out, err := f.create(temp)
	if err != nil {
		return err
	}
	_, err = out.Write(data)
	if err := errors.Join(err, out.Sync(), out.Close()); err != nil {
		return err
	}
	return f.rename(temp, path)
}

// makeDir creates dir if it is missing, and then syncs the parent directory.
func makeDir(f files, dir string) error {
	switch info, err := os.Stat(dir); {
	case err == nil && info.IsDir():
		return nil
	case err == nil:
		return fmt.Errorf("%s is not a directory", dir)
	case !os.IsNotExist(err):
		return err
	}
	if err := f.mkdir(dir); err != nil {
		return err
	}
	return f.syncDir(filepath.Dir(dir))
}
