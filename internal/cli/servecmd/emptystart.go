package servecmd

import (
	"fmt"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cli/cmdutil"
)

// checkEmptyStart rejects an empty data directory if --expect-data is set. Without that flag, a standalone node logs a
// notice regardless of the log level, because it would serve normally even if its disk was not mounted. A cluster
// member needs no notice, because it waits for the other members.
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
