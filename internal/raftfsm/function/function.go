// Package function defines the functions that CreateFunction stores. The Lambda service owns their state, and the
// layers below it read them to deliver events. It is pure.
package function

import (
	"cmp"
	"slices"
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/pure/share"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/policy"
	"holdfast.internal/pure/clustertime"
)

const (
	// Service is the name of the service that implements Owner.
	Service = "lambda"
	// Version is the state version that introduced functions.
	Version = binding.Version
	// ResourceType is the type of a function's fsm.ResourceID.
	ResourceType fsm.ResourceType = 8
)

// Key identifies a function. The name has no qualifier.
type Key struct{ Account, Name string }

// ARN returns the unqualified ARN of the function.
func (k Key) ARN(scope arns.Scope) string { return scope.Function(arns.Key(k)) }

// ResourceID returns the ID that identifies the function for authorization.
func (k Key) ResourceID() fsm.ResourceID {
	return fsm.ResourceID{Type: ResourceType, Account: k.Account, Name: k.Name}
}

// Function is a function that CreateFunction has defined. Its URL is in the lambda setting. A stored Function is
// immutable, so it may be kept after a view ends.
type Function struct {
	Key
	RoleARN             string
	Timeout             time.Duration
	ReservedConcurrency *int         // nil if there is none; zero holds deliveries
	DeadLetterARN       string       // a standard queue or topic; empty if there is none
	EventInvoke         *EventInvoke // nil if there is none
	Policy              string
	Tags                []policy.Tag // sorted by key
	// Attributes is a JSON object with everything that the API stores and returns, but that has no effect.
	Attributes string

	Revision uint64 // unique among all revisions of all functions
}

// EventInvoke configures the retries of events that a function's handler fails.
type EventInvoke struct {
	MaxRetries, MaxAgeSeconds *int   // nil if not given
	OnFailure                 string // ARN of a standard queue or topic; empty if there is none
	LastModified              clustertime.Time
}

// All returns the functions of all accounts, sorted by account and then by name, ignoring case. The slice is
// immutable too: every change replaces it.
func All(v fsm.View) List {
	if owner, ok := v.State(Service).(Owner); ok {
		return owner.Functions()
	}
	return nil
}

// Owner is the state that holds the functions.
type Owner interface{ Functions() List }

// List is the result of All.
type List []*Function

// Search returns the position of a key. It ignores the case of names, because a URL pattern can put them in a host name.
func (l List) Search(key Key) (int, bool) {
	return slices.BinarySearchFunc(l, key, func(f *Function, key Key) int { return f.compare(key) })
}

func (k Key) compare(other Key) int {
	return cmp.Or(cmp.Compare(k.Account, other.Account), iam.CompareNames(k.Name, other.Name))
}

// Find returns the function with exactly the given key, or nil if there is none.
func (l List) Find(key Key) *Function {
	if i, found := l.Search(key); found && l[i].Key == key {
		return l[i]
	}
	return nil
}

// Usage returns how many of the functions each account has.
func (l List) Usage() share.Usage {
	return share.Count(l, func(f *Function) string { return f.Account })
}

// Memory estimates the bytes that a function takes. Its policy counts twice, because it is also kept parsed.
func (f *Function) Memory() int {
	const overhead = 1000
	return overhead + len(f.RoleARN) + 2*len(f.Policy) + len(f.Attributes) + fsm.TagsMemory(f.Tags)
}

// Same reports, in constant time, whether two results of All are the same list.
func (l List) Same(other List) bool {
	return len(l) == len(other) && (len(l) == 0 || &l[0] == &other[0])
}
