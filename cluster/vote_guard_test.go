package cluster

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// expectService checks that the running nodes elect a leader and that each of them accepts a message.
func (c *nodes) expectService() {
	c.t.Helper()
	c.awaitLeader()
	c.awaitReady()
	want := c.stored()
	for _, n := range c.list {
		if n != nil {
			send(c.t, n, "m", 0)
			want++
		}
	}
	if got := c.stored(); got != want {
		c.t.Errorf("got %d messages, want %d", got, want)
	}
}

func TestMemberThatMissedAChangeVotesForTheNewMember(t *testing.T) {
	// Each change happens while n3 is down, and returns the members that then fail.
	for name, change := range map[string]func(c *nodes) (failing []int){
		"added, and another one removed": func(c *nodes) []int {
			c.stop(2)
			added := c.newcomer()
			c.start(added)
			c.change(1, AddMember, added)
			c.change(1, RemoveMember, 0)
			return []int{0, 1}
		},
		"promoted": func(c *nodes) []int {
			added := c.newcomer()
			c.start(added)
			if _, err := c.step(1, AddMember, added); err != nil {
				c.t.Fatal(err)
			}
			c.isolate(added)
			letNewsSpread()
			c.stop(2)
			c.heal()
			c.change(1, AddMember, added)
			c.change(1, RemoveMember, 0)
			return []int{0, 1}
		},
		"added under the name of a removed one": func(c *nodes) []int {
			c.stop(2)
			spare := c.newcomer()
			c.start(spare)
			c.change(1, AddMember, spare)
			c.change(1, RemoveMember, 0)
			c.stop(0)
			c.wipe(0)
			c.start(0)
			c.change(1, AddMember, 0)
			c.change(1, RemoveMember, spare)
			return []int{spare, 1}
		},
	} {
		t.Run(name, func(t *testing.T) {
			inCluster(t, func(t *testing.T, c *nodes) {
				failing := change(c)
				send(t, c.list[1], "acknowledged", 0)
				for _, i := range failing {
					c.kill(i)
				}
				c.start(2)
				c.awaitLeader()
				if got := c.stored(); got != 1 {
					t.Errorf("got %d messages, want 1", got)
				}
				c.expectService()
			})
		})
	}
}

// The leader fails while it can reach only the member that it is removing. If that member stored its own removal, it
// would neither campaign nor vote for a candidate with a shorter log.
func TestLeaderFailsWhileItRemovesAMember(t *testing.T) {
	inCluster(t, func(_ *testing.T, c *nodes) {
		added := c.newcomer()
		c.start(added)
		c.change(0, AddMember, added)
		leader := c.awaitLeader()
		leaving := (leader + 1) % 4
		c.cutOnly([2]int{leader, (leader + 2) % 4}, [2]int{leader, (leader + 3) % 4})
		c.list[leader].group.raft.Load().RemoveServer(c.list[leaving].group.id, 0, 0)
		time.Sleep(raftTimeout / 3)
		c.kill(leader)
		c.heal()
		c.expectService()
	})
}

// A leader fails after storing a promotion that no other node has, and its successor reaches only the non-voter. If the
// non-voter stored the successor's entries, it would deny the first leader a vote that it needs, and the first leader
// would in turn deny its vote to the remaining voter.
func TestTwoLeadersFailWhileAMemberIsPromoted(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		first, added := c.awaitLeader(), c.newcomer()
		c.start(added)
		c.change(first, AddMember, added)
		c.list[first].reconfiguring <- struct{}{} // blocks automatic promotion
		r, id := c.list[first].group.raft.Load(), c.list[added].group.id
		if err := r.DemoteVoter(id, 0, 0).Error(); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)

		var second atomic.Int64
		second.Store(-1)
		a, b := (first+1)%3, (first+2)%3
		for _, i := range []int{a, b} {
			c.list[i].group.raft.Load().RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
				if o.Data == raft.Leader && second.CompareAndSwap(-1, int64(i)) {
					c.cut(i, a+b-i)
				}
				return false
			}))
		}
		c.isolate(first)
		r.AddVoter(id, c.list[first].group.addressOf(string(id)), 0, 0)
		c.await("the second leader", 10*time.Second, func() bool { return second.Load() >= 0 })
		if voters := c.list[first].members.roster().voters(); len(voters) != 4 {
			t.Fatalf("the first leader has the voters %s, want the promotion stored", voters)
		}
		time.Sleep(raftTimeout / 3)
		c.kill(int(second.Load()))
		<-c.list[first].reconfiguring
		c.heal()
		c.expectService()
	})
}
