package wal

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"holdfast.internal/internal/lib/encryption"
)

// CheckFormat returns ErrFormat unless what, a file or directory, has a format that
// this program reads: oldest to newest.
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

// unmarked is the ErrFormat of data without a number.
func unmarked(what string) error {
	return fmt.Errorf("%s: %w: it has no format number, so it predates the first release and cannot be read", what, ErrFormat)
}

// formatFile names the file in a log's directory that says how its segments are to be
// read. It is there, durably, before the first record is.
const formatFile = "FORMAT"

// The numbers in that file. The records of both formats have the same layout.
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

// formatText is what the file holds.
const formatText = "holdfast raft log, format %d\n"

// readLogFormat returns the format of the log in dir, which is one that this program reads.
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

// checkFormat looks at the format of a log that holds records, and changes nothing.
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

// checkKeyBeforeReset is checkKey for a log whose reset may still have to be finished, which
// changes files. A format that is missing or unreadable is left to checkFormat.
func checkKeyBeforeReset(dir string, key *encryption.Key) error {
	for _, dir := range []string{dir, dir + oldSuffix} {
		if format, err := readLogFormat(dir); err == nil {
			return checkKey(dir, format == encryptedLogFormat, key)
		}
	}
	return nil
}

// isEmpty reports whether the segments hold nothing: the directory is new, or a crash
// ended its creation.
func (l *layout) isEmpty() bool {
	for _, s := range l.segments {
		if info, err := os.Stat(filepath.Join(l.dir, s.name)); err == nil && info.Size() > 0 {
			return false
		}
	}
	return true
}

// markFormat writes the format of an empty log into its directory, for good, if it is
// not there yet.
func markFormat(f files, dir string, format int) error {
	path := filepath.Join(dir, formatFile)
	if exists(path) {
		return nil
	}
	if exists(path + tmpSuffix) { // of a start that a crash ended
		if err := f.removeAll(path + tmpSuffix); err != nil {
			return fmt.Errorf("mark format of log: %w", err)
		}
	}
	if err := writeAndRename(f, path+tmpSuffix, path, fmt.Appendf(nil, formatText, format)); err != nil {
		return fmt.Errorf("mark format of log: %w", err)
	}
	return f.syncDir(dir)
}
