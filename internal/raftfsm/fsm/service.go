// Package fsm defines what a service supplies to the replicated state machine, package raftfsm. It is pure, so a
// service's own pure package can implement it.
//
// Package raftfsm checks preconditions, deduplicates retries, isolates panics, gates on the state version and frames
// snapshots. A service supplies only its own logic, which must behave identically on every replica.
package fsm

import (
	"errors"
	"iter"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/policy"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Service is the state machine part of a service.
type Service struct {
	Name string // also the tag of its snapshot section, so it never changes
	// Since is the state version that introduces the service. Before it, the service gets no
	// commands or ticks, and has no snapshot section. It never changes, so it must be a literal.
	Since uint32

	// Commands of all services share one range of numbers. Results and Errors share another.
	Commands, Results, Errors []Kind
	// ResourceTypes has the state version that introduced each type. Older releases cannot decode a precondition on it.
	ResourceTypes map[ResourceType]uint32
	PanicError    error // the outcome of a command or tick that panics; its type is in Errors

	Describe func(command any) CommandInfo
	New      func() State
	Restore  func(section []byte, version uint32) (State, error) // the inverse of Snapshot.Encode
}

// CommandInfo is what raftfsm needs to know about a command without applying it.
type CommandInfo struct {
	Resource ResourceID // the resource that the command names; Name is empty if none
	Bodies   int        // number of bodies that accompany the command
	Since    uint32     // state version that the command's contents need, if later than Kind.Version
	Read     bool       // the command changes nothing, and is served by State.Read instead of the log
	Grows    bool       // the command makes the state larger, so backpressure applies
	Creates  bool       // the command grows the state only if Resource does not exist; creating it counts for Defines
	// Accepted marks a Grows command that continues acknowledged work. Such work can free the space that it would wait
	// for, so it is throttled later than new work. Only a leader's worker may propose it.
	Accepted bool
	// Defines is the account whose usage.Definitions the command increases, and Defers the account whose
	// usage.Unfinished it may increase. An account with high usage of either is throttled before other accounts.
	Defines, Defers string
}

// State is the replicated state of a service. Read, NextTick, Resource and Usage may run
// concurrently with each other, and must change nothing. The other methods run alone.
type State interface {
	// Apply executes a command. The bodies alias the log entry. Here and in Read, a result or error
	// that no Kind can encode counts as a panic.
	Apply(e Entry, command any, bodies [][]byte) (result any, err error)
	// Read serves a read-only command. It may also serve a command whose resource does not exist, with the outcome that
	// Apply would give. For all other commands it returns ErrNeedsLog.
	Read(now clustertime.Time, command any) (result any, err error)
	// Tick does a bounded amount of the work that is due. It is also called when no work is due.
	Tick(e Entry)
	// NextTick returns when work is next due, or false if there is none.
	NextTick() (clustertime.Time, bool)
	// Recover is called after a panic in Apply or, with a nil command, in Tick. It takes the
	// resource that may be inconsistent out of service, and returns it, so that ticks can continue.
	Recover(e Entry, command any, bodies [][]byte) ResourceID
	// Resource looks up a resource of one of the service's types. raftfsm caches existing resources until
	// Entry.Invalidate is called.
	Resource(scope arns.Scope, id ResourceID) Resource
	// Usage returns the ledger of all that the state holds. It is called after every batch of
	// entries, so the state keeps it up to date instead of computing it.
	Usage() *usage.Ledger
	// Snapshot captures the state cheaply. The result is used while later entries are applied.
	Snapshot() Snapshot
	// SkipIdentifiers adds gap to every counter from which client-visible identifiers are made.
	SkipIdentifiers(gap uint64)
}

// ErrNeedsLog is the error of State.Read for a command that may change the state.
var ErrNeedsLog = errors.New("command needs the log")

// Snapshot is the state of a service at one moment.
type Snapshot interface {
	// Encode writes the section in parts (see fields.Encode), identically on every call.
	Encode(version uint32, write func(part []byte))
	// Bodies yields the live body numbers as ascending, disjoint ranges (first, count).
	Bodies() iter.Seq2[uint64, uint64]
}

// NoBodies is the result of Snapshot.Bodies for a service that stores none.
func NoBodies(func(first, count uint64) bool) {}

// Entry is the log entry that is being applied. It is valid only during the call that receives it.
type Entry interface {
	Index() uint64
	Now() clustertime.Time
	Version() uint32 // the active state version
	ARNs() arns.Scope

	// These return the states of other services, for reading only.
	Queues() *sqs.State
	Topics() *sns.State
	Identities() *iam.State
	State(service string) State

	// Apply executes another service's command as part of this entry, without authorization.
	// A panic in it is that service's, and is returned as its PanicError. The bodies must not change afterward.
	Apply(command any, bodies ...[]byte) (result any, err error)
	// Denies reports whether the policy of a queue or topic explicitly denies a sender. A service must call it before
	// sending with Apply. For the targets of internal topics, package sns makes the call.
	Denies(from target.Sender, to ResourceID) bool
	// DeniesRole reports whether a bound target's role may not send a body to its queue, topic or bus. Package sns makes
	// this check for each delivery, so a service needs it only to look ahead.
	DeniesRole(t *target.Target, body []byte) bool
	// DenialSteps returns a running total of the work done by Denies and DeniesRole, in the unit of sns.MaxSteps. Only the
	// difference between two calls within one entry is the same on all replicas.
	DenialSteps() int
	// Store keeps a body, which must not change afterward, and returns its number.
	Store(body []byte) uint64
	// Emit passes an event, which must not change afterward, to the node's raftfsm.Observer. The event is not part of
	// the state, and is dropped if the command fails.
	Emit(event any)
	// Invalidate must be called before a resource is deleted, or its policy or tags change.
	// Otherwise requests are authorized against the old resource, and fail their preconditions.
	Invalidate(id ResourceID)
}

// ResourceType numbers a type of resource in the log. A number is never reused.
type ResourceType byte

// The resource types that deliveries are authorized against.
const (
	Queue    ResourceType = 0
	Topic    ResourceType = 1
	EventBus ResourceType = 4
)

// ResourceID names a resource.
type ResourceID struct {
	Type          ResourceType
	Account, Name string
}

// Resource is what authorization needs to know about a resource. ARN is set even if it does not exist.
type Resource struct {
	Exists             bool
	ARN                string
	Policy             string
	LegacyPolicy       bool // Policy was last set before state version 5
	PolicyPredatesDeny bool // Policy was last set before state version 6
	Tags               []policy.Tag
}
