package httpapi

import (
	"context"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/keyring"
	"holdfast.internal/iam"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// Broker carries out commands. *cluster.Node is one.
type Broker interface {
	// Do carries out a command; bodies are kept, one for each message that it
	// sends. The error is one of cluster's sentinels, or a fault.
	Do(ctx context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error)
	// Receive waits for messages as long as wait says (negative: as long as the
	// queue says) and alive reports true.
	Receive(ctx context.Context, c sqs.ReceiveMessage, wait time.Duration, alive func() bool) (cluster.Delivery, error)
	// AwaitFormed waits until Settings and ParseHandle know the cluster. The error
	// is that of Do.
	AwaitFormed(ctx context.Context) error
	ParseHandle(text string) (sqs.Receipt, bool)
	Settings() raftfsm.Settings
	// Identities are the users and their keys, as far as this node knows them.
	Identities() *iam.State
	// CurrentIdentities waits until the node knows all that was decided before the call.
	CurrentIdentities(ctx context.Context) (*iam.State, error)
	// Keyring opens the secrets of keys.
	Keyring() *keyring.Ring
	// NoteKeyUse is told of each good signature of a user.
	NoteKeyUse(key *iam.Key, service string)
	Now() sqs.Time
	// Ready reports whether the node can serve, and if not, why.
	Ready() (bool, []string)
}

// do has the broker carry out a command or answer a question, of either service. R is
// the type of the result; any where the caller has no use for it. The error may be a refusal.
func do[R any](r *request, c raftfsm.Command, bodies ...[]byte) (result R, err error) {
	done, err := r.server.broker.Do(r.server.context, c, bodies...)
	if err != nil {
		return result, err
	}
	r.index = done.Index
	if done.Err != nil {
		return result, done.Err
	}
	return done.Result.(R), nil
}
