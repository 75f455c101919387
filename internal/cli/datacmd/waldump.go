package datacmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/hashicorp/raft"

	"holdfast.internal/httpapi/words"
	"holdfast.internal/iam"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/lib/encryption"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

type walDump struct {
	MasterKeyFlag
	Dir  string `arg:"" type:"path" help:"Data directory of a node. It is not modified."`
	From uint64 `placeholder:"N" help:"Index of the first entry to print (default: the start of the log)."`
	To   uint64 `placeholder:"N" help:"Index of the last entry to print (default: the end of the log)."`
}

// DumpLine is one line of wal dump output: a command in a log entry, or a Raft-internal entry. Result is empty if it
// cannot be recomputed, which is the case for entries up to the snapshot and while a node is using the directory.
type DumpLine struct {
	Index    uint64   `json:"index"`
	Term     uint64   `json:"term"`
	T        int64    `json:"t,omitempty"` // cluster time, ms since the Unix epoch
	Kind     string   `json:"kind"`
	Account  string   `json:"account,omitempty"`
	Queue    string   `json:"queue,omitempty"`
	Topic    string   `json:"topic,omitempty"`
	Resource string   `json:"resource,omitempty"` // resource of another service, such as the UUID of an event source mapping
	Changes  []string `json:"changes,omitempty"`  // names of the IAM changes; values are omitted because they may be secret
	Result   string   `json:"result,omitempty"`

	isRead bool // a read command in a version 1 log; its result is not recomputed
}

// Run prints the requested entries. The log stores no results, so Run recomputes them by replaying the log from the
// newest snapshot, as a restart would.
func (c *walDump) Run(out *cmdutil.Console) error {
	if c.To != 0 && c.To < c.From {
		return cmdutil.UsageError("--to %d is before --from %d", c.To, c.From)
	}
	if err := wal.CheckDataDir(c.Dir); err != nil {
		return err
	}
	dir, key, err := c.Unlock(c.Dir)
	if err != nil {
		return err
	}
	machine, err := replayFrom(dir.Services, c.Dir, key)
	if err != nil {
		return err
	}
	from := c.From
	if machine != nil {
		from = min(from, machine.AppliedIndex()+1)
	}
	return wal.ScanWithKey(filepath.Join(c.Dir, wal.LogDir), key, from, c.To, func(entry *raft.Log) error {
		lines, err := linesOf(dir.Services, entry)
		if err != nil {
			return fmt.Errorf("entry %d: %w", entry.Index, err)
		}
		for i, result := range Replay(machine, entry) {
			if !lines[i].isRead {
				lines[i].Result = result
			}
		}
		if entry.Index < c.From {
			return nil
		}
		return writeLines(out.Stdout, lines)
	})
}

// replayFrom returns a state machine restored from the newest snapshot, or an empty one if there is no snapshot. It
// returns nil if a running node may be modifying the directory.
func replayFrom(services *raftfsm.Registry, dir string, key *encryption.Key) (*raftfsm.Machine, error) {
	if _, err := os.Stat(filepath.Join(dir, wal.StableFile)); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	lock, err := wal.LockStable(filepath.Join(dir, wal.StableFile))
	if errors.Is(err, wal.ErrLocked) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	machine, err := restoreNewest(services, filepath.Join(dir, wal.SnapshotDir), key)
	return machine, errors.Join(err, lock.Close())
}

// restoreNewest restores the newest snapshot into a shadow state machine, which keeps no message contents. The printed
// results do not need them.
func restoreNewest(services *raftfsm.Registry, dir string, key *encryption.Key) (*raftfsm.Machine, error) {
	machine := services.NewShadow()
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return machine, nil
	}
	snapshots, err := wal.OpenSnapshots(dir, wal.SnapshotOptions{Key: key})
	if err != nil {
		return nil, err
	}
	return machine, Restore(machine, snapshots, 0)
}

