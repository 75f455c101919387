package servecmd

import (
	"fmt"
	"log/slog"
	"os"

	"github.com/alecthomas/kong"

	"holdfast.internal/internal/cli/cmdutil"
)

// Defaults for ephemeral nodes, which often run many at a time and on a small tmpfs.
const (
	ephemeralAddress = "127.0.0.1:0"
	ephemeralReserve = 16 << 20
)

// settleEphemeral applies the defaults of --ephemeral, and rejects flags that imply persistent data. The node has no
// data directory until makeEphemeralDir is called.
func (f *serveFlags) settleEphemeral(parsed *kong.Context) error {
	if !f.Ephemeral {
		return nil
	}
	conflict := ""
	switch data := f.sourceOf(parsed, "data"); {
	case f.ExpectData:
		conflict = "expect-data"
	case len(f.Cluster) > 0:
		conflict = "cluster"
	case f.BackupDir != "": // scheduled backups would delete older backups in that directory
		conflict = "backup-dir"
	case data == fromEnvironment && f.sourceOf(parsed, "ephemeral") == fromCommandLine: // no conflict: the container image always sets HOLDFAST_DATA
	case data != fromDefault:
		conflict = "data"
	}
	if conflict != "" {
		return cmdutil.UsageError("--ephemeral (from %s) cannot be combined with --%s (from %s): an ephemeral node runs alone and deletes its data on exit",
			f.sourceOf(parsed, "ephemeral"), conflict, f.sourceOf(parsed, conflict))
	}
	f.Data = ""
	if f.sourceOf(parsed, "listen") == fromDefault {
		f.Listen = ephemeralAddress
	}
	if f.sourceOf(parsed, "admin") == fromDefault {
		f.Admin = ephemeralAddress
	}
	if f.sourceOf(parsed, "disk-reserve") == fromDefault {
		f.DiskReserve = ephemeralReserve
	}
	return nil
}

// makeEphemeralDir creates a temporary data directory. It is the only data directory that a node ever deletes.
func (f *serveFlags) makeEphemeralDir(log *slog.Logger) error {
	dir, err := os.MkdirTemp("", "holdfast-ephemeral-")
	if err != nil {
		return fmt.Errorf("create temporary directory: %w; set TMPDIR to use another location", err)
	}
	f.Data = dir
	f.leftovers.add(func() error { return os.RemoveAll(dir) })
	log.Warn("this node is ephemeral: its queues and messages are deleted when it exits", "data", dir)
	return nil
}
