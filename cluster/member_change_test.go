package cluster

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// newcomer configures an additional node, whose --cluster lists the initial members, and returns its index.
func (c *nodes) newcomer() int {
	i, config := len(c.list), c.configs[0]
	config.NodeName = fmt.Sprint("n", i+1)
	config.Members = append(slices.Clone(config.Members), peer.Target{Name: config.NodeName})
	c.configs, c.list = append(c.configs, config), append(c.list, nil)
	c.wipe(i)
	c.relocate(i, config.NodeName+":1")
	return i
}

// relocate changes the address of the stopped node i in that node's own --cluster list only.
func (c *nodes) relocate(i int, address string) {
	list := slices.Clone(c.configs[i].Members)
	list[slices.Index(list, c.self(i))].Address = address
	c.configs[i].Members, c.configs[i].peerDial = list, c.lan.dialer(address)
}

// step asks the node at index through to perform the next step of a membership change for node i.
func (c *nodes) step(through int, action MemberAction, i int) (MemberProgress, error) {
	return c.list[through].ChangeMembers(c.t.Context(), MemberChange{Action: action, Name: c.self(i).Name, Address: c.address(i)})
}

// change calls step until the membership change is done, and returns the stages that it observed.
func (c *nodes) change(through int, action MemberAction, i int) (stages []MemberStage) {
	c.t.Helper()
	c.await(fmt.Sprint(action, " ", c.self(i)), time.Minute, func() bool {
		p, err := c.step(through, action, i)
		if err != nil {
			c.t.Fatalf("%s %s: %v", action, c.self(i), err)
		}
		stages = append(stages, p.Stage)
		time.Sleep(100 * time.Millisecond)
		return p.Stage == StageDone
	})
	return slices.Compact(stages)
}

func (c *nodes) expectRefusal(through int, action MemberAction, i int, reason MemberRefusal, words string) {
	c.t.Helper()
	p, err := c.step(through, action, i)
	if refusal, ok := errors.AsType[*MemberError](err); !ok || refusal.Reason != reason || !strings.Contains(refusal.Message, words) {
		c.t.Errorf("%s %s: got %+v, %v; want %s with %q", action, c.self(i), p, err, reason, words)
	}
}

// expectVoters checks that the members are exactly the running nodes, all voters and all with the same state.
func (c *nodes) expectVoters() {
	c.t.Helper()
	c.awaitReady()
	c.sameState()
	var want roster
	for i, n := range c.list {
		if n != nil {
			want = append(want, seat{Target: c.self(i), id: n.group.id, votes: true})
		}
	}
	for _, n := range c.list {
		if n != nil && !slices.Equal(n.members.roster(), want) {
			c.t.Errorf("%s: got %#v, want %#v", n.config.NodeName, n.members.roster(), want)
		}
	}
}

func (c *nodes) awaitReason(i int, words string) {
	c.t.Helper()
	c.await(words, 10*time.Second, func() bool { return strings.Contains(c.reasons(i), words) })
}

// underLoad runs f while sending messages through node i. Each send must succeed promptly and be stored once.
func (c *nodes) underLoad(i int, f func()) {
	c.t.Helper()
	n, want, over := c.list[i], c.stored(), make(chan struct{})
	var sender sync.WaitGroup
	sender.Go(func() {
		for ; ; want++ {
			select {
			case <-over:
				return
			case <-time.After(50 * time.Millisecond):
			}
			began := time.Now()
			command, body := sendMessage("load", 0)
			if _, err := n.Do(c.t.Context(), command, body); err != nil || time.Since(began) > 2*time.Second {
				c.t.Errorf("a send took %v: %v", time.Since(began), err)
			}
		}
	})
	func() {
		defer sender.Wait()
		defer close(over)
		f()
	}()
	if got := c.stored(); got != want {
		c.t.Errorf("got %d messages, want %d", got, want)
	}
}

func TestAddMember(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		through, added := c.follower(), c.newcomer()
		c.snapshot()
		if p, err := c.step(through, AddMember, added); err != nil || p.Stage != StageWaiting || len(c.list[through].Status().Members) != 3 {
			t.Errorf("before the node runs: got %+v, %v", p, err)
		} else if !strings.Contains(p.Detail, "peer port") {
			t.Errorf("got %q, want a hint that the address may be wrong", p.Detail)
		}
		c.start(added)
		c.expectRefusal(added, AddMember, added, RefusedAlone, "set --admin to the admin port of a member")
		c.underLoad(through, func() {
			if stages := c.change(through, AddMember, added); stages[0] != StageCatchingUp {
				t.Errorf("got stages %v", stages)
			}
		})
		if stages := c.change(added, AddMember, added); len(stages) != 1 {
			t.Errorf("repeated: got stages %v", stages)
		}
		c.stop(0)
		c.start(0) // its --cluster does not list the added node
		c.expectVoters()
	})
}

