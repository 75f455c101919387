package history

import "time"

// Sample is the result of polling one node: its status at some point between Call and Return (on the history's clock),
// or the reason why no status was available.
type Sample struct {
	Node   string        `json:"node"`
	Call   time.Duration `json:"call"`
	Return time.Duration `json:"return"`
	Error  string        `json:"err,omitempty"` // why there is no status

	// Set only if the node's process exited on its own.
	Exit      int    `json:"exit,omitempty"`       // exit code
	LastWords string `json:"last_words,omitempty"` // last line that the process logged

	Ready       bool     `json:"ready,omitempty"`
	Role        string   `json:"role,omitempty"` // Leader, follower, candidate, nonvoter or removed
	Term        uint64   `json:"term,omitempty"`
	Applied     uint64   `json:"applied,omitempty"`  // applied index
	Snapshot    uint64   `json:"snapshot,omitempty"` // index of the newest snapshot
	ClusterTime int64    `json:"time,omitempty"`     // ms since the Unix epoch
	Digests     []Digest `json:"digests,omitempty"`  // may omit digests already in the node's previous sample
	State       Digest   `json:"state,omitzero"`     // digest of the full state, taken soon after Return; only in some samples
}

// Leader is the Role of a node that believes it leads.
const Leader = "leader"

// Digest is the checksum of a node's state at an index of the log.
type Digest struct {
	Index uint64 `json:"index"`
	Sum   string `json:"sum"`
}
