package cluster

import (
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
)

// hangApply blocks the applies of node i until resume is called or the test ends.
func (c *nodes) hangApply(i int) (resume func()) {
	synctest.Wait()
	resumed := make(chan struct{})
	c.list[i].group.guarded.awaitDurable = func(uint64) error { <-resumed; return nil }
	resume = sync.OnceFunc(func() { close(resumed) })
	c.t.Cleanup(resume)
	return resume
}

// slowApply makes the next apply of node i take d.
func (c *nodes) slowApply(i int, d time.Duration) {
	synctest.Wait()
	sleep := sync.OnceFunc(func() { time.Sleep(d) })
	c.list[i].group.guarded.awaitDurable = func(uint64) error { sleep(); return nil }
}

// exitCode intercepts a fatal exit of node i, and returns the variable that receives the exit code.
func (c *nodes) exitCode(i int) *atomic.Int64 {
	synctest.Wait()
	var code atomic.Int64
	c.list[i].config.Fatal = func(exit int, _ error) { code.Store(int64(exit)) }
	return &code
}

// expectSend retries a send through node i until it succeeds. The test fails if that takes longer than limit.
func (c *nodes) expectSend(i int, limit time.Duration) {
	c.t.Helper()
	began := time.Now()
	for (<-ask(c.t, c.list[i], "m")).err != nil && time.Since(began) < limit {
	}
	took := time.Since(began)
	c.t.Logf("the send took %v", took)
	if took >= limit {
		c.t.Fatalf("no send succeeded within %v: %s", limit, c.reasons(i))
	}
}

func (c *nodes) raftTerm(i int) uint64 { return c.list[i].group.raft.Load().CurrentTerm() }

func TestLeaderWhoseApplyHangsStepsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startOnModelDisks(t, 3)
		hung := c.leader()
		one, other := c.others(hung)
		resume := c.hangApply(hung)
		c.expectSend(one, 10*time.Second)
		letNewsSpread()
		if got := c.reasons(one) + c.reasons(other); got != "" || !strings.Contains(c.reasons(hung), "has made no progress") {
			t.Errorf("got reasons %q of the healthy nodes and %q of the hung one", got, c.reasons(hung))
		}
		if got := c.stored(); got != 1 {
			t.Errorf("got %d messages, want 1", got)
		}
		resume()
		c.expectService()
	})
}

func TestHungNodeThatIsElectedStepsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startOnModelDisks(t, 3)
		leader, hung := c.leader(), c.follower()
		c.hangApply(hung)
		send(t, c.list[leader], "m", 0)
		if err := c.transfer(leader, hung); err != nil {
			t.Fatal(err)
		}
		c.expectSend(leader, 10*time.Second)
	})
}

func TestHungLeaderThatCannotTransferExits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startOnModelDisks(t, 3)
		hung := c.leader()
		code := c.exitCode(hung)
		c.hangApply(hung)
		go func() { // fills raft's apply queue, which blocks its main goroutine
			for range 140 {
				c.list[hung].group.raft.Load().Barrier(time.Millisecond)
				time.Sleep(10 * time.Millisecond)
			}
		}()
		c.expectSend(c.follower(), 30*time.Second)
		if code.Load() != ExitStall {
			t.Errorf("got exit code %d, want %d", code.Load(), ExitStall)
		}
	})
}

func TestHungFollowerIsUnreadyAndExitsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startOnModelDisks(t, 3)
		leader, hung := c.leader(), c.follower()
		code, resume := c.exitCode(hung), c.hangApply(hung)
		send(t, c.list[leader], "m", 0)
		c.awaitReason(hung, "has made no progress")
		c.await("exit", machineStallLimit, func() bool { return code.Load() == ExitStall })
		resume()
		c.kill(hung)

		c.isolate(hung) // keeps the node from applying entries before the hook is in place
		c.start(hung)
		c.slowApply(hung, machineStallLimit+10*time.Second)
		c.heal()
		time.Sleep(machineStallLimit + 10*time.Second)
		c.expectService()
	})
}

func TestLongHungNodeThatIsElectedStepsDownInsteadOfExiting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startOnModelDisks(t, 3)
		leader, hung := c.leader(), c.follower()
		code := c.exitCode(hung)
		c.hangApply(hung)
		send(t, c.list[leader], "m", 0)
		time.Sleep(leaderMachineStallLimit + 5*time.Second)
		if err := c.transfer(leader, hung); err != nil {
			t.Fatal(err)
		}
		c.expectSend(leader, 10*time.Second)
		if got := code.Load(); got != 0 {
			t.Errorf("got exit code %d, want no exit", got)
		}
	})
}

