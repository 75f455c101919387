package testmachine

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/fields"
	"holdfast.internal/raftfsm"
)

// Replica is a state machine whose test writes the log, one command for each entry, and sets the time.
type Replica struct {
	*raftfsm.Machine
	T   testing.TB
	Now clustertime.Time // timestamp of the next entry
	Log [][]byte         // entries applied so far

	service *fsm.Service
}

// NewReplica returns an empty replica with the built-in services and the service under test.
func NewReplica(t testing.TB, service *fsm.Service, bodies raftfsm.Bodies) *Replica {
	t.Helper()
	registry, err := raftfsm.NewRegistry(raftfsm.SQS, raftfsm.SNS, raftfsm.IAM, service)
	testenv.Must(t, err)
	return &Replica{Machine: registry.NewMachine(bodies, nil), T: t, Now: 1_700_000_000_000, service: service}
}

// Bootstrap applies the first entry of a cluster. That entry has all settings, so a recorded log must
// begin at a released state version, whose encoding is final.
func (r *Replica) Bootstrap(version uint32) {
	r.T.Helper()
	settings := raftfsm.DefaultSettings()
	settings.Version, settings.HandleKeys = version, []raftfsm.HandleKey{{ID: 1, Key: [32]byte{1}}}
	r.Must(raftfsm.Form{ClusterID: "c", Settings: settings})
}

// ApplyEntry applies an entry and returns the outcome of its command. A read is served as the leader would serve it.
func (r *Replica) ApplyEntry(entry []byte) raftfsm.Outcome {
	r.Log = append(r.Log, entry)
	outcome := r.Apply(&raft.Log{Index: r.AppliedIndex() + 1, Type: raft.LogCommand, Data: entry}).(*raftfsm.Applied).Outcomes[0]
	_, operations, _ := raftfsm.DecodeEntry(entry)
	if c, _, _ := r.Services().DecodeCommand(operations[0].Command); r.Services().IsRead(c) {
		outcome, _ = r.Read(0, c)
	}
	return outcome
}

// Do applies a command.
func (r *Replica) Do(c raftfsm.Command, bodies ...[]byte) raftfsm.Outcome {
	r.T.Helper()
	encoded, err := r.Services().AppendCommand(nil, c, bodies)
	testenv.Must(r.T, err)
	return r.ApplyEntry(raftfsm.AppendOperation(raftfsm.AppendEntryHeader(nil, r.Version(), r.Now), raftfsm.Origin{}, encoded))
}

// Expect applies a command, whose error must contain want, or be nil if want is empty.
func (r *Replica) Expect(c raftfsm.Command, want string, bodies ...[]byte) raftfsm.Outcome {
	r.T.Helper()
	o := r.Do(c, bodies...)
	if (o.Err == nil) != (want == "") || o.Err != nil && !strings.Contains(o.Err.Error(), want) {
		r.T.Fatalf("%T%+v: got error %v, want %q", c, c, o.Err, want)
	}
	return o
}

// Must applies a command that must succeed.
func (r *Replica) Must(c raftfsm.Command, bodies ...[]byte) raftfsm.Outcome {
	r.T.Helper()
	return r.Expect(c, "", bodies...)
}

// Section returns the snapshot section of the service under test, in state version 5.
func (r *Replica) Section() []byte { return r.SectionAt(5) }

// SectionAt is like Section for any state version.
func (r *Replica) SectionAt(version uint32) (data []byte) {
	r.View(func(v raftfsm.View) {
		v.State(r.service.Name).Snapshot().Encode(version, func(part []byte) { data = append(data, part...) })
	})
	return data
}

// Replay applies an entry, and returns the result or error of the service under test as state version 5 encodes it.
func (r *Replica) Replay(entry []byte) []byte { return r.ReplayAt(5, entry) }

// ReplayAt is like Replay for any state version.
func (r *Replica) ReplayAt(version uint32, entry []byte) []byte {
	outcome, f := r.ApplyEntry(entry), fields.Walk{Version: version}
	f.Bool(outcome.Err != nil)
	for _, kind := range slices.Concat(r.service.Results, r.service.Errors) {
		for _, v := range []any{outcome.Result, outcome.Err} {
			if reflect.TypeOf(v) == reflect.TypeOf(kind.Zero) {
				f.Byte(kind.Number)
				kind.Write(&f, v)
			}
		}
	}
	return f.Data
}
