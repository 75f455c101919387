package datacmd

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"holdfast.internal/cluster/recovery"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cli/cmdutil"
)

// The outcomes of holdfast recover.
const (
	recoverRefused  = "refused"
	recoverNeedless = "not-needed"
	recoverPossible = "possible" // a dry run found that recovery would succeed
	recoverDone     = "recovered"
)

// recoverReport is what holdfast recover found and did.
type recoverReport struct {
	Outcome   string         `json:"outcome"`
	Dirs      []shownDir     `json:"folders"` // the directory chosen for recovery comes first
	Loss      *recovery.Loss `json:"loss,omitempty"`
	ClusterID string         `json:"cluster_id,omitempty"` // ID of the new cluster
	// Supersedes lists the IDs of the clusters that the recovered node fences, including those of earlier failovers.
	Supersedes []string `json:"supersedes,omitempty"`

	needs    store.StartNeeds // keys needed to start a node on the chosen directory
	unfenced bool             // the chosen directory is probably a standby's, and --supersede is not set
	failover bool             // the directory's latest recovery superseded its old cluster
}

func (r *recoverReport) noteFence(id store.Identity) {
	r.Supersedes, r.failover = id.Supersedes, len(id.Supersedes) > 0 && len(id.Unfenced) == 0
}

// shownDir is the JSON form of a store.SurveyedDir. It describes the directory before recovery.
type shownDir struct {
	Dir        string    `json:"dir"`
	Node       string    `json:"node,omitempty"`
	ClusterID  string    `json:"cluster_id,omitempty"`
	Unfinished bool      `json:"unfinished,omitempty"`
	Term       uint64    `json:"term"`
	Index      uint64    `json:"index"`
	Time       time.Time `json:"time,omitzero"`
}

func newRecoverReport(directories []store.SurveyedDir) *recoverReport {
	r := &recoverReport{Outcome: recoverPossible}
	for _, f := range directories {
		shown := shownDir{
			Dir: f.Dir, Node: f.Identity.Name, ClusterID: f.Identity.ClusterID, Unfinished: f.Unfinished, Term: f.Term, Index: f.Index,
		}
		if f.Time != 0 {
			shown.Time = time.UnixMilli(int64(f.Time)).UTC()
		}
		r.Dirs = append(r.Dirs, shown)
	}
	return r
}

func (f shownDir) reach() string {
	switch {
	case f.Unfinished:
		return "its recovery was interrupted"
	case f.Time.IsZero():
		return "no data"
	}
	return fmt.Sprintf("term %d, entry %d, %s, cluster %s", f.Term, f.Index, f.Time.Format(time.RFC3339), f.ClusterID)
}

func (r *recoverReport) writeFindings(w io.Writer) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, f := range r.Dirs {
		_, _ = fmt.Fprintf(table, "%q\t%s\t%s\n", f.Dir, f.Node, f.reach())
	}
	if r.Loss != nil {
		_, _ = fmt.Fprintln(table, strings.Join(lossLines(*r.Loss, r.Dirs[0].Time), "\n"))
	}
	if r.unfenced {
		_, _ = fmt.Fprintln(table, "Without --supersede, the old members serve again when they restart. "+
			"For a failover to a standby, run this command with that flag before you add nodes.")
	}
	return cmdutil.Flush(table)
}

// lossLines describes possible data loss to the user. last is the time of the last log entry that is kept.
func lossLines(loss recovery.Loss, last time.Time) (lines []string) {
	if len(loss.Unseen) > 0 {
		lines = append(lines, fmt.Sprintf("May be missing: writes that %s acknowledged after %s. Those sends are lost, and those deletes are undone.",
			strings.Join(loss.Unseen, ", "), last.Format(time.RFC3339)))
	}
	if loss.Removed {
		lines = append(lines, "Missing: all writes after this member was removed from the cluster.")
	}
	if loss.SupersededBy != "" {
		lines = append(lines, fmt.Sprintf("Missing: all writes to cluster %s, which has superseded this one. Stop it first, or both will serve.", loss.SupersededBy))
	}
	if loss.Entries > 0 {
		lines = append(lines, fmt.Sprintf("Missing: at least %d later entries, which other members had committed.", loss.Entries))
	}
	for _, dir := range loss.Diverged {
		lines = append(lines, fmt.Sprintf("Missing: entries that only %q has applied. To read its messages, run: holdfast export %s", dir, cmdutil.ShellQuote(dir)))
	}
	if len(lines) > 0 {
		lines = append(lines, revocationWarning("in the missing writes"))
	}
	if loss.Bodies > 0 {
		lines = append(lines, fmt.Sprintf("Damaged bodies: %d. Their messages will be counted as lost.", loss.Bodies))
	}
	if len(lines) == 0 {
		return []string{"No acknowledged write is missing, because the other members were not a majority. " +
			"This assumes that these directories are not stale copies and that the membership has not changed since."}
	}
	return lines
}

// conclusion returns the closing text: what happened to the chosen directory, and what to do next.
func (r *recoverReport) conclusion() string {
	f := r.Dirs[0]
	serve := startCommand(f.Node, f.Dir, r.needs)
	start := "Start it with its usual flags, or as a single node:\n" + serve
	if r.failover { // a single node has no peer port, so it would fence nothing
		start = fmt.Sprintf("Start it with its usual flags, including --cluster: the members of cluster %s stop serving only once they reach its peer port.\n",
			strings.Join(r.Supersedes, " and "))
		if r.needs.MasterKey != "" {
			start += fmt.Sprintf("Secrets are encrypted with master key %s, so it needs --master-key-file.\n", r.needs.MasterKey)
		}
	}
	switch r.Outcome {
	case recoverPossible:
		return fmt.Sprintf("%q can be recovered. Nothing was changed.\n", f.Dir)
	case recoverNeedless:
		if r.failover {
			return fmt.Sprintf("%q is already recovered. Nothing was changed. %s", f.Dir, start)
		}
		return fmt.Sprintf("%q is already a single-node cluster. Nothing was changed. Start it with:\n%s", f.Dir, serve)
	case recoverDone:
		return fmt.Sprintf("Recovered as the new cluster %s. %s"+
			"Start the other nodes with empty data directories and a --cluster that lists %s, and add them (see holdfast member add --help). "+
			"Never start them on their old directories.\n", r.ClusterID, start, f.Node)
	}
	return ""
}

// revocationWarning returns the warning of commands that roll a cluster back to an earlier state. That state has no
// record of later revocations, so the warning is printed regardless of its contents.
func revocationWarning(when string) string {
	return "Warning: access keys, sessions and tokens that were revoked " + when + " are valid again, and changes to users, roles, policies " +
		"and the access setting are undone. Repeat them before clients can reach the node."
}
