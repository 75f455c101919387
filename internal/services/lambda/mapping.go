// Package lambda is the deterministic, replicated state of Lambda functions and event source mappings.
//
// Every change gives a mapping a new revision and a transitional status, such as Disabling. The leader's poller adopts
// the revision and proposes CompleteTransition, which makes the status final. Package lambdaapi validates a
// configuration, including its queue and function, before proposing it.
package lambda

import (
	"time"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/policy"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sqs"
)

const (
	// MaxMappings is the maximum number of mappings per account. It is enforced as a share.Limit.
	MaxMappings = 1000
	// MaxTags is the number of tags that a mapping can have.
	MaxTags = 50
	// WriterVersion is the state version from which a mapping records its Writer.
	WriterVersion = 6

	// transitionTimeout ends a transition that no poller completes. It exceeds the longest function
	// timeout, 15 minutes, so no invocation of an earlier revision is still running by then.
	transitionTimeout = 16 * time.Minute
)

// QueueActions are the IAM actions that a mapping performs on its source queue.
var QueueActions = []string{"sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:GetQueueAttributes"}

// Key identifies a mapping.
type Key struct{ Account, UUID string }

// ARN returns the ARN of the mapping.
func (k Key) ARN(scope arns.Scope) string {
	return scope.Mapping(arns.Key{Account: k.Account, Name: k.UUID})
}

// ResourceID returns the ID that identifies the mapping for authorization.
func (k Key) ResourceID() fsm.ResourceID {
	return fsm.ResourceID{Type: resourceType, Account: k.Account, Name: k.UUID}
}

// FunctionARN returns the ARN of a function, given as NAME or NAME:QUALIFIER.
func FunctionARN(scope arns.Scope, account, function string) string {
	return scope.Function(arns.Key{Account: account, Name: function})
}

// Config is the part of a mapping that an update can change.
type Config struct {
	Function                string // NAME or NAME:QUALIFIER
	Enabled                 bool
	BatchSize               int
	BatchingWindow          time.Duration
	ReportBatchItemFailures bool
	MaximumConcurrency      int      // 0 means no limit
	Filters                 []string // event patterns; a message must match at least one

	// The remaining fields are stored and returned by the API, but have no effect.
	KMSKeyARN                      string
	Metrics                        []string
	MinimumPollers, MaximumPollers int
	PollerGroupName                string
	SystemLogLevel                 string
}

// Status is what AWS calls the State of a mapping.
type Status string

// Enabled and Disabled are the final statuses of a mapping. The others are transitional.
const (
	Creating  Status = "Creating"
	Enabling  Status = "Enabling"
	Enabled   Status = "Enabled"
	Updating  Status = "Updating"
	Disabling Status = "Disabling"
	Disabled  Status = "Disabled"
	Deleting  Status = "Deleting"
)

// Reason is why a mapping last changed, which AWS calls its StateTransitionReason.
type Reason string

// The reasons for a change.
const (
	UserInitiated      Reason = "USER_INITIATED"
	PausedAfterRestore Reason = "PAUSED_AFTER_RESTORE"
	AccessEnforced     Reason = "ACCESS_ENFORCED"
)

// Mapping is an event source mapping. Its slices are shared with the state, and must not be changed.
type Mapping struct {
	Key
	// QueueName is the source queue, always in the mapping's own account.
	QueueName string
	Config
	Tags []policy.Tag // sorted by key
	// Writer is the caller who last created or updated the mapping, without that caller's policies. The queue's policy
	// is evaluated for this identity, unless the function has a role.
	// Writer is zero for a mapping last written before WriterVersion.
	Writer policy.Identity

	Revision     uint64 // incremented by every change except tagging and CompleteTransition
	Status       Status
	Reason       Reason
	Paused       bool // set by a restore; cleared by ResumeMappings or by disabling the mapping
	LastModified clustertime.Time
}

// Queue returns the source queue, which may no longer exist.
func (m Mapping) Queue() sqs.QueueKey { return sqs.QueueKey{Account: m.Account, Name: m.QueueName} }

// FunctionARN returns the ARN of the mapping's function.
func (m Mapping) FunctionARN(scope arns.Scope) string {
	return FunctionARN(scope, m.Account, m.Function)
}

// Invoker returns the mapping as the invoker of its function.
func (m Mapping) Invoker() target.Invoker {
	return target.Invoker{Account: m.Account, Predates: m.Writer.ARN == ""}
}

// Active reports whether the poller may receive messages and start invocations.
func (m Mapping) Active() bool { return m.Enabled && !m.Paused && m.Status != Deleting }

// InTransition reports whether the mapping is waiting for CompleteTransition.
func (m Mapping) InTransition() bool { return m.Status != Enabled && m.Status != Disabled }

// busy reports whether the mapping is in a transition during which updates and deletion are rejected.
func (m Mapping) busy() bool {
	return m.Status == Creating || m.Status == Updating || m.Status == Deleting
}

// begin starts the transition to a new revision.
func (m *Mapping) begin(status Status, reason Reason, now clustertime.Time) {
	m.Revision++
	m.Status, m.Reason, m.LastModified = status, reason, now
	if m.Paused = m.Paused && m.Enabled; m.Paused {
		m.Reason = PausedAfterRestore
	}
}

func (m Mapping) transitionDeadline() clustertime.Time { return m.LastModified.Add(transitionTimeout) }
