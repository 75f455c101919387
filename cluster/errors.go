package cluster

import (
	"errors"
	"syscall"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// ErrNoLeader means that no leader accepted the command before the deadline, or that the node is closing. The command
// was not and will not be executed, so it is safe to retry.
var ErrNoLeader = errors.New("no leader")

// retryableError matches ErrNoLeader and is equally safe to retry, but its message shows only the real cause.
type retryableError struct{ error }

func (e retryableError) Unwrap() []error { return []error{ErrNoLeader, e.error} }

// ErrOutcomeUnknown means that the command was passed to Raft, on this node or another, but no result arrived before
// the deadline or, on a single node, before leadership ended. The command may have been executed, may still be, or may
// never be.
var ErrOutcomeUnknown = errors.New("outcome unknown")

// ErrOverloaded means that backpressure held a state-growing command until its deadline, because of a limit on waiting
// proposals, unsaved bodies, memory or disk space. The command was not executed.
var ErrOverloaded = errors.New("overloaded")

// ErrRestore means that the newest snapshot could not be restored.
var ErrRestore = errors.New("restore failed")

// lostDataAdvice returns the operator advice for a member that cannot start because its data is damaged.
func lostDataAdvice(t peer.Target) string {
	return "if the other members still have a quorum, you can replace this node: " + replaceAdvice(t)
}

// Exit codes of `holdfast serve` for fatal errors. 0 is a clean shutdown and 2 is a usage error.
const (
	ExitCorrupt   = 3  // the log or a snapshot is damaged
	ExitLogError  = 4  // a write or fsync of the log, or of the vote, failed
	ExitStall     = 5  // a write of the log or the vote hangs, or the state machine is stuck
	ExitNoSpace   = 6  // the disk is full
	ExitIdentity  = 7  // another node's data directory, another version's format, or a missing master key
	ExitDigest    = 8  // this node's state differs from the majority's
	ExitRestore   = 9  // a snapshot could not be restored
	ExitCommitted = 10 // entries that this node knew to be committed are missing or would be overwritten
)

// ExitCode returns the exit code for an error from Start, or 1 if the error has no specific code.
func ExitCode(err error) int {
	switch {
	case err == nil:
		return 0
	case errors.Is(err, wal.ErrCommitted):
		return ExitCommitted
	case errors.Is(err, wal.ErrCorrupt):
		return ExitCorrupt
	case errors.Is(err, store.ErrIdentity), errors.Is(err, wal.ErrFormat), errors.Is(err, raftfsm.ErrFormat), errors.Is(err, keyring.ErrKeyMissing):
		return ExitIdentity
	case errors.Is(err, syscall.EIO):
		return ExitLogError
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return ExitNoSpace
	case errors.Is(err, ErrRestore):
		return ExitRestore
	}
	return 1
}

// logErrorCode returns the exit code for a failed write to the log or to another store that the node cannot run
// without.
func logErrorCode(err error) int {
	if code := ExitCode(err); code != 1 {
		return code
	}
	return ExitLogError
}

// notApplied reports whether a proposal's error proves that the command is not and will not be in the log. After any
// other Raft error, the entry may be on disk and be committed later.
func notApplied(err error) bool {
	return errors.Is(err, raft.ErrNotLeader) ||
		errors.Is(err, raft.ErrLeadershipTransferInProgress) ||
		errors.Is(err, raft.ErrEnqueueTimeout) ||
		errors.Is(err, raft.ErrAbortedByRestore)
}