// A joining node crashes after storing the leader's term but before any entry. The join completes without a retry.
func TestJoiningSurvivesInterruption(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		leader, added := c.leader(), c.newcomer()
		n := c.start(added)
		if _, err := c.step(leader, AddMember, added); err != nil {
			t.Fatal(err)
		}
		c.isolate(added)
		n.bootstrapper.enter(c.list[leader].bootstrapper.standing())
		time.Sleep(5 * time.Second)
		if role, got := n.Status().Role, c.list[leader].Status().Members[added]; role != "nonvoter" || got.Suffrage != "nonvoter" {
			t.Errorf("one that has not caught up is %s, %+v", role, got)
		}
		c.kill(added)
		if err := c.configs[added].InMemory.Stable.SetUint64(store.KeyCurrentTerm, 2); err != nil {
			t.Fatal(err)
		}
		c.kill(leader)
		c.heal()
		next := c.list[c.awaitLeader()]
		c.start(added)
		c.await("vote", time.Minute, func() bool { return next.members.roster().votes("n4") })
		c.start(leader)
		c.expectVoters()
	})
}

func TestRemoveLeader(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		old, other := c.leader(), c.follower()
		c.underLoad(other, func() { c.change(old, RemoveMember, old) })
		term := c.list[other].Status().Term
		for range 2 {
			c.awaitReason(old, "this node was removed")
			if _, err := c.list[old].Do(t.Context(), sqs.CreateQueue{Queue: queue}); !errors.Is(err, errRemoved) {
				t.Errorf("got %v, want %v", err, errRemoved)
			}
			time.Sleep(5 * time.Second)
			c.stop(old)
			c.start(old)
		}
		if got := c.list[other].Status().Term; got != term {
			t.Errorf("the term went from %d to %d", term, got)
		}
		c.expectRefusal(other, AddMember, old, RefusedNotEmpty, "empty data directory")
		c.stop(old)
		c.expectVoters()
	})
}

func TestPollAtRemovedMemberGetsAResponse(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		i, began := c.follower(), time.Now()
		var poll sync.WaitGroup
		poll.Go(func() { receive(t, c.list[i], 20*time.Second) })
		c.change(c.leader(), RemoveMember, i)
		poll.Wait()
		if took := time.Since(began); took > 2*leaveAfter {
			t.Errorf("it took %v", took)
		}
	})
}

func TestAbandonedRemoval(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		i := c.follower()
		if p, err := c.step(i, RemoveMember, i); err != nil || p.Stage != StageLeaving || c.reasons(i) != "about to be removed" {
			t.Errorf("got %+v, %v, %q", p, err, c.reasons(i))
		}
		c.expectRefusal(i, RemoveMember, c.leader(), RefusedQuorum, c.self(i).Name)
		send(t, c.list[i], "it serves meanwhile", 0)
		c.expectVoters()
	})
}

// All original members are replaced in turn, so the later replacements find their predecessors in the log.
func TestReplaceMembers(t *testing.T) {
	inCluster(t, func(_ *testing.T, c *nodes) {
		first := c.configs[0].InMemory
		for i := range 3 {
			through, _ := c.others(i)
			c.underLoad(through, func() {
				c.stop(i)
				c.wipe(i)
				c.start(i)
				c.awaitReason(i, "holdfast member replace "+c.self(i).String())
				c.expectRefusal(through, AddMember, i, RefusedConflict, "member replace")
				c.change(through, ReplaceMember, i)
				c.change(through, ReplaceMember, i)
			})
			c.expectVoters()
		}
		c.stop(0)
		c.configs[0].InMemory = first
		c.start(0)
		c.awaitReason(0, "this node was removed")
	})
}

