package raftfsm

import (
	"errors"
	"testing"

	"holdfast.internal/internal/pure/standby"
	"holdfast.internal/sqs"
)

func TestForceNew(t *testing.T) {
	m := newTestMachine(t)
	m.must(OpenSession{Session: 7})
	m.must(standby.Change{Name: "s1", Listed: true})
	before := m.Settings()
	if o := m.do(ForceNew{}); o.Err == nil {
		t.Error("an empty cluster id was taken")
	}
	m.must(ForceNew{ClusterID: "another"})
	after := m.Settings()
	if _, ok := after.ParseHandle(before.MintHandle(sqs.Receipt{Sequence: 1})); !ok || after.ClusterID != "another" {
		t.Errorf("got cluster %q, old handle taken: %v", after.ClusterID, ok)
	}
	if before.Standbys != "s1" || after.Standbys != "" {
		t.Errorf("got the standbys %q and then %q, want s1 and then none", before.Standbys, after.Standbys)
	}
	o := m.as(Origin{Session: 7, Number: 1}, Tick{})
	if err, ok := errors.AsType[*SessionError](o.Err); !ok || err.Reason != SessionUnknown {
		t.Errorf("in an old session: got %v, want %v", o.Err, SessionUnknown)
	}
}
