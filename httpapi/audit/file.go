package audit

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"strconv"
)

// File is a rotating log file: when it is full, Path is renamed to Path.1, Path.1 to Path.2, and so on. It is reopened
// for each write, so another program may move, truncate or remove it at any time. It is not safe for concurrent use.
type File struct {
	Path string
	Size int64 // size in bytes at which the file is rotated; 0 disables rotation
	Keep int   // number of rotated files to keep; at least 1
}

// Check creates the file if necessary and returns an error if it cannot be written.
func (f File) Check() error {
	_, err := f.append(nil)
	return err
}

// Write appends whole lines.
func (f File) Write(lines []byte) (written int, err error) {
	for written < len(lines) && err == nil {
		if part := f.fitting(lines[written:]); len(part) == 0 {
			err = f.rotate()
		} else {
			var n int
			n, err = f.append(part)
			written += n
		}
	}
	return written, err
}

// fitting returns the leading lines that fit in the file. An empty file accepts at least one line. A symlink or device
// must not be renamed, so it is never considered full.
func (f File) fitting(lines []byte) []byte {
	room := f.Size
	info, err := os.Lstat(f.Path)
	if err == nil {
		room = max(0, room-info.Size())
	}
	if f.Size == 0 || int64(len(lines)) <= room || err == nil && !info.Mode().IsRegular() {
		return lines
	}
	if part := wholeLines(lines[:room]); len(part) > 0 || room < f.Size {
		return part
	}
	return lines[:bytes.IndexByte(lines, '\n')+1]
}

func wholeLines(text []byte) []byte { return text[:bytes.LastIndexByte(text, '\n')+1] }

// rotate renames each file to the next number, stopping at the first unused number, so that retrying a rotation that
// failed halfway does not drop another file.
func (f File) rotate() error {
	free := 1
	for ; free < f.Keep; free++ {
		if _, err := os.Lstat(f.numbered(free)); errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	for ; free > 0; free-- {
		if err := os.Rename(f.numbered(free-1), f.numbered(free)); err != nil {
			return err
		}
	}
	return nil
}

func (f File) numbered(n int) string {
	if n == 0 {
		return f.Path
	}
	return f.Path + "." + strconv.Itoa(n)
}

var errNamedPipe = errors.New("is a pipe, which loses what is written while it has no reader")

// append writes lines to the file. If the write fails midway, as on a full disk, the partial line is removed.
func (f File) append(lines []byte) (n int, err error) {
	file, err := os.OpenFile(f.Path, os.O_RDWR|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	size, err := endLastLine(file)
	if err != nil || len(lines) == 0 {
		return 0, err
	}
	if n, err = file.Write(lines); err != nil && n > 0 {
		n = len(wholeLines(lines[:n]))
		_ = file.Truncate(size + int64(n)) // if this fails, endLastLine terminates the partial line later
	}
	return n, err
}

// endLastLine terminates a partial last line left by a crash, so that it does not corrupt the next line. It returns the
// size of the file.
func endLastLine(file *os.File) (size int64, err error) {
	info, err := file.Stat()
	switch {
	case err != nil:
		return 0, err
	case info.Mode()&fs.ModeNamedPipe != 0:
		return 0, &fs.PathError{Op: "open", Path: file.Name(), Err: errNamedPipe}
	case info.Size() == 0:
		return 0, nil
	}
	var last [1]byte
	if _, err := file.ReadAt(last[:], info.Size()-1); err != nil || last[0] == '\n' {
		return info.Size(), err
	}
	_, err = file.WriteString("\n")
	return info.Size() + 1, err
}
