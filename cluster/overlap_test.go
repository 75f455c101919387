package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// crashRun is a cluster on model disks that a test drives to a chosen state, and then crashes as a whole.
type crashRun struct {
	*nodes
	order []int  // node indexes, with the initial leader first
	base  uint64 // index of the last log entry when the run began

	mu        sync.Mutex
	responded []string // bodies of the acknowledged messages
}

func startCrashRun(t *testing.T, size int) *crashRun {
	t.Helper()
	r := &crashRun{nodes: startOnModelDisks(t, size)}
	for i := range size {
		r.order = append(r.order, (r.leader()+i)%size)
	}
	r.base = r.disk(r.order[0]).written()
	return r
}

// send proposes a message on node i in the background, and waits until it can make no more progress.
func (r *crashRun) send(i int, body string) {
	r.t.Helper()
	g := r.list[i].group
	command, content := sendMessage(body, 0)
	go func() {
		if o, err := g.propose(context.Background(), command, [][]byte{content}); err == nil && o.Err == nil {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.responded = append(r.responded, body)
		}
	}()
	letNewsSpread()
	r.checkClaims()
}

func (r *crashRun) awaitSuccessor(old int) int {
	r.t.Helper()
	r.await("successor", 30*time.Second, func() bool { return r.leaderAmongOthers(old) >= 0 })
	return r.leaderAmongOthers(old)
}

func (r *crashRun) responses() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.responded)
}

// checkClaims checks that every entry that a node has applied or reported as committed is durable on that node and on a
// majority.
func (r *crashRun) checkClaims() {
	r.t.Helper()
	var synced []uint64
	for i := range r.list {
		synced = append(synced, r.disk(i).synced())
	}
	for i, n := range r.list {
		claims := map[string]uint64{
			"applied": n.machine.AppliedIndex(), "marked": n.stores.Committed.Mark().Index, "shown": n.group.status().Commit,
		}
		for _, other := range r.list {
			for _, note := range other.stores.Committed.Notes() {
				if note.RaftID == string(n.group.id) {
					claims["reported"] = max(claims["reported"], note.Committed)
				}
			}
		}
		for what, index := range claims {
			if index > min(synced[i], ofMajority(synced)) {
				r.t.Errorf("%s has %s entry %d, but the disks have %v", n.config.NodeName, what, index, synced)
			}
		}
	}
}

// ofMajority returns the highest value that a majority of values has reached.
func ofMajority[T cmp.Ordered](values []T) T {
	return slices.Sorted(slices.Values(values))[(len(values)-1)/2]
}

// crashAndRecover crashes all nodes. The majority with the shortest logs restarts first and continues alone. Then all
// nodes must rejoin, agree, and have each acknowledged message exactly once.
func (r *crashRun) crashAndRecover(kept func(*modelDisk) uint64) {
	r.t.Helper()
	synctest.Wait()
	responded := append(r.responses(), "after the crash")
	r.crashAll(kept)
	slices.SortStableFunc(r.order, func(i, j int) int { return cmp.Compare(r.disk(i).written(), r.disk(j).written()) })
	for started, i := range r.order {
		r.start(i)
		if started == len(r.order)/2 {
			send(r.t, r.list[r.awaitLeader()], "after the crash", 0)
		}
	}
	r.awaitReady()
	found := map[string]int{}
	for range r.stored() {
		found[bodyOf(r.t, receive(r.t, r.list[r.leader()], 0).Messages[0])]++
	}
	for _, body := range responded {
		if found[body] != 1 {
			r.t.Errorf("%q was answered, and is there %d times", body, found[body])
		}
	}
	r.sameState()
}

// inCrashes uses lead to drive a cluster to a crash point twice: for a power loss, and for kill -9, after which
// unsynced writes survive in the page cache. With more than three nodes, kill -9 is tested only in long mode.
func inCrashes(t *testing.T, name string, size int, lead func(*testing.T, *crashRun)) {
	for crash, kept := range map[string]func(*modelDisk) uint64{"power": (*modelDisk).synced, "kill": (*modelDisk).written} {
		if crash == "kill" && size > 3 && !testenv.Long() {
			continue
		}
		t.Run(name+" "+crash, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := startCrashRun(t, size)
				lead(t, r)
				r.checkClaims()
				r.crashAndRecover(kept)
			})
		})
	}
}

// unreached marks, in a crash point, a follower that receives no entries.
const unreached = -1

// crashPoints lists all combinations of how many entries each node has synced, with the leader first. A node has also
// written the next entry if it has received it. Followers are interchangeable, so their counts are sorted.
func crashPoints(size, entries int) (points [][]int) {
	if size == 0 {
		return [][]int{nil}
	}
	for _, point := range crashPoints(size-1, entries) {
		least := 0
		if size == 2 {
			least = unreached
		} else if size > 2 {
			least = point[size-2]
		}
		for synced := least; synced <= entries; synced++ {
			// A leader writes, and therefore sends, at most one entry beyond those it has synced.
			if size == 1 || synced <= point[0]+1 {
				points = append(points, append(slices.Clone(point), synced))
			}
		}
	}
	return points
}

