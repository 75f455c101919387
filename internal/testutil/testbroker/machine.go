package testbroker

import (
	"cmp"
	"context"
	"errors"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/keyring"
	"holdfast.internal/cluster/line"
	"holdfast.internal/iam"
	"holdfast.internal/internal/testutil/testmachine"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// machine is an httpapi.Broker that applies each command to the state machine at once.
type machine struct{ *testmachine.Machine }

func (m *machine) Do(_ context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error) {
	if plain, _ := raftfsm.Unguard(c); m.Services().IsRead(plain) {
		if outcome, err := m.Read(m.Now(), c); !errors.Is(err, raftfsm.ErrNeedsLog) {
			return outcome, err
		}
	}
	return m.Execute(c, bodies...)
}

func (m *machine) Poll(ctx context.Context, p line.Poll) (cluster.Delivery, error) {
	outcome, err := m.LongPolls.Receive(ctx, &p)
	if err := cmp.Or(err, outcome.Err); err != nil {
		return cluster.Delivery{}, err
	}
	delivery, settings := cluster.Delivery{Index: outcome.Index}, m.Settings()
	result, _ := outcome.Result.(sqs.ReceiveMessageResult)
	for i, received := range result.Messages {
		content, err := outcome.Bodies[i]()
		if err != nil {
			return cluster.Delivery{}, err
		}
		delivery.Messages = append(delivery.Messages, cluster.Message{Received: received, Handle: settings.MintHandle(received.Receipt), Content: content})
	}
	return delivery, nil
}

func (m *machine) ParseHandle(text string) (sqs.Receipt, bool) {
	settings := m.Settings()
	return settings.ParseHandle(text)
}

func (m *machine) Origins(source sqs.QueueKey) (origins []sqs.QueueKey) {
	m.View(func(v raftfsm.View) { origins = v.Queues().Origins(source) })
	return origins
}

func (m *machine) CurrentIdentities(context.Context) (*iam.State, error) { return m.Identities(), nil }

func (*machine) Now() sqs.Time                     { return testmachine.Now() }
func (*machine) Sync(context.Context) error        { return nil }
func (*machine) AwaitFormed(context.Context) error { return nil }
func (*machine) Ready() (bool, []string)           { return true, nil }
func (*machine) Keyring() *keyring.Ring            { return nil }
func (*machine) NoteKeyUse(*iam.Key, string)       {}
