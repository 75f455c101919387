package raftfsm

import (
	"testing"

	"holdfast.internal/internal/pure/arns"
)

func TestClusterKeepsThePartitionWithWhichItFormed(t *testing.T) {
	for version, want := range map[uint32]arns.Partition{4: "aws", 5: "aws-cn"} {
		m := &testMachine{t: t, bodies: newMemoryBodies(), now: testStart}
		m.Machine = New(m.bodies, nil).WithoutRecovery()
		seed := formedSettings()
		seed.Region, seed.Partition, seed.Version = "cn-north-1", "aws-cn", version
		m.must(Form{ClusterID: "c-1", Settings: seed})
		m.must(SetVersion{Version: StateVersion})
		m.must(SetSetting{Name: "region", Value: "cn-northwest-1"})
		if m.do(SetSetting{Name: "partition", Value: "aws-us-gov"}).Err == nil {
			t.Error("the partition was changed")
		}
		m.must(ForceNew{ClusterID: "c-2"})
		restored := newTestMachine(t)
		if err := restore(restored.Machine, snapshotOf(t, m.Machine)); err != nil {
			t.Fatal(err)
		}
		if got := restored.Settings().Partition; got != want {
			t.Errorf("formed at version %d: got partition %s, want %s", version, got, want)
		}
	}
}
