package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// UnfinishedFile is in a data directory while Refound or Restore change it, and stays if
// they are cut off. It has the name of the command. No node starts on such a directory.
const UnfinishedFile = "unfinished"

// What an UnfinishedFile may hold.
const (
	recovering = "recover"
	restoring  = "snapshot restore"
)

// unfinished names the command that has yet to finish in dir; empty if there is none.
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
