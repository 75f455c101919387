package cluster

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"holdfast.internal/internal/cluster/raftguard"
	"holdfast.internal/wal"
)

// newRaftLogger returns a Raft logger that writes to l at the levels that levelOf assigns. Raft's info messages become
// debug messages, because they help only with debugging Raft.
func newRaftLogger(l *slog.Logger) hclog.Logger {
	level := hclog.Warn
	if l.Enabled(context.Background(), slog.LevelDebug) {
		level = hclog.Debug
	}
	logger := hclog.NewInterceptLogger(&hclog.LoggerOptions{Name: "raft", Level: level, Output: io.Discard})
	logger.RegisterSink(raftSink{l})
	return logger
}

// raftSink forwards Raft's log messages to a slog.Logger.
type raftSink struct{ log *slog.Logger }

// Accept implements hclog.SinkAdapter.
func (s raftSink) Accept(name string, level hclog.Level, text string, args ...any) {
	to := levelOf(level, text, args)
	if !s.log.Enabled(context.Background(), to) {
		return
	}
	attrs := []slog.Attr{slog.String("logger", name), slog.String("text", text)}
	for i := 0; i+1 < len(args); i += 2 {
		key, _ := args[i].(string)
		attrs = append(attrs, slog.Any(strings.ReplaceAll(key, "-", "_"), args[i+1]))
	}
	s.log.LogAttrs(context.Background(), to, "raft library message", attrs...)
}

// levelOf maps a Raft log message to a level: an error requires an operator, and a warning may. Raft itself logs errors
// for events that are part of every leader change.
func levelOf(level hclog.Level, text string, args []any) slog.Level {
	ordinary, known := ordinaryLevels[text]
	switch {
	case isFirstElection(text, args), hasError(args, raft.ErrLogNotFound), hasError(args, raftguard.ErrDeposed):
		return slog.LevelDebug
	case known:
		return ordinary
	case hasError(args, wal.ErrCorrupt) && strings.Contains(text, "snapshot"): // the repair logs this; Raft would repeat it on every retry
		return slog.LevelDebug
	case level == hclog.Warn:
		return slog.LevelWarn
	case level == hclog.Error:
		return slog.LevelError
	}
	return slog.LevelDebug
}

// ordinaryLevels overrides the levels of the warnings and errors that Raft logs when a member dies, the leader changes
// or a connection breaks.
var ordinaryLevels = map[string]slog.Level{
	// A leader was lost or replaced. The node logs the new leader itself.
	"heartbeat timeout reached, starting election":               slog.LevelInfo,
	"Election timeout reached, restarting election":              slog.LevelDebug,
	"new leader elected, stepping down":                          slog.LevelDebug,
	"peer has newer term, stopping replication":                  slog.LevelDebug,
	"rejecting pre-vote request since we have a leader":          slog.LevelDebug,
	"rejecting vote request since we have a leader":              slog.LevelDebug,
	"rejecting pre-vote request since our last term is greater":  slog.LevelDebug,
	"rejecting vote request since our last term is greater":      slog.LevelDebug,
	"rejecting pre-vote request since our last index is greater": slog.LevelDebug,
	"rejecting vote request since our last index is greater":     slog.LevelDebug,
	"duplicate requestVote from":                                 slog.LevelDebug,
	"no known peers, aborting election":                          slog.LevelDebug,
	"target does not support pre-vote RPC, treating as granted":  slog.LevelDebug,

	// A node is joining or was removed, and logs that itself.
	"not part of stable configuration, aborting election":      slog.LevelDebug,
	"unable to get address for server, using fallback address": slog.LevelDebug,

	// A follower's log is brought in line with the leader's.
	"appendEntries rejected, sending older logs": slog.LevelDebug,
	"previous log term mis-match":                slog.LevelDebug,
	"skipping application of old log":            slog.LevelDebug,
	"clearing log suffix":                        slog.LevelInfo,

	// Raft logs unreachable members and closed connections many times a second. The ping loop logs them once.
	"failed to accept connection":             slog.LevelDebug,
	"failed to decode incoming command":       slog.LevelDebug,
	"failed to flush response":                slog.LevelDebug,
	"failed to start pipeline replication to": slog.LevelDebug,
	"failed to appendEntries to":              slog.LevelDebug,
	"failed to pipeline appendEntries":        slog.LevelDebug,
	"failed to heartbeat to":                  slog.LevelDebug,
	"failed to make requestVote RPC":          slog.LevelDebug,
	"failed to contact":                       slog.LevelDebug,

	// The snapshotter logs its own failures, and Raft retries a failed snapshot transfer.
	"failed to take snapshot":          slog.LevelDebug,
	"failed to send snapshot to":       slog.LevelDebug, // an earlier message gives the cause
	"failed to install snapshot":       slog.LevelWarn,
	"failed to copy snapshot":          slog.LevelWarn,
	"failed to receive whole snapshot": slog.LevelWarn,
}

// hasError reports whether the arguments of a Raft log message include the target error. raft.ErrLogNotFound there only
// means that a member is far behind, and will get older entries or a snapshot.
func hasError(args []any, target error) bool {
	for i := 0; i+1 < len(args); i += 2 {
		if err, ok := args[i+1].(error); ok && errors.Is(err, target) {
			return true
		}
	}
	return false
}

// isFirstElection reports whether the message is Raft's heartbeat timeout warning on a node that has not known a leader
// yet. A single node logs it at every start.
func isFirstElection(text string, args []any) bool {
	if text != "heartbeat timeout reached, starting election" {
		return false
	}
	for i := 0; i+1 < len(args); i += 2 {
		if id, ok := args[i+1].(raft.ServerID); ok && args[i] == "last-leader-id" {
			return id == ""
		}
	}
	return false
}
