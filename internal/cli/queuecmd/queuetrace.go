package queuecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cli/datacmd"
	"holdfast.internal/internal/lib/encryption"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// traceTimeout is how long a node may take to scan its Raft log, which can be gigabytes in size.
const traceTimeout = 10 * time.Minute

type queueTrace struct {
	adminclient.OneNode
	cmdutil.JSONFlag
	adminclient.StaleFlag
	datacmd.MasterKeyFlag
	Data      string `env:"HOLDFAST_TRACE_DATA" type:"path" placeholder:"DIR" help:"Read the data directory of a stopped node instead of querying a running node."`
	MessageID string `arg:"" name:"message-id" help:"MessageId returned by SendMessage, Publish or ReceiveMessage."`
}

// Run prints the trace, and succeeds only if the message was found in the Raft log or in the current state.
func (c *queueTrace) Run(out *cmdutil.Console) error {
	id, ok := admin.ParseMessageID(c.MessageID)
	if !ok {
		return cmdutil.UsageError("invalid MessageId %q: expected an ID such as 5fea7756-0ea4-451a-a703-a558b933e274", c.MessageID)
	}
	trace, err := c.trace(out.Ctx, id)
	if err != nil {
		return err
	}
	if c.JSON {
		err = cmdutil.WriteJSON(out.Stdout, trace)
	} else {
		err = writeTrace(out.Stdout, &trace)
	}
	if err == nil && len(trace.Steps) == 0 && trace.Now == nil && len(trace.Copies) == 0 {
		return &cmdutil.ExitError{Code: cmdutil.ExitNo, Err: errors.New("")}
	}
	return err
}

func (c *queueTrace) trace(ctx context.Context, id sqs.MessageID) (trace admin.Trace, err error) {
	if c.Data != "" {
		dir, key, err := c.Unlock(c.Data)
		if err != nil {
			return trace, err
		}
		return traceDir(ctx, dir.Services, c.Data, key, id)
	}
	err = adminclient.Call(ctx, http.MethodGet, adminclient.URL(c.Admin)+"/messages/"+c.MessageID+"/trace"+c.Query(url.Values{}), nil, traceTimeout, &trace)
	return trace, err
}

// traceDir traces a message in the data directory of a stopped node. It rebuilds the state as a restart would, to find
// the message's current location.
func traceDir(ctx context.Context, services *raftfsm.Registry, dir string, key *encryption.Key, id sqs.MessageID) (admin.Trace, error) {
	if err := wal.CheckDataDir(dir); err != nil {
		return admin.Trace{}, err
	}
	if _, err := os.Stat(filepath.Join(dir, wal.StableFile)); err != nil {
		return admin.Trace{}, fmt.Errorf("open data directory: %w", err) // checked first, because opening the stable store would create the file
	}
	lock, err := wal.LockStable(filepath.Join(dir, wal.StableFile))
	if errors.Is(err, wal.ErrLocked) {
		return admin.Trace{}, fmt.Errorf("a running node is using %s; query it with --admin instead of --data", dir)
	}
	if err != nil {
		return admin.Trace{}, err
	}
	trace, err := traceLocked(ctx, services, dir, key, id)
	return trace, errors.Join(err, lock.Close())
}

// traceLocked does the work of traceDir. The caller must hold the data directory's lock.
func traceLocked(ctx context.Context, services *raftfsm.Registry, dir string, key *encryption.Key, id sqs.MessageID) (trace admin.Trace, err error) {
	segments, err := wal.OpenSegments(filepath.Join(dir, wal.SegmentDir), wal.SegmentOptions{Key: key})
	if err != nil {
		return trace, err
	}
	defer func() { err = errors.Join(err, segments.Close()) }()
	snapshots, err := wal.OpenSnapshots(filepath.Join(dir, wal.SnapshotDir), wal.SnapshotOptions{Segments: segments, Key: key})
	if err != nil {
		return trace, err
	}
	scan := func(from, to uint64, visit func(*raft.Log) error) error {
		return wal.ScanWithKey(filepath.Join(dir, wal.LogDir), key, from, to, visit)
	}
	now := services.NewMachine(segments, nil)
	if err := datacmd.Restore(now, snapshots, 0); err != nil {
		return trace, err
	}
	var last uint64
	err = scan(now.AppliedIndex()+1, 0, func(entry *raft.Log) error {
		last = entry.Index
		datacmd.Replay(now, entry)
		return ctx.Err()
	})
	if err != nil {
		return trace, err
	}
	traced, err := raftfsm.TraceMessage(ctx, id, raftfsm.TraceSources{
		View: now.View,
		Replay: func(first uint64) (*raftfsm.Machine, error) {
			shadow := services.NewShadow()
			if first <= 1 { // the log is complete from the first entry, so no snapshot is needed
				return shadow, nil
			}
			return shadow, datacmd.Restore(shadow, snapshots, first)
		},
		Scan: scan,
		Last: max(last, now.AppliedIndex()),
	})
	return admin.NewTrace(traced), err
}

