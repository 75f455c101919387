package datacmd

import (
	"errors"
	"fmt"
	"io"
	"text/tabwriter"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// WALCommand is the command holdfast wal.
type WALCommand struct {
	Verify walVerify `cmd:"" help:"Check the log, snapshots and message bodies in a data directory for corruption."`
	Dump   walDump   `cmd:"" help:"Print the Raft log as JSON, one command per line."`
}

type walVerify struct {
	cmdutil.JSONFlag
	MasterKeyFlag
	Dir string `arg:"" type:"path" help:"Data directory of a node. It is not modified."`
}

// WALReport is the JSON form of a wal.Report.
type WALReport struct {
	OK        bool          `json:"ok"`
	Problems  []string      `json:"problems"`
	Notes     []string      `json:"notes"`
	Log       walLog        `json:"log"`
	Stable    walStable     `json:"stable"`
	Snapshots []walSnapshot `json:"snapshots"` // newest first
	Bodies    walBodies     `json:"bodies"`
	// ChecksumsOnly is set if only checksums were verified, because the directory is encrypted and no key was given.
	ChecksumsOnly bool `json:"checksums_only,omitempty"`
}

type walLog struct {
	Segments int    `json:"segments"`
	Entries  uint64 `json:"entries"`
	Bytes    int64  `json:"bytes"`
	First    uint64 `json:"first"`
	Last     uint64 `json:"last"`
	LastTerm uint64 `json:"last_term"`
}

type walStable struct {
	Locked   bool   `json:"locked"` // a running node holds the lock, so the other fields are unknown
	Term     uint64 `json:"term"`
	VoteTerm uint64 `json:"vote_term"`
	VotedFor string `json:"voted_for"`
}

type walSnapshot struct {
	ID    string `json:"id"`
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
	Size  int64  `json:"size"`
}

// walBodies summarizes the message bodies in the segments of the newest snapshot.
type walBodies struct {
	Segments int    `json:"segments"`
	Bodies   uint64 `json:"bodies"`
	Damaged  uint64 `json:"damaged"`
	Missing  uint64 `json:"missing"`
	Bytes    int64  `json:"bytes"`
}

// Run verifies the data directory, and succeeds only if all of it is intact.
func (c *walVerify) Run(out *cmdutil.Console) error {
	dir, err := c.directory(c.Dir)
	if err != nil {
		return err
	}
	found, err := dir.Verify()
	if err != nil {
		return err
	}
	report := newWALReport(found)
	if dir.MasterKeys != nil && report.OK && !report.Stable.Locked {
		// Replay the log too: a reseal after the snapshot may have changed which master key is needed.
		err := dir.ReadState(out.Ctx, func(v raftfsm.View, _ error) error {
			if needed := v.Identities().MasterKey(); lacksKey(dir.MasterKeys, needed) {
				report.Notes = append(report.Notes, lackingKeyText(needed))
			}
			return nil
		})
		if err != nil {
			report.Notes = append(report.Notes, "the master key of the secret access keys was not checked: "+err.Error())
		}
	}
	if c.JSON {
		err = cmdutil.WriteJSON(out.Stdout, report)
	} else {
		err = report.write(out.Stdout)
	}
	if err == nil && !report.OK {
		return &cmdutil.ExitError{Code: cmdutil.ExitNo, Err: errors.New("")}
	}
	return err
}

func newWALReport(r wal.Report) WALReport {
	report := WALReport{
		OK:       r.OK(),
		Problems: append([]string{}, r.Problems...),
		Notes:    append([]string{}, r.Notes...),
		Log:      walLog(r.Log),
		Stable: walStable{
			Locked: r.Stable.Locked, Term: r.Stable.Term, VoteTerm: r.Stable.VoteTerm, VotedFor: r.Stable.VotedFor,
		},
		Snapshots: []walSnapshot{},
		Bodies:    walBodies(r.Segments),

		ChecksumsOnly: r.ChecksumsOnly,
	}
	for _, s := range r.Snapshots {
		report.Snapshots = append(report.Snapshots, walSnapshot(s))
	}
	return report
}

func (r WALReport) write(w io.Writer) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintf(table, "log\t%d entries, %d to %d, %s, segments: %d\n",
		r.Log.Entries, r.Log.First, r.Log.Last, cmdutil.SizeText(r.Log.Bytes), r.Log.Segments)
	if r.Stable.Locked {
		_, _ = fmt.Fprintln(table, "vote\tnot read: locked by a running node")
	} else {
		_, _ = fmt.Fprintf(table, "vote\tterm %d, voted in term %d for %q\n", r.Stable.Term, r.Stable.VoteTerm, r.Stable.VotedFor)
	}
	for _, s := range r.Snapshots {
		_, _ = fmt.Fprintf(table, "snapshot\tat entry %d, %s\n", s.Index, cmdutil.SizeText(s.Size))
	}
	if r.Bodies.Segments > 0 {
		_, _ = fmt.Fprintf(table, "bodies\t%d, %s, segments: %d, damaged: %d, missing: %d\n",
			r.Bodies.Bodies, cmdutil.SizeText(r.Bodies.Bytes), r.Bodies.Segments, r.Bodies.Damaged, r.Bodies.Missing)
	}
	for _, note := range r.Notes {
		_, _ = fmt.Fprintf(table, "note\t%s\n", note)
	}
	for _, problem := range r.Problems {
		_, _ = fmt.Fprintf(table, "problem\t%s\n", problem)
	}
	verdict := "intact"
	if !r.OK {
		verdict = "damaged"
	}
	_, _ = fmt.Fprintf(table, "verdict\t%s\n", verdict)
	return cmdutil.Flush(table)
}
