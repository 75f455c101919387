package metricrecorder_test

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

func TestSnapshotErasesTheMetricsOfAnAccountThatWasDeletedMeanwhile(t *testing.T) {
	const tenant, now = "222222222222", 1_700_000_000_000
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	leader, settings := raftfsm.New(wal.NewBodies(), nil), raftfsm.DefaultSettings()
	settings.Version, settings.HandleKeys = raftfsm.StateVersion, []raftfsm.HandleKey{{ID: 1, Key: [32]byte{1}}}
	for _, c := range []raftfsm.Command{
		raftfsm.Form{ClusterID: "c", Settings: settings},
		iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: tenant}, iam.DeleteAccount{ID: tenant}, iam.CreateAccount{ID: tenant}}},
	} {
		encoded, err := leader.Services().AppendCommand(nil, c, nil)
		check(err)
		entry := raftfsm.AppendOperation(raftfsm.AppendEntryHeader(nil, leader.Version(), now), raftfsm.Origin{}, encoded)
		check(leader.Apply(&raft.Log{Index: leader.AppliedIndex() + 1, Type: raft.LogCommand, Data: entry}).(*raftfsm.Applied).Outcomes[0].Err)
	}
	snapshots := raft.NewInmemSnapshotStore()
	sink, err := snapshots.Create(raft.SnapshotVersionMax, leader.AppliedIndex(), 1, raft.Configuration{}, 0, nil)
	check(err)
	snapshot, err := leader.Snapshot()
	check(err)
	defer snapshot.Release()
	check(snapshot.Persist(sink))

	store, minute := metricstore.New(), metricstore.MinuteOf(now, time.Minute)
	for i, want := range []int{0, 1} { // the second restore must keep the re-created account's metric
		datum := metricstore.Datum{Metric: metricstore.Metric{Account: tenant, Namespace: "n", Name: "m"}, Minute: minute, Stats: metricstore.Stats{Count: 1}}
		store.Put(uint64(1+10*i), minute, []metricstore.Datum{datum})
		follower := raftfsm.New(wal.NewBodies(), nil)
		follower.Observe(metricrecorder.Observer{Store: store})
		_, source, err := snapshots.Open(sink.ID())
		check(err)
		check(follower.Restore(source))
		if got, _ := store.List(metricstore.Filter{Account: tenant}, "", 10); len(got) != want {
			t.Errorf("snapshot %d: got %v, want %d metrics", i, got, want)
		}
	}
}
