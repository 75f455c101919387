package cluster

import (
	"os"
	"testing"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// expectLongBodies checks that the queue holds exactly the messages longBody(0) to longBody(count-1).
func expectLongBodies(t *testing.T, v raftfsm.View, count int) {
	t.Helper()
	i := 0
	for m := range v.Queues().PeekAll(queue, v.Now()) {
		fetch, _ := v.Body(m.Body, m.Copy)
		record, err := fetch()
		if content, _ := sqs.ParseContent(record); string(content.Body) != longBody(i) {
			t.Errorf("message %d: got %q, %v", i, content.Body, err)
		}
		i++
	}
	if i != count {
		t.Errorf("got %d messages, want %d", i, count)
	}
}

func TestCloneKeepsItsMoment(t *testing.T) {
	t.Parallel()
	c := diskConfig(t)
	n := sendToDisk(t, c)
	send(t, n, longBody(10), 0) // this body stays in memory, unlike the first ten
	segment := segmentsOf(t, c)[0]
	err := n.ViewClone(func(v raftfsm.View) {
		if _, err := n.Do(t.Context(), sqs.PurgeQueue{Queue: queue}); err != nil {
			t.Fatal(err)
		}
		send(t, n, "too late", 0)
		if err := n.group.raft.Load().Snapshot().Error(); err != nil {
			t.Fatal(err)
		}
		expectLongBodies(t, v, 11)
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(segment); err == nil {
		t.Error("the segment of the purged messages outlives the clone")
	}
}

func TestCloneGetsDamagedBodyFromAMember(t *testing.T) {
	n := startWithBodies(t).list[0]
	spoil(t, n.config, 3)
	if err := n.ViewClone(func(v raftfsm.View) { expectLongBodies(t, v, 10) }); err != nil {
		t.Fatal(err)
	}
}
