package report

import (
	"encoding/json"
	"fmt"
	"io"
	"time"

	"holdfast.internal/jepsen/checker"
)

// Verdict is the result of a run in one word.
type Verdict string

// The verdicts.
const (
	Valid     Verdict = "valid"     // no property was violated, and all coverage minimums were met
	Violation Verdict = "violation" // a property was violated
	Unknown   Verdict = "unknown"   // no property was violated, but the run is inconclusive
	Error     Verdict = "error"     // the harness itself failed
)

// Report describes the configuration and results of a run.
type Report struct {
	Verdict Verdict  `json:"verdict"`
	Reasons []string `json:"reasons,omitempty"` // why the verdict is Unknown or Error

	Version   string        `json:"version"` // version of the server under test
	Profile   string        `json:"profile"`
	Mode      string        `json:"mode"`
	Seed      uint64        `json:"seed"`
	Workloads []string      `json:"workloads"`
	Started   time.Time     `json:"started"`
	Duration  time.Duration `json:"duration_ns"`

	EncryptedNodes int `json:"encrypted_nodes,omitempty"` // how many nodes the harness started with --encrypt

	Operations    int               `json:"operations"`
	Unknown       int               `json:"unknown_outcomes"`
	LeaderChanges int               `json:"leader_changes"`
	Faults        map[string]int    `json:"faults"`            // number of injections of each fault
	Skipped       map[string]string `json:"skipped,omitempty"` // faults that could not be injected, with the reason

	Violations []checker.Violation `json:"violations"`
	Coverage   []Counter           `json:"coverage"`
	Replay     string              `json:"replay,omitempty"` // the command that runs the same plan again
}

// Counter counts the occurrences of a situation that a run must cover.
type Counter struct {
	Name    string `json:"name"`
	Count   int    `json:"count"`
	Minimum int    `json:"minimum"`
}

// WriteJSON writes the whole report, with every violation.
func (r *Report) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(r); err != nil {
		return fmt.Errorf("write report as JSON: %w", err)
	}
	return nil
}
