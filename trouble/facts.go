package trouble

import (
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/internal/trouble/targetfacts"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Facts is the input to Examine. Any list may be empty. The Report refers to the facts, so they must not be modified.
type Facts struct {
	Now     sqs.Time
	Nodes   []Node
	Queues  []*sqs.Checkup
	Topics  []*sns.Checkup
	Targets []targetfacts.Group
	Drops   []loss.Record // messages dropped within the last loss.Window
	// Storage has an entry for each account with a storage quota, keyed by account ID.
	Storage map[string]Storage
	// Identities may be nil.
	Identities *iam.State
	Problems   []Problem

	ClusterID, PublicURL string
	Members              int
	Encryption           Encryption
	MasterKeys           []MemberKeys
	SecretsEncrypted     bool

	Region       string
	Partition    arns.Partition
	StateVersion uint32
	// AccessEnforced means that requests need a valid access key. PoliciesEnforced means that a queue without a policy
	// rejects deliveries from topics.
	AccessEnforced, PoliciesEnforced bool
}

// Node is a node's own report of its health and of the other members.
type Node struct {
	Name                  string
	Alone                 bool // the node is the cluster's only member
	Stranded              bool // the node is a non-voter that reaches no voter
	Ready                 bool
	Reasons               []string // why the node is not ready
	SendsHeld             []string // limits that the node has reached, which make it throttle sends
	DiskFree, DiskReserve int64
	DamagedFiles          int    // number of corrupt files in the data directory that are not repaired yet
	Damage                string // description of the corruption in one of those files
	Down                  []DownMember
	Lagging               []LaggingMember
	Standbys              []Standby
	Signing               []SigningMember
	UnusableKeyFiles      []MemberKeys  // members whose master key file is unusable, which may include this node
	Certificates          []Certificate // certificates that have expired or will expire soon
	Backups               *Backups      // nil if no backups are scheduled
	ResourceErrors        []string      // errors from applying the node's resources file
	PlainAdminPort        bool          // the admin port is reachable over the network without TLS
	LastUnsentSMS         sqs.Time      // time of the last publish to a phone number through this node; 0 if none

	// NearCapacity maps each nearly saturated stage to a percentage of the last ten minutes.
	NearCapacity map[string]int
}

// Backups is the state of a node's backup schedule.
type Backups struct {
	Every  time.Duration
	Waited time.Duration // time since the last successful backup began, or since the node started if that is later
	Error  string        // error of the last backup attempt; empty if it succeeded
}

// DownMember is a member that does not respond to the reporting node.
type DownMember struct {
	Name, Reason string
	Silence      time.Duration // time since the member last responded; 0 if it never has
	Standby      bool
}

// Standby is a member that replicates everything and never votes.
type Standby struct {
	Name string
	Lag  time.Duration // upper bound on the age of the oldest acknowledged write that it has not applied
}

// LaggingMember is a member that is up, but has applied fewer log entries than the reporting node.
type LaggingMember struct {
	Name    string
	Entries uint64
	For     time.Duration // how long the member has been missing an entry that the reporting node has applied
}

// SigningMember is a member, possibly the reporting node, that has recently signed SNS messages.
type SigningMember struct {
	Name    string
	Percent int // of the member's CPU capacity
}

// Certificate describes a TLS certificate that needs renewal.
type Certificate struct {
	Name     string // "peer", "peer-ca", "admin" or "api"
	NotAfter time.Time
	Expired  bool
}

func (f *Facts) scope() arns.Scope { return arns.Scope{Partition: f.Partition, Region: f.Region} }