// A member that missed a replacement must not mistake the new node for the old node with the same name.
func TestSuccessorIsNotTakenForItsPredecessor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 5)
		c.stop(0)
		c.stop(1)
		c.wipe(1)
		c.start(1)
		c.change(2, ReplaceMember, 1)
		for i := 2; i < 5; i++ {
			c.kill(i)
		}
		time.Sleep(time.Second)
		if _, err := c.start(0).call(t.Context(), c.self(1), peer.MethodTerm, nil); !errors.Is(err, errOtherDir) {
			t.Errorf("got %v, want %v", err, errOtherDir)
		}
		for i := 2; i < 5; i++ {
			c.start(i)
		}
		c.expectVoters()
	})
}

func TestMoveMembers(t *testing.T) {
	for _, size := range []int{2, 3} { // a two-node cluster has no leader during the move
		synctest.Test(t, func(t *testing.T) {
			c := startNodes(t, size)
			for i := range size {
				c.stop(i)
				c.relocate(i, fmt.Sprint("elsewhere:", i+1))
				c.start(i)
				c.awaitReason(i, "holdfast member move "+c.self(i).String())
				c.change(0, MoveMember, i)
				c.expectVoters()
			}
			c.stop(0)
			c.start(0) // its --cluster still has the other nodes' old addresses
			c.expectVoters()
		})
	}
}

func TestMoveDisturbsNoClient(t *testing.T) {
	inCluster(t, func(_ *testing.T, c *nodes) {
		moved, other := c.others(c.leader())
		c.underLoad(other, func() {
			c.isolate(moved) // traffic to its old address is silently dropped
			c.kill(moved)
			c.relocate(moved, "elsewhere:1")
			c.start(moved)
			c.change(moved, MoveMember, moved)
		})
		c.expectVoters()
	})
}

// A member at a new address can still dial its peers, so it can be elected before the move is requested.
func TestMovedLeaderIsFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 2)
		c.awaitApplied()
		moved := c.leader()
		c.kill(moved)
		c.relocate(moved, "elsewhere:1")
		c.start(moved)
		createQueue(t, c.list[1-moved])
	})
}

func TestAddressesChangedByFlagAlone(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		moved := []peer.Target{{Name: "n1", Address: "n2:1"}, {Name: "n2", Address: "n1:1"}, {Name: "n3", Address: "new:1"}}
		for i := range 3 {
			c.kill(i)
			c.configs[i].Members = moved
		}
		for i := range 3 {
			c.start(i)
		}
		c.awaitReady()
		send(t, c.list[c.follower()], "m", 0)
		added := c.newcomer()
		c.start(added)
		c.change(0, AddMember, added)
	})
}

func TestChangesThatAreRefused(t *testing.T) {
	inCluster(t, func(_ *testing.T, c *nodes) {
		leader := c.leader()
		up, down := c.others(leader)
		stranger := c.newcomer()
		c.expectRefusal(up, MoveMember, stranger, RefusedUnknown, "n1, n2, n3")
		c.expectRefusal(up, "promote", stranger, RefusedInvalid, "promote")
		for address, reason := range map[string]MemberRefusal{
			"n1:1": RefusedConflict, "n4": RefusedInvalid, ":1": RefusedInvalid, "0.0.0.0:1": RefusedInvalid, "a b:1": RefusedInvalid,
		} {
			c.relocate(stranger, address)
			c.expectRefusal(up, AddMember, stranger, reason, address)
		}
		c.kill(down) // the node still counts as up for a second
		c.expectRefusal(up, RemoveMember, up, RefusedQuorum, "restart or remove "+c.self(down).Name)
		c.expectRefusal(up, RemoveMember, leader, RefusedQuorum, "restart or remove "+c.self(down).Name)
		c.wipe(down)
		c.start(down)
		c.expectRefusal(up, MoveMember, down, RefusedConflict, "member replace")
		c.change(up, RemoveMember, down)
		c.change(up, RemoveMember, leader)
		c.expectRefusal(up, RemoveMember, up, RefusedQuorum, "only voter")
	})
}

func TestLostMemberIsReplacedBeforeVersion3(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		for i := range 3 {
			c.configs[i].Seed = raftfsm.DefaultSettings()
			c.configs[i].Seed.VersionLimit = 2
			c.start(i)
		}
		c.awaitReady()
		c.kill(2)
		c.wipe(2)
		c.start(2)
		added := c.newcomer()
		c.start(added)
		time.Sleep(2 * upFor)
		c.expectRefusal(0, ReplaceMember, 2, RefusedVersion, "state-version-limit")
		do(t, c.list[0], raftfsm.SetSetting{Name: "state-version-limit", Value: "3"})
		c.expectRefusal(0, AddMember, added, RefusedVersion, "restart or remove n3")
		c.stop(added)
		c.change(0, ReplaceMember, 2)
		c.expectVoters()
		if got := c.list[2].machine.Version(); got != membersVersion {
			t.Errorf("got state version %d", got)
		}
	})
}

