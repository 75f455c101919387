package audit

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"strconv"
)

// File is a file of lines that rotates: when it is full it becomes Path.1, that one
// Path.2, and so on. It is opened for each write, so another program may move, empty or
// remove it at any time. It is for one goroutine.
type File struct {
	Path string
	Size int64 // in bytes, at which it is full; 0: never
	Keep int   // how many full files are kept; at least 1
}

// Check makes the file, or tells why it cannot be written.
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

// fitting returns the lines that the file has room for; an empty file takes one at
// least. A link or a device must keep its name and is never full.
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

// rotate moves the files up as far as the first free number, so that a rotation that
// fails halfway drops no further file when it is tried again.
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

// append takes back the part of a line that a full disk has left.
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
		_ = file.Truncate(size + int64(n)) // or endLastLine sets it apart
	}
	return n, err
}

// endLastLine keeps a line that a crash has torn from spoiling the next one, and returns
// the size of the file.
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
