package logs_test

import (
	"encoding/hex"
	"fmt"
	"testing"

	"holdfast.internal/internal/services/logs"
	"holdfast.internal/internal/testutil/testmachine"
	"holdfast.internal/policy"
	"holdfast.internal/wal"
)

const own, other = "000000000000", "222222222222"

func newReplica(t *testing.T) *testmachine.Replica {
	t.Helper()
	m := testmachine.NewReplica(t, logs.Service, wal.NewBodies())
	m.Bootstrap(logs.Service.Since)
	return m
}

func group(account, name string) logs.Put {
	return logs.Put{Resource: logs.Resource{Key: logs.Key{Type: logs.Group, Account: account, Name: name}}}
}

func TestTheSnapshotFormatIsStable(t *testing.T) {
	const want = "02090c303030303030303030303030016780d095ffbc3101016101310163016b0e00000a0c303030303030303030303030016780d095ffbc310000000001730174"
	m, g := newReplica(t), group(own, "g")
	g.Class, g.KMSKey = "c", "k"
	m.Must(g)
	m.Must(logs.SetRetention{Key: g.Key, Days: 7})
	m.Must(logs.Tag{Key: g.Key, Set: []policy.Tag{{Key: "b", Value: "2"}, {Key: "a", Value: "1"}}, Remove: []string{"b"}})
	m.Must(logs.Put{Resource: logs.Resource{Key: logs.Key{Type: logs.Source, Account: own, Name: "g"}, SourceARN: "s", LogType: "t"}})
	section := m.Section()
	restored, err := logs.Service.Restore(section, logs.Service.Since)
	if err != nil {
		t.Fatal(err)
	}
	var again []byte
	restored.Snapshot().Encode(logs.Service.Since, func(part []byte) { again = append(again, part...) })
	if got := hex.EncodeToString(section); got != want || hex.EncodeToString(again) != want || restored.(*logs.State).Counts()[own] != 2 {
		t.Errorf("got %s, and %x after a restore; want %s", got, again, want)
	}
	for n := range section {
		if _, err := logs.Service.Restore(section[:n], logs.Service.Since); err == nil {
			t.Errorf("restored the first %d of %d bytes", n, len(section))
		}
	}
}

func TestAnAccountAtTheLimitLeavesOthersTheirShare(t *testing.T) {
	m := newReplica(t)
	for i := range logs.MaxResources {
		m.Must(group(own, fmt.Sprint(i)))
	}
	m.Expect(group(own, "more"), logs.TooManyResources)
	m.Must(group(other, "first"))
	m.Must(logs.Delete{Key: group(own, "7").Key})
	m.Must(group(own, "more"))
}
