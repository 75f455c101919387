package identityfile_test

import (
	"bytes"
	"context"
	"encoding/json"
	"testing"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/httpapi/identityfile"
	"holdfast.internal/iam"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// memoryNode applies updates to its identities directly.
type memoryNode struct{ state *iam.State }

func (n *memoryNode) CurrentIdentities(context.Context) (*iam.State, error) { return n.state, nil }
func (*memoryNode) Keyring() *keyring.Ring                                  { return nil }
func (*memoryNode) Settings() raftfsm.Settings                              { return raftfsm.DefaultSettings() }
func (*memoryNode) Queues() []sqs.QueueCensus                               { return nil }
func (*memoryNode) Topics() []sns.TopicCensus                               { return nil }

func (n *memoryNode) Do(_ context.Context, c raftfsm.Command, _ ...[]byte) (raftfsm.Outcome, error) {
	next, _, err := n.state.Apply(iam.Moment{DefaultAccount: n.Settings().Account}, c.(iam.Update))
	if err != nil {
		return raftfsm.Outcome{Err: err}, nil
	}
	n.state = next
	return raftfsm.Outcome{}, nil
}

func (n *memoryNode) apply(ctx context.Context, text []byte) ([]string, error) {
	file, err := identityfile.Parse(text)
	if err != nil {
		return nil, err
	}
	report, err := identityfile.Apply(ctx, n, file, identityfile.Options{Prune: true})
	return report.Changes, err
}

// After a file is applied, applying it again or applying an export of the result must change nothing.
func FuzzApply(f *testing.F) {
	const document = `{"Statement":{"Effect":"Allow","Action":"sqs:*","Resource":"*"}}`
	f.Add([]byte(`{"accounts":[{"id":"000000000000"}]}`))
	f.Add([]byte(`{"accounts":[{"id":"111111111111","name":"a","quotas":{"max_rate":1,"max_messages":2,"max_queue_messages":3},
"policies":{"p":` + document + `},"users":[{"name":"b"},{"name":"u","path":"/x/","tags":{"k":"v"},"attach":["p"],
"inline":{"i":` + document + `},"keys":[{"id":"key","secret":"0123456789abcdef0123","active":false}]}]}]}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		node := &memoryNode{iam.New()}
		var err error
		if n := testenv.AllocatedBytes(func() { _, err = node.apply(t.Context(), text) }); n > 4<<20+4096*uint64(len(text)) {
			t.Errorf("%d bytes allocated for %d", n, len(text))
		}
		if err != nil {
			return
		}
		var exported bytes.Buffer
		encoder := json.NewEncoder(&exported)
		encoder.SetEscapeHTML(false) // matches the admin port's encoding
		if err := encoder.Encode(identityfile.Export(node.state)); err != nil {
			t.Fatal(err)
		}
		for _, again := range [][]byte{text, exported.Bytes()} {
			if changes, err := node.apply(t.Context(), again); err != nil || len(changes) > 0 {
				t.Errorf("%s: got changes %q, %v", again, changes, err)
			}
		}
	})
}
