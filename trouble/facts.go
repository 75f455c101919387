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

// Facts are what is examined. Any of the lists may be empty. A Report refers to them, so
// they must not change afterwards.
type Facts struct {
	Now     sqs.Time
	Nodes   []Node
	Queues  []*sqs.Checkup
	Topics  []*sns.Checkup
	Targets []targetfacts.Group
	Drops   []loss.Record // of the last loss.Window
	// Storage has the accounts with a storage quota.
	Storage map[string]Storage
	// Identities may be nil.
	Identities *iam.State
	Problems   []Problem

	ClusterID, PublicURL string
	Members              int
	Encryption           Encryption
	MasterKeys           []MemberKeys

	Region       string
	Partition    arns.Partition
	StateVersion uint32
	// AccessEnforced says that requests need a real key, PoliciesEnforced that a queue
	// without a policy takes nothing from topics.
	AccessEnforced, PoliciesEnforced bool
}

// Node is what a node says of itself and of the other members.
type Node struct {
	Name                  string
	Alone                 bool // it is the only member
	Ready                 bool
	Reasons               []string // why it is not ready
	SendsHeld             []string // what it lacks
	DiskFree, DiskReserve int64
	DamagedFiles          int    // in its data directory, that are not repaired yet
	Damage                string // what is wrong with one of them
	Down                  []DownMember
	Lagging               []LaggingMember
	UnusableKeyFiles      []MemberKeys  // its own included
	Certificates          []Certificate // those that have expired, or will soon
	Backups               *Backups      // nil without a schedule
	ResourceErrors        []string      // what could not be applied of its resources file
	PlainAdminPort        bool          // operators reach its admin port over a network without TLS
	LastUnsentSMS         sqs.Time      // of the last publish to a phone number through this node; 0: none
}

// Backups is the state of a node's backup schedule.
type Backups struct {
	Every  time.Duration
	Waited time.Duration // since the last good backup began, or the node started if that is later
	Error  string        // of the last attempt
}

// DownMember is a member that does not answer a node.
type DownMember struct {
	Name, Reason string
	Silence      time.Duration // 0: it has never answered
}

// LaggingMember is a member that is up, and has applied less than a node.
type LaggingMember struct {
	Name    string
	Entries uint64
	For     time.Duration // how long it has lacked an entry that the node has applied
}

// Certificate is one that needs renewal.
type Certificate struct {
	Name     string // peer, peer-ca or api
	NotAfter time.Time
	Expired  bool
}

func (f *Facts) scope() arns.Scope { return arns.Scope{Partition: f.Partition, Region: f.Region} }
