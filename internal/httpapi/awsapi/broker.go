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

// Broker carries out commands. *cluster.Node is one.
type Broker interface {
	State
	// Do carries out a command; bodies, one for each message that it sends, are
	// copied. The error is one of cluster's sentinels, or a fault.
	Do(ctx context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error)
	// Poll is a receive, which may wait.
	Poll(ctx context.Context, p line.Poll) (cluster.Delivery, error)
	// AwaitFormed waits until Settings and ParseHandle know the cluster. The error
	// is that of Do.
	AwaitFormed(ctx context.Context) error
	// NoteKeyUse is told of each good signature of a user.
	NoteKeyUse(key *iam.Key, service string)
}

// State is the part of Broker that a service may use directly. Its commands go through Do.
type State interface {
	// Sync waits until the node has applied all that was acknowledged before the call.
	Sync(ctx context.Context) error
	// Resource is what decisions need of a queue or topic, as far as this node knows it.
	Resource(key raftfsm.ResourceKey) *raftfsm.Resource
	// Origins are the queues to which a move task without a destination may take messages.
	Origins(source sqs.QueueKey) []sqs.QueueKey
	ParseHandle(text string) (sqs.Receipt, bool)
	Settings() raftfsm.Settings
	// Identities are the users and their keys, as far as this node knows them.
	Identities() *iam.State
	// CurrentIdentities waits until the node knows all that was decided before the call.
	CurrentIdentities(ctx context.Context) (*iam.State, error)
	// Keyring opens the secrets of keys.
	Keyring() *keyring.Ring
	Now() sqs.Time
}

// Do has the broker carry out a command or answer a question. R is
// the type of the result; any where the caller has no use for it. The error may be a refusal.
// It may also start the request over (carryOut), so an action makes one change, as its last call.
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
