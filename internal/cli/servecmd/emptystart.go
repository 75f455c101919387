package servecmd

import (
	"fmt"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cli/cmdutil"
)

// checkEmptyStart refuses a data folder without data if some are expected. Otherwise a node
// that is alone tells of it, whatever the level of the log: it would serve as if all were well
// on a disk that is not mounted. A member waits for the others instead.
func (f *serveFlags) checkEmptyStart(out *cmdutil.Console) error {
	if f.PrintConfig || f.Ephemeral || !store.IsEmpty(f.Data) {
		return nil
	}
	if f.ExpectData {
		return &cmdutil.ExitError{Code: cluster.ExitIdentity, Err: fmt.Errorf(
			"--expect-data is set, but %q contains no data: mount its disk, correct --data, or omit the flag for the first start", cmdutil.WholePath(f.Data))}
	}
	if len(f.Cluster) > 0 {
		return nil
	}
	log, err := newLogger(out.Stderr, f.LogFormat, "info")
	if err != nil {
		return err
	}
	log.Info("starting on a new, empty data directory", "data", cmdutil.WholePath(f.Data),
		"advice", "if it should contain data, check --data and the mount; with --expect-data the node exits instead")
	return nil
}
