package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/cluster/store"
)

// Check returns an error if, given the other directories, the cluster must not be recovered from the chosen one.
func Check(chosen store.SurveyedDir, others []store.SurveyedDir) error {
	if chosen.Unfinished {
		return nil // the directory was checked before the interrupted recovery began
	}
	newest := chosen
	for _, f := range others {
		switch {
		case f.Unfinished:
			return fmt.Errorf("a recovery of %q was interrupted: list that directory first to finish it", f.Dir)
		case f.Empty:
		case !newest.Empty && f.Identity.ClusterID != newest.Identity.ClusterID:
			return foreignError(newest, f)
		case cmp.Or(cmp.Compare(f.Term, newest.Term), cmp.Compare(f.Index, newest.Index)) > 0:
			newest = f
		}
	}
	switch {
	case newest.Index == 0:
		return fmt.Errorf("%q contains no cluster data: check the path and that its disk is mounted", chosen.Dir)
	case newest.Dir != chosen.Dir:
		return fmt.Errorf("%q is not the newest directory: %q has entry %d of term %d; list that directory first",
			chosen.Dir, newest.Dir, newest.Index, newest.Term)
	}
	return nil
}

func foreignError(a, b store.SurveyedDir) error {
	advice := "list only directories of the same cluster"
	for _, f := range []store.SurveyedDir{b, a} {
		if !Needed(f) {
			advice = fmt.Sprintf("%q is a single-node cluster: if it was already recovered, start a node on it; otherwise omit it", f.Dir)
		}
	}
	return fmt.Errorf("%q belongs to cluster %s, but %q belongs to cluster %s; %s", a.Dir, a.Identity.ClusterID, b.Dir, b.Identity.ClusterID, advice)
}

// Needed reports whether f needs recovery, that is, whether it is not already a single-node cluster that can serve.
func Needed(f store.SurveyedDir) bool {
	return !slices.Equal(f.Voters, []string{f.Identity.RaftID}) || f.Identity.SupersededBy != "" || f.CoveredDamage != nil
}

// Loss describes the data that a cluster recovered from a directory lacks, or may lack.
type Loss struct {
	// Unseen lists the voters whose directories were not provided, if they form a majority that could have committed
	// entries on its own.
	Unseen []string `json:"unseen,omitempty"`
	// Removed is set if the directory belongs to a former member, so the cluster continued without it.
	Removed bool `json:"removed,omitempty"`
	// SupersededBy is the ID of the cluster that has taken over from the directory's, if any. Its writes are missing.
	SupersededBy string `json:"superseded_by,omitempty"`
	// Entries is the number of entries known to be committed after the directory's last entry.
	Entries uint64 `json:"entries"`
	// Diverged lists the directories that applied different entries, for example after a stale directory was reused.
	Diverged []string `json:"diverged,omitempty"`
	// Bodies is the number of damaged message bodies, including those of deleted messages.
	Bodies uint64 `json:"bodies"`
}

// Assess returns what recovering from chosen may lose. The directory must have passed Check, and must not be
// Unfinished.
func Assess(chosen store.SurveyedDir, others []store.SurveyedDir) Loss {
	loss := Loss{Removed: chosen.Identity.Removed && chosen.Identity.SupersededBy == "", Bodies: chosen.DamagedBodies}
	unseen, committed := slices.Clone(chosen.Voters), chosen.Index
	for _, f := range append([]store.SurveyedDir{chosen}, others...) {
		if f.Empty {
			continue
		}
		unseen = slices.DeleteFunc(unseen, func(id string) bool { return id == f.Identity.RaftID })
		loss.SupersededBy = cmp.Or(loss.SupersededBy, f.Identity.SupersededBy)
		for _, note := range f.Heard {
			committed = max(committed, note.Committed)
		}
		if chosen.Applied.History().Contradicts(f.Applied.History()) {
			loss.Diverged = append(loss.Diverged, f.Dir)
		}
	}
	loss.Entries = committed - chosen.Index
	if 2*len(unseen) > len(chosen.Voters) {
		for _, id := range unseen {
			name, _, _ := strings.Cut(id, "/")
			loss.Unseen = append(loss.Unseen, name)
		}
	}
	return loss
}
