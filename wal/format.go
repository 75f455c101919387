package wal

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"holdfast.internal/internal/lib/encryption"
)

// CheckFormat returns ErrFormat unless format is between oldest and newest, the versions that this release can read.
// what names the file or directory in the error.
func CheckFormat(what string, format, oldest, newest int) error {
	age := "a newer"
	switch {
	case format < oldest:
		age = "an older"
	case format <= newest:
		return nil
	}
	return fmt.Errorf("%s: %w: format %d, written by %s Holdfast; this release reads formats %d to %d",
		what, ErrFormat, format, age, oldest, newest)
}

// unmarked returns the ErrFormat for data that has no format number.
func unmarked(what string) error {
	return fmt.Errorf("%s: %w: it has no format number, so it predates the first release and cannot be read", what, ErrFormat)
}

// formatFile is the file in the log directory that holds the log's format number. It is made durable before the first
// record is written.
const formatFile = "FORMAT"

// The format numbers in formatFile. Records have the same layout in both formats.
const (
	plainLogFormat     = 1
	encryptedLogFormat = 2
)

func logFormatFor(key *encryption.Key) int {
	if key == nil {
		return plainLogFormat
	}
	return encryptedLogFormat
}

// formatText is the template for the contents of formatFile.
const formatText = "holdfast raft log, format %d\n"

// readLogFormat returns the format number of the log in dir, or ErrFormat if this release cannot read it.
func readLogFormat(dir string) (format int, err error) {
	path := filepath.Join(dir, formatFile)
	text, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}
	if _, err := fmt.Sscanf(string(text), formatText, &format); err != nil {
		return 0, corrupt(path, 0, "it does not contain a format number")
	}
	return format, CheckFormat(dir, format, plainLogFormat, encryptedLogFormat)
}

// checkFormat checks that the log's format is supported and matches key. An empty log needs no format file.
func (l *layout) checkFormat(key *encryption.Key) error {
	format, err := readLogFormat(l.dir)
	switch {
	case errors.Is(err, os.ErrNotExist) && l.isEmpty():
		return nil
	case errors.Is(err, os.ErrNotExist):
		return unmarked(l.dir)
	case err != nil:
		return err
	}
	return checkKey(l.dir, format == encryptedLogFormat, key)
}

// checkKeyBeforeReset checks the key before finishReset modifies any files. A missing or unreadable format file is left
// for checkFormat to report.
func checkKeyBeforeReset(dir string, key *encryption.Key) error {
	for _, dir := range []string{dir, dir + oldSuffix} {
		if format, err := readLogFormat(dir); err == nil {
			return checkKey(dir, format == encryptedLogFormat, key)
		}
	}
	return nil
}

// isEmpty reports whether no segment has any data, as in a new directory or one whose creation a crash interrupted.
func (l *layout) isEmpty() bool {
	for _, s := range l.segments {
		if info, err := os.Stat(filepath.Join(l.dir, s.name)); err == nil && info.Size() > 0 {
			return false
		}
	}
	return true
}

// markFormat durably writes the format file of an empty log, unless the file exists.
func markFormat(f files, dir string, format int) error {
	path := filepath.Join(dir, formatFile)
	if exists(path) {
		return nil
	}
	if exists(path + tmpSuffix) { // left by a crash during an earlier start
		if err := f.removeAll(path + tmpSuffix); err != nil {
			return fmt.Errorf("mark format of log: %w", err)
		}
	}
	if err := writeAndRename(f, path+tmpSuffix, path, fmt.Appendf(nil, formatText, format)); err != nil {
		return fmt.Errorf("mark format of log: %w", err)
	}
	return f.syncDir(dir)
}
