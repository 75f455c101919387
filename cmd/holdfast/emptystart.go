package main

import (
	"fmt"
	"path/filepath"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/store"
)

// checkEmptyStart refuses a data folder without data if some are expected. Otherwise a node
// that is alone tells of it, whatever the level of the log: it would serve as if all were well
// on a disk that is not mounted. A member waits for the others instead.
func (f *serveFlags) checkEmptyStart(out *console) error {
	if f.PrintConfig || f.Ephemeral || !store.IsEmpty(f.Data) {
		return nil
	}
	if f.ExpectData {
		return &exitError{cluster.ExitIdentity, fmt.Errorf(
			"--expect-data is set, but %q contains no data: mount its disk, correct --data, or omit the flag for the first start", wholePath(f.Data))}
	}
	if len(f.Cluster) > 0 {
		return nil
	}
	log, err := newLogger(out.stderr, f.LogFormat, "info")
	if err != nil {
		return err
	}
	log.Info("starting on a new, empty data directory", "data", wholePath(f.Data),
		"advice", "if it should contain data, check --data and the mount; with --expect-data the node exits instead")
	return nil
}

// wholePath is the absolute form of path, or path itself if the working directory is gone.
func wholePath(path string) string {
	if whole, err := filepath.Abs(path); err == nil {
		return whole
	}
	return path
}
