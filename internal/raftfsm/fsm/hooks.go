package fsm

import (
	"iter"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/pure/usage"
)

// A State may implement the interfaces in this file to take part in operations on the whole cluster.

// AccountCleaner is a State that keeps data about an account after the account's resources are gone.
type AccountCleaner interface {
	// CleanAccount removes the account's data, in the entry that deletes the account. The ID may be reused later.
	CleanAccount(account string)
}

// Pauser is a State whose resources act on the outside world, which a restored copy of a cluster
// must not do until an operator resumes them.
type Pauser interface {
	// Pause pauses all resources. It is called while no node runs.
	Pause()
	// Paused returns the paused resources, and a command that resumes them. It must change nothing.
	Paused() (ids []ResourceID, resume any)
}

// Enforcer is a State whose resources keep acting on the authorization with which they were created.
type Enforcer interface {
	State
	// Unauthorized returns the resources that must stop if access is enforced. hasURL reports whether another
	// account than ownAccount has a function NAME or NAME:QUALIFIER of its own. It must change nothing.
	Unauthorized(ownAccount string, hasURL func(account, function string) bool) []ResourceID
	// Disable stops a resource returned by Unauthorized, in the log entry that turns on enforcement.
	Disable(e Entry, id ResourceID)
}

// Updater is a State with commands that replace a definition. Such a command is not throttled for exceeding the
// account's share of memory or disk, unless the command increases that usage.
type Updater interface {
	// Growth returns what a command of any service would add to the ledger, which may be negative. It
	// reports false unless the command updates one of the State's definitions. It must change nothing.
	Growth(command any) (growth usage.Amount, isUpdate bool)
}

// TopicOwner is a State that owns internal topics of package sns, whose names end in its service's
// name. See target.Owner. Its methods are called while an sns command or tick is applied, which can
// be within the State's own call of Entry.Apply, and they must not call Entry.Apply.
type TopicOwner interface {
	// OwnsTopic reports whether a bus or group exists. It must change nothing.
	OwnsTopic(account, name string) bool
	// MatchTarget decides whether an event goes to a target. It must change nothing.
	MatchTarget(e Entry, r target.Ref, event *target.Event) target.Match
	// DeliveryFinished reports how a delivery ended.
	DeliveryFinished(e Entry, r target.Ref, result target.Result)
	// TargetDrained reports that a transient target has no pending deliveries left, and returns
	// whether to remove it.
	TargetDrained(e Entry, r target.Ref) (remove bool)
}

// Implementing yields those of the states that implement the interface T.
func Implementing[T any](states iter.Seq[State]) iter.Seq[T] {
	return func(yield func(T) bool) {
		for s := range states {
			if t, ok := s.(T); ok && !yield(t) {
				return
			}
		}
	}
}
