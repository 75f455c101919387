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

// partial stands between the name of a file that is being written and a random number.
const partial = ".partial-"

// File is a backup on its way to a path. Only its owner can read it.
type File struct {
	path string
	temp *os.File
}

// Create begins a file, which may replace an older backup and nothing else. The caller
// closes it.
func Create(path string) (*File, error) {
	if err := checkReplaceable(path); err != nil {
		return nil, err
	}
	temp, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+partial+"*")
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err // the temporary name tells nobody anything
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
	case info.Size() == 0: // as mktemp leaves it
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

// Save checks and writes a backup, if that leaves reserve bytes free, and gives the file its
// name. It returns how many bodies were damaged at the source; Verify tells whether any
// message needs them.
func (f *File) Save(r *Reader, reserve int64) (damaged uint64, err error) {
	dir := filepath.Dir(f.path)
	// Some file systems tell no size. Then a write says when it is full.
	if size, free, err := store.DiskSpace(dir); err == nil && size > 0 && free-reserve < r.size {
		return 0, fmt.Errorf("%s has %d MiB available, but the backup needs %d MiB: %w", dir, max(free-reserve, 0)>>20, r.size>>20+1, unix.ENOSPC)
	}
	w := bufio.NewWriterSize(pacedFile{f.temp}, pieceSize)
	_, _ = w.Write(r.head) // Flush tells
	if damaged, err = r.check(w); err != nil {
		return 0, err
	}
	_, _ = w.Write(r.tail) // the same
	if err := w.Flush(); err != nil {
		return 0, err
	}
	return damaged, atomicfile.Commit(f.temp, f.path)
}

// Close removes a file that was not saved.
func (f *File) Close() { atomicfile.Discard(f.temp) }
