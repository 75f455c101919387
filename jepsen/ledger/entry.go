package ledger

import (
	"time"

	"holdfast.internal/jepsen/report"
)

// Entry is one line of a ledger: a run or a bug.
type Entry struct {
	Run *Run `json:"run,omitempty"`
	Bug *Bug `json:"bug,omitempty"`
}

// Run is the part of a run's report that the ledger keeps.
type Run struct {
	Started       time.Time      `json:"started"`
	Seconds       int            `json:"seconds"`
	Verdict       report.Verdict `json:"verdict"`
	Version       string         `json:"version"`
	Profile       string         `json:"profile"`
	Mode          string         `json:"mode"`
	Seed          uint64         `json:"seed"`
	Workloads     []string       `json:"workloads"`
	Operations    int            `json:"operations"`
	LeaderChanges int            `json:"leader_changes"`
	Faults        map[string]int `json:"faults,omitempty"`
	Violations    map[string]int `json:"violations,omitempty"` // number of violations per property

	EncryptedNodes int `json:"encrypted_nodes,omitempty"`
}

// Bug is a product bug that the harness found. The developer who fixes the bug adds its line to the ledger.
type Bug struct {
	Property string `json:"property"` // name of the violated property
	Text     string `json:"text"`     // what went wrong, in a sentence
	Test     string `json:"test"`     // regression test that fails without the fix
}

// FromReport returns the entry of a run.
func FromReport(r *report.Report) Entry {
	violations := map[string]int{}
	for _, v := range r.Violations {
		violations[v.Property]++
	}
	return Entry{Run: &Run{
		Started: r.Started.UTC().Truncate(time.Second), Seconds: int(r.Duration.Seconds()), Verdict: r.Verdict,
		Version: r.Version, Profile: r.Profile, Mode: r.Mode, Seed: r.Seed, Workloads: r.Workloads,
		Operations: r.Operations, LeaderChanges: r.LeaderChanges, Faults: r.Faults, Violations: violations, EncryptedNodes: r.EncryptedNodes,
	}}
}

func (r *Run) length() time.Duration { return time.Duration(r.Seconds) * time.Second }
