package cluster

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/pure/standby"
	"holdfast.internal/raftfsm"
)

func TestRelayIsAVoterIfPossible(t *testing.T) {
	m, _ := fakeMembers()
	m.follow(func() []raft.Server {
		return []raft.Server{
			{ID: "dr/1", Address: "dr=dr:1", Suffrage: raft.Nonvoter},
			{ID: "n1/1", Address: "n1=n1:1"},
			{ID: "n2/1", Address: "n2=n2:1"},
			{ID: "n3/1", Address: "n3=n3:1"},
		}
	}, func([]string) {})
	for _, name := range []string{"dr", "n2"} {
		m.record(pong{Name: name, Term: 3, Leader: "n3"}, 0)
		if got := m.route("", 3, false); got.via.Name != name {
			t.Errorf("got the route %+v, want one through %s", got, name)
		}
	}
}

func TestRemovalDoesNotWaitForAnUnreachableStandby(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		s, removed := c.addStandby(), c.addStandby()
		c.isolate(s)
		defer c.heal()
		began := time.Now()
		if _, err := c.step(c.leader(), RemoveMember, removed); err != nil || time.Since(began) >= pingTimeout {
			t.Errorf("got %v after %v, want a response before a ping times out", err, time.Since(began))
		}
	})
}

// heldFSM applies no entry while the channel that resume returns is open.
type heldFSM struct {
	raft.BatchingFSM
	resume func() <-chan struct{}
}

func (f heldFSM) ApplyBatch(entries []*raft.Log) []any {
	<-f.resume()
	return f.BatchingFSM.ApplyBatch(entries)
}

// A step that times out can leave its command in the log, where the next step does not see it yet.
func TestStandbyStaysListedAfterAPendingRemovalOfItsName(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		var mu sync.Mutex
		resume := make(chan struct{})
		close(resume)
		for i := range 3 {
			c.stop(i)
			c.configs[i].wrapFSM = func(fsm raft.BatchingFSM) raft.BatchingFSM {
				return heldFSM{fsm, func() <-chan struct{} { mu.Lock(); defer mu.Unlock(); return resume }}
			}
			c.start(i)
			c.awaitReady()
		}
		leader, s := c.list[c.leader()], c.newcomer()
		c.start(s)
		time.Sleep(time.Second)
		do(t, leader, standby.Change{Name: "n4", Listed: true})

		mu.Lock()
		resume = make(chan struct{})
		mu.Unlock()
		time.AfterFunc(200*time.Millisecond, func() { close(resume) })
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		if _, err := leader.group.proposeOnce(ctx, standby.Change{Name: "n4"}, raftfsm.Origin{}, time.Second); err == nil {
			t.Fatal("the command was applied at once")
		}
		c.finishAddingStandby(s)
		c.expectStandby(s)
	})
}