func TestOlderReleaseKeepsMembersAsTheyAre(t *testing.T) {
	m, _ := fakeMembers()
	m.record(pong{Name: "n2", Supports: 2}, 0)
	r := reconfiguration{Node: &Node{members: m, machine: raftfsm.NewShadow()}}
	if got := fmt.Sprint(r.checkReleases()); !strings.HasPrefix(got, "n2 runs an older") {
		t.Errorf("got %s", got)
	}
}

// startGrown runs n1 as a single node on disk, then restarts it with a peer port next to two empty nodes.
func startGrown(t *testing.T) (c *nodes, alone Config) {
	t.Helper()
	dir := t.TempDir()
	c = newNodes(t, 3)
	c.configs[0].InMemory, c.configs[0].DataDir, c.configs[0].DiskReserve = nil, dir, 1
	alone = c.configs[0]
	alone.Members = nil
	c.list[0] = start(t, alone)
	createQueue(t, c.list[0])
	send(t, c.list[0], "kept", 0)
	c.expectRefusal(0, AddMember, 1, RefusedAlone, "--cluster")
	c.expectRefusal(0, RemoveMember, 0, RefusedAlone, "no member to remove")
	c.stop(0)
	c.start(1)
	c.start(2)
	time.Sleep(someRounds)
	c.start(0)
	c.kill(0) // crash before the node has recorded its peer address
	c.start(0)
	c.awaitReason(1, "holdfast member add n2=n2:1")
	return c, alone
}

func TestSingleNodeGrowsAndShrinks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, alone := startGrown(t)
		c.underLoad(0, func() {
			c.change(0, AddMember, 1)
			c.change(1, AddMember, 2)
		})
		c.expectVoters()
		c.stop(0)
		if _, err := Start(t.Context(), alone); !errors.Is(err, store.ErrIdentity) {
			t.Fatalf("one of three starts alone: %v", err)
		}
		c.start(0)
		c.awaitReady()
		c.underLoad(0, func() {
			c.change(0, RemoveMember, 1)
			c.change(0, RemoveMember, 2)
		})
		c.stop(0)
		c.list[0] = start(t, alone)
		if d := receive(t, c.list[0], 0); len(d.Messages) != 1 || bodyOf(t, d.Messages[0]) != "kept" {
			t.Errorf("got %+v, want the first message", d.Messages)
		}
		for i := range 3 {
			c.stop(i)
		}
		c.relocate(0, "elsewhere:1") // the joining node's --cluster keeps the old address
		c.wipe(1)
		c.start(0)
		c.start(1)
		c.change(0, AddMember, 1)
		c.expectVoters()
	})
}

func TestCopyFromBeforeGrowthEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := startGrown(t)
		older := c.backup(0)
		c.start(0)
		c.change(0, AddMember, 1)
		c.change(0, AddMember, 2)
		c.stop(0)
		c.configs[0].DataDir = older
		ended := c.expectEnd(0)
		c.isolate(0)
		c.await("it leads itself", time.Minute, c.start(0).group.leading.Load)
		c.heal()
		c.await("its end", time.Minute, func() bool { return len(ended) > 0 })
		if err := <-ended; !strings.Contains(err.Error(), "holdfast member replace n1=n1:1") {
			t.Errorf("got %v", err)
		}
		c.stop(0)
	})
}

// Both original members lose their data, which survives only on a later member that their --cluster does not list.
func TestWipedFoundersFormNoSecondCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 2)
		c.start(c.newcomer())
		c.change(0, AddMember, 2)
		for i := range 2 {
			c.kill(i)
			c.wipe(i)
		}
		c.start(1)
		c.start(0)
		time.Sleep(2 * claimFor)
		for i := range 2 {
			c.awaitReason(i, "was contacted by a member of cluster")
		}
	})
}

func TestListOfOneMemberSaysHowToGrow(t *testing.T) {
	err := CheckMembers([]peer.Target{{Name: "n1", Address: "n1:1"}}, "n1")
	if err == nil || !strings.Contains(err.Error(), "nodes that will join") {
		t.Errorf("got %v, want a refusal with advice", err)
	}
}