func TestCrashAtEveryPointOfAnEntry(t *testing.T) {
	t.Parallel()
	entriesBySize := map[int]int{1: 2, 3: 2, 5: 1}
	if testenv.Long() {
		entriesBySize = map[int]int{1: 3, 2: 3, 3: 3, 4: 2, 5: 2}
	} else if !testenv.All(t) {
		entriesBySize = map[int]int{1: 2, 3: 1}
	}
	for size, entries := range entriesBySize {
		for _, point := range crashPoints(size, entries) {
			inCrashes(t, fmt.Sprint(point), size, func(t *testing.T, r *crashRun) {
				for place, i := range r.order {
					if point[place] == unreached {
						r.isolate(i)
					} else {
						r.disk(i).syncUpTo(r.base + uint64(point[place]))
					}
				}
				for n := range entries {
					r.send(r.order[0], fmt.Sprint("message ", n))
				}
				for place, i := range r.order {
					if got := int(r.disk(i).synced() - r.base); ofMajority(point) > 0 && got != max(point[place], 0) {
						t.Errorf("the point was not reached: node %d of it has synced %d entries", place, got)
					}
				}
				if got, want := r.responses(), max(min(point[0], ofMajority(point)), 0); len(got) != want {
					t.Errorf("got answers for %q, want %d: what the leader and a majority have synced", got, want)
				}
			})
		}
	}
}

// A leader's fsync hangs while another node takes over. The cluster crashes before or after that fsync completes.
func TestCrashAfterALeaderLeftWithATail(t *testing.T) {
	for name, leave := range map[string]func(r *crashRun, old, next, third int){
		"it hands over, votes, and is needed as a follower": func(r *crashRun, old, next, third int) {
			r.isolate(third)
			r.send(old, "tail")
			r.transfer(old, next)
			r.await("successor", time.Second, func() bool { return r.list[next].group.raft.Load().State() == raft.Leader })
		},
		"its tail is committed without it": func(r *crashRun, old, _, _ int) {
			r.send(old, "tail")
			r.isolate(old)
			r.send(r.awaitSuccessor(old), "of the next leader")
			r.heal()
		},
		"its tail is replaced": func(r *crashRun, old, _, _ int) {
			r.isolate(old)
			r.send(old, "tail")
			r.send(r.awaitSuccessor(old), "of the next leader")
			r.heal()
		},
	} {
		for _, syncs := range []bool{false, true} {
			inCrashes(t, fmt.Sprint(name, ", synced ", syncs), 3, func(t *testing.T, r *crashRun) {
				old := r.order[0]
				r.disk(old).syncUpTo(r.base)
				leave(r, old, r.order[1], r.order[2])
				letNewsSpread()
				r.checkClaims()
				if slices.Contains(r.responses(), "tail") {
					t.Error("the tail was answered before its sync")
				}
				if syncs {
					r.disk(old).release()
					letNewsSpread()
				}
			})
		}
	}
}

// Raft completes these futures by its own quorum count or on the state machine's goroutine. They must still wait for
// the leader's fsync.
func TestCrashWhileRaftWaitsForTheLeadersSync(t *testing.T) {
	for name, ask := range map[string]func(r *crashRun, leader *raft.Raft) raft.Future{
		"barrier": func(_ *crashRun, leader *raft.Raft) raft.Future { return leader.Barrier(0) },
		"configuration": func(r *crashRun, leader *raft.Raft) raft.Future {
			voter := r.list[r.order[0]].group.servers()[0]
			return leader.AddVoter(voter.ID, voter.Address, 0, 0)
		},
		"snapshot": func(r *crashRun, leader *raft.Raft) raft.Future {
			r.send(r.order[0], "tail")
			return leader.Snapshot()
		},
	} {
		inCrashes(t, name, 3, func(t *testing.T, r *crashRun) {
			r.disk(r.order[0]).syncUpTo(r.base)
			r.isolate(r.order[2])
			g, response := r.list[r.order[0]].group, make(chan error, 1)
			future := ask(r, g.raft.Load())
			go func() { response <- g.asked.Await(func() raft.Future { return future }) }()
			letNewsSpread()
			if len(response) > 0 {
				t.Errorf("answered before the sync, with error %v", <-response)
			}
		})
	}
}

func TestReadsDoNotSeeTheTail(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startCrashRun(t, 3)
		r.disk(r.order[0]).syncUpTo(r.base)
		r.send(r.order[0], "tail")
		before := r.stored()
		r.releaseDisks()
		synctest.Wait()
		if after := r.stored(); before != 0 || after != 1 {
			t.Errorf("got %d messages before the leader's sync and %d after it, want 0 and 1", before, after)
		}
	})
}

func TestEntryWhoseSyncFailedIsNotApplied(t *testing.T) {
	failed, returned := make(chan error, 1), make(chan struct{})
	m := &raftMachine{Machine: raftfsm.New(wal.NewBodies(), nil), committed: &store.Committed{}, failed: func(err error) { failed <- err }}
	m.awaitDurable = func(index uint64) error { return map[uint64]error{2: syscall.EIO}[index] }
	go func() {
		m.ApplyBatch([]*raft.Log{{Index: 1, Data: fixedTime(nil)}, {Index: 2, Data: fixedTime(nil)}})
		close(returned)
	}()
	select {
	case err := <-failed:
		if !errors.Is(err, syscall.EIO) {
			t.Errorf("got %v, want the error of the sync", err)
		}
	case <-returned:
	}
	expectHalt(t, returned)
}
