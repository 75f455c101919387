package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// UnfinishedFile exists in a data directory while ForceNew or Restore modifies it, and remains if they are interrupted.
// It contains the name of the command. No node starts on such a directory.
const UnfinishedFile = "unfinished"

// Command names that an UnfinishedFile may contain.
const (
	recovering = "recover"
	restoring  = "snapshot restore"
)

// unfinished returns the name of the command that has not finished in dir, or "" if there is none.
func unfinished(dir string) (string, error) {
	data, err := os.ReadFile(filepath.Join(dir, UnfinishedFile))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return strings.TrimSpace(string(data)), err
}

// checkFinished fails with ErrIdentity if a command other than own has yet to finish in dir.
func checkFinished(dir, own string) error {
	command, err := unfinished(dir)
	if err != nil || command == "" || command == own {
		return err
	}
	return fmt.Errorf("%w: holdfast %s has not finished in this directory; if it was interrupted, run it again", ErrIdentity, command)
}

func markUnfinished(dir, command string) error {
	return replaceFile(filepath.Join(dir, UnfinishedFile), []byte(command+"\n"))
}

func markFinished(dir string) error {
	if err := os.Remove(filepath.Join(dir, UnfinishedFile)); err != nil {
		return err
	}
	return syncDir(dir)
}
