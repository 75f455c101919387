package cluster

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

const testReserve = 1 << 30

// startOnDisks starts three nodes with one queue. It also returns each node's free disk bytes, for the test to set.
func startOnDisks(t *testing.T) (*nodes, *[3]atomic.Int64) {
	t.Helper()
	c, free := newNodes(t, 3), &[3]atomic.Int64{}
	for i := range free {
		free[i].Store(10 * testReserve)
		c.configs[i].DiskReserve = testReserve
		c.configs[i].FreeDisk = func() (int64, error) { return free[i].Load(), nil }
		c.start(i)
	}
	c.awaitReady()
	createQueue(t, c.list[c.awaitLeader()])
	c.awaitApplied()
	return c, free
}

// sendFor sends ten messages a second through node i, and returns how many it has sent.
func (c *nodes) sendFor(i int, d time.Duration) (sent int) {
	c.t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		sendMany(c.t, c.list[i], queue, "meanwhile", 1)
		sent++
	}
	return sent
}

func TestLeadershipLeavesALowDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, free := startOnDisks(t)
		low := c.awaitLeader()
		roomy := (low + 2) % 3
		free[roomy].Store(20 * testReserve)
		free[low].Store(testReserve - 1)
		sent := c.sendFor(low, 4*stepDownCheck)
		if leader, stored := c.awaitLeader(), c.stored(); leader != roomy || stored != sent {
			t.Errorf("n%d leads with %d messages, want n%d with %d", leader+1, stored, roomy+1, sent)
		}
	})
}

func TestLeadershipStaysAmongDisksThatFillTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, free := startOnDisks(t)
		leader := c.awaitLeader()
		term := c.list[leader].Status().Term
		free[leader].Store(testReserve - 1)      // briefly, only the leader is low on disk space
		time.Sleep(stepDownCheck - 2*gaugeEvery) // the disk gauge may notice the recovery one period late
		free[leader].Store(testReserve + 1)
		time.Sleep(stepDownChecks * stepDownCheck)
		for low := range free {
			for i := range free {
				free[i].Store(testReserve + testReserve/4)
			}
			free[low].Store(testReserve - 1)
			time.Sleep(4 * stepDownCheck)
		}
		if got := c.list[leader].Status().Term; got != term {
			t.Errorf("got term %d, want still %d", got, term)
		}
	})
}

func TestOnlyAFitVoterRelievesALowDisk(t *testing.T) {
	servers := []raft.Server{{ID: "voter", Suffrage: raft.Voter}, {ID: "learner", Suffrage: raft.Nonvoter}}
	for _, p := range []pong{
		{Name: "learner", Ready: true},
		{Name: "removed", Ready: true},
		{Name: "voter"},
		{Name: "voter", Ready: true, Draining: true},
		{Name: "voter", Ready: true, LowDisk: true},
		{Name: "voter", Ready: true, Unfit: "its state machine is stuck"},
	} {
		if _, ok := roomiest([]pong{p}, rosterOf(servers)); ok {
			t.Errorf("%+v was chosen", p)
		}
	}
	if _, ok := roomiest([]pong{{Name: "voter", Ready: true}}, rosterOf(servers)); !ok {
		t.Error("a member of a release that does not tell its reserve was passed over")
	}
}

func TestOlderReleaseDoesNotRelieveItsDiskWithAnUnfitMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := startOnDisks(t)
		leader := c.list[c.leader()]
		unfit, other := c.others(c.leader())
		c.kill(other)
		c.stallSnapshot(unfit)
		time.Sleep(snapshotGrace + time.Second)
		r, _ := leader.members.newest(c.configs[unfit].NodeName)
		if disk := (diskState{r.LowDisk, r.FreeDisk, r.Reserve}); r.Unfit == "" || !r.Ready || disk.isLow() || disk.isExhausted() {
			t.Fatalf("got %+v, want it unfit, ready and not short of disk space", r.pong)
		}
		r.Unfit = "" // older releases do not decode this field
		if _, ok := roomiest([]pong{r.pong}, leader.members.roster()); ok {
			t.Errorf("%+v was chosen", r.pong)
		}
	})
}
