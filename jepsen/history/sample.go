package history

import "time"

// Sample is one look at one node: what its status said between Call and Return,
// on the clock of the history, or why it said nothing.
type Sample struct {
	Node   string        `json:"node"`
	Call   time.Duration `json:"call"`
	Return time.Duration `json:"return"`
	Error  string        `json:"err,omitempty"` // why there is no status

	// Of a process that has ended by itself.
	Exit      int    `json:"exit,omitempty"`       // its exit code
	LastWords string `json:"last_words,omitempty"` // the last line of its log

	Ready       bool     `json:"ready,omitempty"`
	Role        string   `json:"role,omitempty"` // Leader, follower, candidate, nonvoter or removed
	Term        uint64   `json:"term,omitempty"`
	Applied     uint64   `json:"applied,omitempty"`  // index of its state
	Snapshot    uint64   `json:"snapshot,omitempty"` // index of its newest snapshot
	ClusterTime int64    `json:"time,omitempty"`     // ms since the Unix epoch
	Digests     []Digest `json:"digests,omitempty"`  // those of the node's previous sample may be left out
	State       Digest   `json:"state,omitzero"`     // of its whole state, soon after Return; in some samples only
}

// Leader is the Role of a node that believes it leads.
const Leader = "leader"

// Digest is the checksum of a node's state at an index of the log.
type Digest struct {
	Index uint64 `json:"index"`
	Sum   string `json:"sum"`
}
