package awsapi

import (
	"cmp"
	"context"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/keyring"
	"holdfast.internal/cluster/line"
	"holdfast.internal/iam"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// Broker executes commands. *cluster.Node implements it.
type Broker interface {
	State
	// Do executes a command. It copies bodies, of which there is one per message sent. The error is one of package
	// cluster's sentinel errors, or an internal error.
	Do(ctx context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error)
	// Poll receives messages, with long polling if requested.
	Poll(ctx context.Context, p line.Poll) (cluster.Delivery, error)
	// AwaitFormed waits until the cluster is bootstrapped, which Settings and ParseHandle need. It fails like Do.
	AwaitFormed(ctx context.Context) error
	// NoteKeyUse is called for each request with a valid signature of an IAM user.
	NoteKeyUse(key *iam.Key, service string)
}

// State is the part of Broker that a service may use directly. A service sends its commands through the function Do.
type State interface {
	// Sync waits until the node has applied all that was acknowledged before the call.
	Sync(ctx context.Context) error
	// Resource returns the data needed to authorize access to a queue or topic, from this node's local state.
	Resource(key raftfsm.ResourceKey) *raftfsm.Resource
	// Origins returns the queues to which a move task without a destination may move messages from source.
	Origins(source sqs.QueueKey) []sqs.QueueKey
	ParseHandle(text string) (sqs.Receipt, bool)
	Settings() raftfsm.Settings
	// Identities returns the users and their keys from this node's local state, which may be stale.
	Identities() *iam.State
	// CurrentIdentities is like Identities, but first waits for all changes committed before the call.
	CurrentIdentities(ctx context.Context) (*iam.State, error)
	// Keyring returns the master keys that decrypt secret access keys.
	Keyring() *keyring.Ring
	Now() sqs.Time
}

// Do executes a command or read on the broker. R is the result type; use any to ignore the result. The error may be the
// state machine's rejection of the command. An error may also restart the request (see carryOut), so an action must
// make only one change, in its last call.
func Do[R any](r *Request, c raftfsm.Command, bodies ...[]byte) (result R, err error) {
	if err := r.checkAuthorized(c); err != nil {
		return result, err
	}
	done, err := r.send(c, bodies...)
	r.index = cmp.Or(done.Index, r.index)
	if err != nil || done.Result == nil {
		return result, err
	}
	return done.Result.(R), nil
}
