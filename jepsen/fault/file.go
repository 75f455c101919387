package fault

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// NewestFile returns the file under dir that sorts last among those whose names begin with a digit. Log segments are
// named after their first index, so this is the most recently written segment.
func NewestFile(dir string) (string, error) {
	newest := ""
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		numbered := entry != nil && entry.Name()[0] >= '0' && entry.Name()[0] <= '9'
		if err == nil && numbered && entry.Type().IsRegular() && path > newest {
			newest = path
		}
		return err
	})
	if err != nil {
		return "", fmt.Errorf("find newest file: %w", err)
	}
	if newest == "" {
		return "", fmt.Errorf("find newest file in %s: %w", dir, fs.ErrNotExist)
	}
	return newest, nil
}

// Truncate removes the last bytes of a file, to simulate a write torn by a power failure.
func Truncate(path string, bytes int64) error {
	size, err := fileSize(path)
	if err != nil {
		return err
	}
	if bytes < 0 || bytes > size {
		return fmt.Errorf("truncate %s: cannot cut %d of %d bytes", path, bytes, size)
	}
	if err := os.Truncate(path, size-bytes); err != nil {
		return fmt.Errorf("truncate: %w", err)
	}
	return nil
}

// Append adds bytes to the end of a file, to simulate a write left unfinished by a power failure.
func Append(path string, bytes []byte) error {
	size, err := fileSize(path)
	if err != nil {
		return err
	}
	return overwrite(path, size, bytes)
}

// ZeroTail zeroes the last bytes of a file, to simulate blocks that the file system allocated but never wrote.
func ZeroTail(path string, bytes int64) error {
	size, err := fileSize(path)
	if err != nil {
		return err
	}
	if bytes < 0 || bytes > size {
		return fmt.Errorf("zero tail of %s: the file is shorter than %d bytes", path, bytes)
	}
	return overwrite(path, size-bytes, make([]byte, bytes))
}

// FlipBit inverts one bit (0 to 7) of the byte at offset, to simulate disk corruption.
func FlipBit(path string, offset int64, bit uint) error {
	b := []byte{0}
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("flip bit: %w", err)
	}
	_, err = f.ReadAt(b, offset)
	if err := errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("flip bit of %s at %d: %w", path, offset, err)
	}
	b[0] ^= 1 << (bit % 8)
	return overwrite(path, offset, b)
}

func fileSize(path string) (int64, error) {
	info, err := os.Stat(path)
	if err != nil {
		return 0, fmt.Errorf("measure file: %w", err)
	}
	return info.Size(), nil
}

func overwrite(path string, offset int64, bytes []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return fmt.Errorf("overwrite: %w", err)
	}
	_, err = f.WriteAt(bytes, offset)
	if err := errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("overwrite %s at %d: %w", path, offset, err)
	}
	return nil
}
