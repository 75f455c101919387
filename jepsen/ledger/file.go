package ledger

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// Append adds an entry to the ledger at path, creating the file if needed. Several processes may append concurrently. A
// failed write leaves no partial line.
func Append(path string, e Entry) error {
	line, err := json.Marshal(e)
	if err != nil {
		return fmt.Errorf("encode ledger entry: %w", err)
	}
	f, err := openLocked(path, os.O_RDWR|os.O_CREATE, unix.LOCK_EX)
	if err != nil {
		return err
	}
	if err := errors.Join(appendLine(f, line), f.Close()); err != nil {
		return fmt.Errorf("append to ledger: %w", err)
	}
	return nil
}

func appendLine(f *os.File, line []byte) error {
	size, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	if size > 0 {
		var last [1]byte
		if _, err := f.ReadAt(last[:], size-1); err != nil {
			return err
		}
		if last[0] != '\n' { // some editors drop the final newline
			line = append([]byte{'\n'}, line...)
		}
	}
	if _, err := f.Write(append(line, '\n')); err != nil {
		return errors.Join(err, f.Truncate(size))
	}
	return f.Sync()
}

// Read returns the entries of a ledger.
func Read(path string) ([]Entry, error) {
	f, err := openLocked(path, os.O_RDONLY, unix.LOCK_SH)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(f)
	if err := errors.Join(err, f.Close()); err != nil {
		return nil, fmt.Errorf("read ledger: %w", err)
	}
	var entries []Entry
	for i, line := range bytes.Split(bytes.TrimPrefix(text, []byte("\ufeff")), []byte("\n")) {
		if len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		e, err := parse(line)
		if err != nil {
			return nil, fmt.Errorf("read ledger %s, line %d: %w", path, i+1, err)
		}
		entries = append(entries, e)
	}
	return entries, nil
}

func parse(line []byte) (e Entry, err error) {
	switch err := json.Unmarshal(line, &e); {
	case err != nil:
		return e, err
	case (e.Run == nil) == (e.Bug == nil):
		return e, errors.New(`each line must have either "run" or "bug"`)
	case e.Bug != nil && (e.Bug.Property == "" || e.Bug.Text == "" || e.Bug.Test == ""):
		return e, errors.New(`a bug needs "property", "text" and "test"`)
	}
	return e, nil
}

// openLocked opens a file and waits for a lock on it. Closing the file releases the lock.
func openLocked(path string, flag, lock int) (*os.File, error) {
	f, err := os.OpenFile(path, flag, 0o666)
	if err != nil {
		return nil, fmt.Errorf("open ledger: %w", err)
	}
	if err := unix.Flock(int(f.Fd()), lock); err != nil {
		return nil, errors.Join(fmt.Errorf("lock ledger %s: %w", path, err), f.Close())
	}
	return f, nil
}