// slowSnapshotList is a snapshot store whose List, the last step of a restore, calls wait first.
type slowSnapshotList struct {
	raft.SnapshotStore
	wait func()
}

func (s slowSnapshotList) List() ([]*raft.SnapshotMeta, error) {
	s.wait()
	return s.SnapshotStore.List()
}

// slowRestore makes follower i start restoring the leader's snapshot. The restore takes d.
func (c *nodes) slowRestore(i int, d time.Duration) {
	c.t.Helper()
	synctest.Wait()
	leader, machine := c.list[c.leader()], c.list[i].group.guarded
	machine.snapshots = slowSnapshotList{machine.snapshots, sync.OnceFunc(func() { time.Sleep(d) })}
	c.isolate(i)
	sendMany(c.t, leader, queue, "missed", 5)
	c.snapshot()
	send(c.t, leader, "later", 0)
	c.heal()
	c.awaitReason(i, "has made no progress")
}

func TestFollowerWhoseRestoreHangsIsReportedAndPassedOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const hang = 40 * time.Second
		c := startOnModelDisks(t, 3)
		leader := c.leader()
		hung, healthy := c.others(leader)
		c.slowRestore(hung, hang)
		c.expectSend(healthy, time.Second)
		time.Sleep(lagGrace)
		if s := c.list[hung].Status(); s.Ready || !strings.Contains(strings.Join(s.Reasons, ", "), "has made no progress") {
			t.Errorf("got ready %v with reasons %q", s.Ready, s.Reasons)
		}
		members := c.list[leader].Status().Members
		if m := members[hung]; !m.Up || m.Behind < lagGrace {
			t.Errorf("the leader reports %+v, want it up and behind", m)
		}

		c.stallSnapshot(leader)
		c.await("step-down", snapshotGrace+5*time.Second, func() bool { return c.leader() == healthy })
		c.expectSend(leader, time.Second)
		if got := c.list[leader].group.transfers.Load(); got != 1 {
			t.Errorf("got %d attempts to transfer leadership, want 1", got)
		}
		time.Sleep(hang)
	})
}

func TestStoppingLeaderPassesOverAnUnfitMember(t *testing.T) {
	for offset := range 2 {
		synctest.Test(t, func(t *testing.T) {
			c := startOnModelDisks(t, 3)
			leader := c.leader()
			hung, healthy := (leader+1+offset)%3, (leader+2-offset)%3
			c.hangApply(hung)
			send(t, c.list[leader], "m", 0)
			c.awaitReason(hung, "has made no progress")
			letNewsSpread()
			c.stop(leader)
			c.expectSend(healthy, time.Second)
		})
	}
}

func TestSnapshotMayTakeAsLongAsTheRestoreSuggests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const restore = 10 * time.Second
		c := startOnModelDisks(t, 3)
		i := c.follower()
		c.slowRestore(i, restore)
		time.Sleep(restore)
		c.stallSnapshot(i)
		time.Sleep(snapshotGrace + snapshotGraceFactor*restore)
		if got := c.list[i].whyNotLead(); got != "" {
			t.Errorf("got reason %q, want none yet", got)
		}
		time.Sleep(time.Second)
		if c.list[i].whyNotLead() == "" {
			t.Error("got no reason")
		}
	})
}

func TestFollowerOutlastsALongRestore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const slow = machineStallLimit + 10*time.Second
		c := startOnModelDisks(t, 3)
		behind := c.follower()
		code := c.exitCode(behind)
		c.slowRestore(behind, slow)
		time.Sleep(slow)
		if got := code.Load(); got != 0 {
			t.Fatalf("got exit code %d, want no exit", got)
		}
		c.expectService()
	})
}

func TestFollowerWhoseRestoreNeverEndsExits(t *testing.T) {
	testenv.RequireAll(t)
	synctest.Test(t, func(t *testing.T) {
		const limit = restoreStallLimit + 20*time.Second
		c := startOnModelDisks(t, 3)
		hung := c.follower()
		code := c.exitCode(hung)
		c.list[hung].group.guarded.snapshotTimer.restored(limit / snapshotGraceFactor)
		c.slowRestore(hung, limit+10*time.Second)
		time.Sleep(restoreStallLimit + 5*time.Second)
		if got := code.Load(); got != 0 {
			t.Errorf("got exit code %d, want none while an earlier restore explains the duration", got)
		}
		time.Sleep(25 * time.Second)
		if got := code.Load(); got != ExitStall {
			t.Errorf("got exit code %d, want %d", got, ExitStall)
		}
	})
}

func TestEntryThatIsSlowEverywhereMovesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const slow = machineStallLimit + 10*time.Second
		c := startOnModelDisks(t, 3)
		leader := c.leader()
		one, other := c.others(leader)
		term := c.raftTerm(leader)
		c.slowApply(leader, slow)
		c.slowApply(one, slow-time.Second)
		c.slowApply(other, slow+10*time.Second)
		ask(t, c.list[leader], "m")
		time.Sleep(slow + 10*time.Second)
		c.expectService()
		if got := c.raftTerm(leader); got != term {
			t.Errorf("got term %d, want still %d", got, term)
		}
	})
}

func TestUnfitLeaderStaysWithoutASuccessor(t *testing.T) {
	for name, disqualify := range map[string]func(c *nodes, i int){
		"behind": func(c *nodes, i int) { c.disk(i).syncUpTo(c.disk(i).written()) },
		"unfit":  func(c *nodes, i int) { c.hangApply(i) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := startOnModelDisks(t, 3)
				leader := c.leader()
				live, dead := c.others(leader)
				disqualify(c, live)
				send(t, c.list[leader], "m", 0)
				c.kill(dead)
				c.stallSnapshot(leader)
				time.Sleep(snapshotGrace + 10*time.Second)
				n := c.list[leader]
				if n.whyNotLead() == "" || c.leader() != leader || n.group.transfers.Load() > 0 {
					t.Errorf("got reason %q, leader %d and %d transfers; want a reason, %d and none", n.whyNotLead(), c.leader(), n.group.transfers.Load(), leader)
				}
			})
		})
	}
}

// stallSnapshot makes node i look as if its snapshot had just begun to hang, with its unsaved bodies at their limit.
func (c *nodes) stallSnapshot(i int) {
	synctest.Wait()
	g := c.list[i].group
	setUnsaved(c.list[i], maxPendingBodies)
	g.guarded.snapshotTimer.begin(g.elapsed())
}

// faultySnapshots is a state machine whose snapshots are persisted only if fault returns nil.
type faultySnapshots struct {
	raft.BatchingFSM
	fault func() error
}

func (f faultySnapshots) Snapshot() (raft.FSMSnapshot, error) {
	s, err := f.BatchingFSM.Snapshot()
	return faultySnapshot{s, f.fault}, err
}

type faultySnapshot struct {
	raft.FSMSnapshot
	fault func() error
}

func (s faultySnapshot) Persist(sink raft.SnapshotSink) error {
	if err := s.fault(); err != nil {
		return err
	}
	return s.FSMSnapshot.Persist(sink)
}

func TestLeaderWhoseSnapshotBlocksSendsStepsDown(t *testing.T) {
	for name, duration := range map[string]time.Duration{"hangs": time.Minute, "fails": 0} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newNodes(t, 3)
				var faulty atomic.Int64
				for i := range c.list {
					c.configs[i].SnapshotEntries = 1
					c.configs[i].wrapFSM = func(fsm raft.BatchingFSM) raft.BatchingFSM {
						return faultySnapshots{fsm, func() error {
							if faulty.Load() != int64(i+1) {
								return nil
							}
							time.Sleep(duration)
							return errors.New("injected")
						}}
					}
					c.start(i)
				}
				c.awaitReady()
				leader := c.awaitLeader()
				faulty.Store(int64(leader + 1))
				createQueue(t, c.list[leader])
				letNewsSpread()
				setUnsaved(c.list[leader], maxPendingBodies)
				c.expectSend(c.follower(), 30*time.Second)
				faulty.Store(0)
				time.Sleep(duration)
			})
		})
	}
}

func TestOnlyVoterOutlastsAHungApply(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startOnModelDisks(t, 1)
		c.slowApply(0, 2*machineStallLimit)
		ask(t, c.list[0], "m")
		time.Sleep(2*machineStallLimit - time.Second)
		if got := c.reasons(0); !strings.HasPrefix(got, "commits have stalled") {
			t.Errorf("got reasons %q", got)
		}
		time.Sleep(time.Second)
		c.expectService()
	})
}

// This test runs in real time, because virtual time does not advance while a goroutine waits for a mutex.
func TestLeaderWhoseStateIsLockedStepsDown(t *testing.T) {
	t.Parallel()
	c := startNodes(t, 3)
	hung := c.awaitLeader()
	other, _ := c.others(hung)
	createQueue(t, c.list[hung])
	c.list[hung].View(func(raftfsm.View) {
		c.expectSend(other, time.Minute)
		c.await("hung node unready", time.Minute, func() bool { return strings.Contains(c.reasons(hung), "has made no progress") })
	})
}