func writeTrace(w io.Writer, trace *admin.Trace) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	if len(trace.Steps) > 0 {
		_, _ = fmt.Fprintln(table, "entry\ttime\tevent\tqueue\tseq")
	}
	for _, step := range trace.Steps {
		cells := []string{fmt.Sprint(step.Index), cmdutil.TimeText(step.TimeMS), step.Event, cmdutil.OrDash(step.Queue), numberText(step.Sequence)}
		text := stepText(&step)
		if step.Event == string(raftfsm.StepSent) && step.MessageID != trace.MessageID {
			text = strings.TrimSuffix("copy "+step.MessageID+", "+text, ", ")
		}
		if text != "" {
			cells = append(cells, text)
		}
		_, _ = fmt.Fprintln(table, strings.Join(cells, "\t"))
	}
	if err := cmdutil.Flush(table); err != nil {
		return err
	}
	_, err := fmt.Fprintf(w, "now: %s\n%s\n", nowText(trace), sightText(trace))
	return err
}

func numberText(n uint64) string {
	if n == 0 {
		return "-"
	}
	return fmt.Sprint(n)
}

// stepText formats the details of a trace step that have no column of their own.
func stepText(step *admin.Step) string {
	var parts []string
	if step.GroupID != "" {
		parts = append(parts, "group "+cmdutil.OneLine(step.GroupID))
	}
	if step.ReceiveCount > 0 {
		parts = append(parts, fmt.Sprintf("receive count %d", step.ReceiveCount))
	}
	if step.To != "" {
		parts = append(parts, fmt.Sprintf("to %s (seq %d)", step.To, step.ToSequence))
	}
	if step.ToMessageID != "" {
		parts = append(parts, "new ID "+step.ToMessageID)
	}
	if step.Topic != "" {
		parts = append(parts, "topic "+step.Topic)
	}
	if age := (time.Duration(step.OldestAgeMS) * time.Millisecond).Truncate(time.Second); step.Count == 1 {
		parts = append(parts, fmt.Sprintf("1 message, age %s", age))
	} else if step.Count > 1 {
		parts = append(parts, fmt.Sprintf("%d messages, oldest age %s", step.Count, age))
	}
	if step.AvailableMS != 0 {
		parts = append(parts, "visible from "+cmdutil.TimeText(step.AvailableMS))
	} else if step.Event == string(raftfsm.StepChanged) || step.Event == string(raftfsm.StepDeferred) {
		parts = append(parts, "visible immediately")
	}
	return strings.Join(parts, ", ")
}

func nowText(trace *admin.Trace) string {
	switch {
	case trace.Now != nil:
		return messagePlaceText(trace.Now)
	case len(trace.Copies) > 0:
		var lines []string
		for _, m := range trace.Copies {
			lines = append(lines, m.MessageID+" "+messagePlaceText(&m))
		}
		return strings.Join(lines, "\n     ")
	case len(trace.Steps) == 0:
		return "not found in the Raft log or in any queue"
	case trace.Steps[0].Topic != "":
		return "no copy in any queue"
	}
	return "not in any queue (deleted, purged or expired)"
}

func messagePlaceText(m *admin.Message) string {
	if m.Parked {
		return fmt.Sprintf("parked in %s (seq %d) with group %s, receive count %d", m.Queue, m.Sequence, cmdutil.OneLine(m.GroupID), m.ReceiveCount)
	}
	if m.AvailableMS != 0 {
		return fmt.Sprintf("%s in %s (seq %d) until %s, receive count %d", m.State, m.Queue, m.Sequence, cmdutil.TimeText(m.AvailableMS), m.ReceiveCount)
	}
	return fmt.Sprintf("%s in %s (seq %d), receive count %d", m.State, m.Queue, m.Sequence, m.ReceiveCount)
}

// sightText describes which log entries the trace searched, and in which of them it could find only sends.
func sightText(trace *admin.Trace) string {
	switch {
	case trace.ExactIndex > trace.LastIndex:
		return fmt.Sprintf("searched: log entries %d to %d (sends only)", trace.FirstIndex, trace.LastIndex)
	case trace.ExactIndex > trace.FirstIndex:
		return fmt.Sprintf("searched: log entries %d to %d (sends only before entry %d)", trace.FirstIndex, trace.LastIndex, trace.ExactIndex)
	}
	return fmt.Sprintf("searched: log entries %d to %d", trace.FirstIndex, trace.LastIndex)
}
