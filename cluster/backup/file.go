package backup

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/lib/atomicfile"
)

// partial separates the final name from a random number in the name of a temporary backup file.
const partial = ".partial-"

// File is a backup file being written under a temporary name. Only the file's owner can read it.
type File struct {
	path string
	temp *os.File
}

// Create starts a backup file for path. An existing file there must be a backup or empty. The caller must call Close.
func Create(path string) (*File, error) {
	if err := checkReplaceable(path); err != nil {
		return nil, err
	}
	temp, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+partial+"*")
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err // omit the temporary name, which would confuse the operator
	}
	if err != nil {
		return nil, fmt.Errorf("write to directory %s: %w", filepath.Dir(path), err)
	}
	return &File{path: path, temp: temp}, nil
}

func checkReplaceable(path string) error {
	switch info, err := os.Lstat(path); {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return fmt.Errorf("%s is a directory, link or device: specify a regular file", path)
	case info.Size() == 0: // an empty file, such as mktemp creates, may be replaced
		return nil
	}
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	if err := errors.Join(readMagic(f), f.Close()); err != nil {
		return fmt.Errorf("%s already exists and will not be overwritten: %w", path, err)
	}
	return nil
}

// Save verifies and writes a backup, and renames the file to its final path. It fails if that would leave less than
// reserve bytes free. It returns how many bodies were damaged at the source; Verify reports whether any message needs
// them.
func (f *File) Save(r *Reader, reserve int64) (damaged uint64, err error) {
	dir := filepath.Dir(f.path)
	// Some file systems report no size. On those, a full disk is detected only when a write fails.
	if size, free, err := store.DiskSpace(dir); err == nil && size > 0 && free-reserve < r.size {
		return 0, fmt.Errorf("%s has %d MiB available, but the backup needs %d MiB: %w", dir, max(free-reserve, 0)>>20, r.size>>20+1, unix.ENOSPC)
	}
	w := bufio.NewWriterSize(pacedFile{f.temp}, pieceSize)
	_, _ = w.Write(r.head) // Flush reports the error
	if damaged, err = r.check(w); err != nil {
		return 0, err
	}
	_, _ = w.Write(r.tail) // Flush reports the error
	if err := w.Flush(); err != nil {
		return 0, err
	}
	return damaged, atomicfile.Commit(f.temp, f.path)
}

// Close removes the temporary file unless Save succeeded.
func (f *File) Close() { atomicfile.Discard(f.temp) }