// Restore loads the newest snapshot into machine. It does nothing if there is no snapshot, or if there is a gap between
// the snapshot and a log that starts at index first.
func Restore(machine *raftfsm.Machine, snapshots *wal.Snapshots, first uint64) error {
	list, err := snapshots.List()
	if err != nil || len(list) == 0 || list[0].Index+1 < first {
		return err
	}
	id := list[0].ID
	_, state, err := snapshots.Open(id)
	if err != nil {
		return fmt.Errorf("open snapshot %s: %w", id, err)
	}
	if err := errors.Join(machine.Restore(state), state.Close()); err != nil {
		return fmt.Errorf("restore snapshot %s: %w", id, err)
	}
	return nil
}

// Replay applies a command entry that machine has not applied yet, and returns a description of each outcome.
func Replay(machine *raftfsm.Machine, entry *raft.Log) []string {
	if machine == nil || entry.Index <= machine.AppliedIndex() || entry.Type != raft.LogCommand {
		return nil
	}
	kept := *entry
	kept.Data = append([]byte(nil), entry.Data...) // copy, because the state machine retains bodies and the scan reuses its buffer
	applied, ok := machine.Apply(&kept).(*raftfsm.Applied)
	if !ok {
		return nil
	}
	var results []string
	for _, outcome := range applied.Outcomes {
		results = append(results, resultText(outcome))
	}
	return results
}

func resultText(outcome raftfsm.Outcome) string {
	if outcome.Err != nil {
		return words.Describe(outcome.Err)
	}
	switch result := outcome.Result.(type) {
	case sqs.ReceiveMessageResult:
		return fmt.Sprintf("ok, %d received", len(result.Messages))
	case sqs.SendMessageBatchResult:
		refused := 0
		for _, entry := range result.Entries {
			if entry.Err != nil {
				refused++
			}
		}
		return batchText(len(result.Entries), refused)
	case sqs.BatchResult:
		refused := 0
		for _, err := range result.Errors {
			if err != nil {
				refused++
			}
		}
		return batchText(len(result.Errors), refused)
	default:
		return "ok"
	}
}

func batchText(entries, refused int) string {
	if refused == 0 {
		return "ok"
	}
	return fmt.Sprintf("ok, %d of %d refused", refused, entries)
}

// linesOf converts a log entry to dump lines, leaving Result empty.
func linesOf(services *raftfsm.Registry, entry *raft.Log) ([]DumpLine, error) {
	line := DumpLine{Index: entry.Index, Term: entry.Term, Kind: strings.TrimPrefix(entry.Type.String(), "Log")}
	if entry.Type != raft.LogCommand {
		return []DumpLine{line}, nil
	}
	t, operations, err := raftfsm.DecodeEntry(entry.Data)
	if err != nil {
		return nil, err
	}
	line.T = int64(t)
	lines := make([]DumpLine, 0, len(operations))
	for _, operation := range operations {
		command, _, err := services.DecodeCommand(operation.Command)
		if err != nil {
			return nil, err
		}
		command = raftfsm.Unconfirm(command)
		line.Kind, line.Account, line.Queue, line.Topic = services.CommandName(command), "", "", ""
		line.isRead, line.Changes, line.Resource = services.IsRead(command), nil, ""
		switch c := command.(type) {
		case sqs.Command:
			line.Account, line.Queue = c.Target().Account, c.Target().Name
		case iam.Update:
			line.Changes = c.ChangeNames()
		case sns.Command:
			line.Account, line.Topic = c.Target().Account, c.Target().Name
		default:
			key := services.ResourceOf(command)
			line.Account, line.Resource = key.Account, key.Name
		}
		lines = append(lines, line)
	}
	return lines, nil
}

func writeLines(w io.Writer, lines []DumpLine) error {
	for _, line := range lines {
		if err := cmdutil.WriteJSON(w, line); err != nil {
			return err
		}
	}
	return nil
}
