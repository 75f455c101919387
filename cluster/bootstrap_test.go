package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/sqs"
)

// someRounds is long enough for a node's periodic background work, such as bootstrapping, to finish.
const someRounds = 20 * formEvery

// reasons returns the reasons why node i is not ready, joined into one line.
func (c *nodes) reasons(i int) string {
	_, reasons := c.list[i].Ready()
	return strings.Join(reasons, ", ")
}

// wipe erases the in-memory stores of node i, which must be stopped.
func (c *nodes) wipe(i int) { c.configs[i].InMemory = store.NewInMemory() }

func TestClusterFormsWhenAllAreThere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		c.start(1)
		c.start(2)
		time.Sleep(someRounds)
		for _, i := range []int{1, 2} {
			if got, want := c.reasons(i), "no cluster yet: n1=n1:1 is not reachable"; got != want {
				t.Errorf("two of three: got %q, want %q", got, want)
			}
		}
		c.start(0)
		c.awaitReady()
		id := c.list[0].clusterID()
		for _, n := range c.list {
			if n.clusterID() != id || n.Settings().ClusterID != id || id == "" {
				t.Errorf("got cluster %q with settings of %q, want both %q", n.clusterID(), n.Settings().ClusterID, id)
			}
			if members := n.Status().Members; len(members) != 3 || members[2].Name != "n3" || members[2].Suffrage != "voter" {
				t.Errorf("got members %+v, want n1 to n3, all voters", members)
			}
		}
	})
}

func TestClusterDoesNotFormOfDifferentLists(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		c.configs[2].Members = append([]peer.Target{{Name: "n4", Address: "n4:1"}}, c.configs[2].Members[1:]...)
		for i := range 3 {
			c.start(i)
		}
		time.Sleep(someRounds)
		const want = "n3 was started with --cluster n2=n2:1,n3=n3:1,n4=n4:1"
		for i := range 2 {
			if got := c.reasons(i); !strings.Contains(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	})
}

// Two of three nodes lose their data. Although they are a majority, they must not bootstrap an empty cluster.
func TestWipedNodesWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 3)
		createQueue(t, c.list[c.awaitLeader()])
		c.awaitApplied()
		id := c.list[2].clusterID()
		for i := range 3 {
			c.stop(i)
		}
		c.wipe(0)
		c.wipe(1)
		c.start(0)
		c.start(1)
		time.Sleep(someRounds) // n3, which has the data, may start much later
		for i := range 2 {
			if got := c.reasons(i); !strings.Contains(got, "n3=n3:1 is not reachable") {
				t.Errorf("got %q, want that n3 is not reachable", got)
			}
		}
		c.start(2)
		time.Sleep(someRounds)
		for i := range 2 {
			want := fmt.Sprintf("n3 has the data of cluster %s", id)
			advice := "put the original directory back"
			if got := c.reasons(i); !strings.Contains(got, want) || !strings.Contains(got, advice) {
				t.Errorf("got %q, want %q and %q", got, want, advice)
			}
			if got := c.list[i].clusterID(); got != "" {
				t.Errorf("n%d is of cluster %s, want none", i+1, got)
			}
		}
		if _, err := c.list[0].Do(t.Context(), sqs.CreateQueue{Queue: queue}); !errors.Is(err, ErrNoLeader) {
			t.Errorf("a wiped node answers %v, want %v", err, ErrNoLeader)
		}
		if got := c.leader(); got >= 0 {
			t.Errorf("n%d leads, want nobody", got+1)
		}
	})
}

// A node whose name is not in the cluster reports that as its reason for being unready. Members warn about it once.
func TestNodeOfNoMembersName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		var log bytes.Buffer
		c.configs[0].Logger = slog.New(slog.NewTextHandler(&log, nil))
		for i := range 3 {
			c.start(i)
		}
		c.awaitReady()
		stranger := c.configs[2]
		stranger.NodeName, stranger.InMemory, stranger.peerDial = "n4", store.NewInMemory(), c.lan.dialer("n4:1")
		stranger.Members = append(slices.Clone(stranger.Members), peer.Target{Name: "n4", Address: "n4:1"})
		c.configs, c.list = append(c.configs, stranger), append(c.list, nil)
		id := c.list[0].clusterID()
		c.start(3)
		time.Sleep(someRounds)
		want := fmt.Sprintf("n1 belongs to cluster %s, which has no member n4", id)
		if got := c.reasons(3); !strings.Contains(got, want) || strings.Count(got, "holdfast member add n4=n4:1") != 1 || strings.Contains(got, "replace") {
			t.Errorf("got %q, want %q, and once what to do", got, want)
		}
		c.stop(0)
		if got := strings.Count(log.String(), "a node that is not a member"); got != 1 {
			t.Errorf("got %d warnings, want 1: %s", got, log.String())
		}
	})
}

// When one of three nodes loses its data, it waits, and the other two continue without it.
func TestOneWipedNodeWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 3)
		wiped := c.awaitLeader()
		c.stop(wiped)
		c.wipe(wiped)
		c.start(wiped)
		next := c.awaitLeader()
		time.Sleep(someRounds)
		if got := c.reasons(wiped); strings.Count(got, "has the data of cluster") != 2 || strings.Count(got, "holdfast member replace "+c.self(wiped).String()) != 1 {
			t.Errorf("got %q, want both others, and once what to do", got)
		}
		createQueue(t, c.list[next])
		time.Sleep(someRounds)
		if got := c.reasons(wiped); !strings.Contains(got, "put the original directory back") {
			t.Errorf("got %q, want the way back in", got)
		}
		if got := c.list[wiped].machine.AppliedIndex(); got != 0 {
			t.Errorf("the wiped node has applied entry %d, want none: it might vote twice", got)
		}
	})
}

// The test crashes a node at each step of the bootstrap, and restarts it.
func TestBootstrapSurvivesCrashes(t *testing.T) {
	steps := []struct {
		name  string
		write int // ordinal of the identity write that fails; 0 for none
		entry bool
	}{
		{name: "before the promise", write: 1},
		{name: "within the bootstrap", entry: true},
		{name: "before the end", write: 2},
	}
	for _, step := range steps {
		for i := range 3 {
			t.Run(fmt.Sprintf("n%d %s", i+1, step.name), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c := newNodes(t, 3)
					crash := c.plantCrash(i, step.write, step.entry)
					for j := range 3 {
						c.start(j)
					}
					c.await("crash", time.Minute, crash.Load)
					c.kill(i)
					time.Sleep(someRounds)
					c.start(i)
					c.awaitReady()
					for _, n := range c.list {
						if n.clusterID() != c.list[0].clusterID() {
							t.Errorf("got clusters %s and %s, want one", n.clusterID(), c.list[0].clusterID())
						}
					}
					createQueue(t, c.list[c.awaitLeader()])
				})
			})
		}
	}
}

// plantCrash makes node i crash at the given write of its identity or, if entry is set, when it writes the bootstrap
// log entry. The returned flag becomes true once the node has crashed.
func (c *nodes) plantCrash(i, write int, entry bool) *atomic.Bool {
	crashed, memory := &atomic.Bool{}, c.configs[i].InMemory
	c.configs[i].Fatal = func(int, error) { crashed.Store(true) }
	writes := 0
	memory.BeforeIdentify = func(store.Identity) error {
		if writes++; writes == write {
			return errors.New("crash")
		}
		return nil
	}
	if entry {
		memory.Log = &crashingLog{LogStore: memory.Log}
	}
	return crashed
}

// crashingLog is a log store whose first write fails.
type crashingLog struct {
	raft.LogStore
	once atomic.Bool
}

func (l *crashingLog) StoreLogs(entries []*raft.Log) error {
	if !l.once.Swap(true) {
		return errors.New("crash")
	}
	return l.LogStore.StoreLogs(entries)
}

// A node's promise to take part in a bootstrap is permanent. If the node loses its data directory during the bootstrap,
// an empty node with the same name cannot replace it.
func TestPromiseIsForGood(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		crash := c.plantCrash(2, 1, false) // n3 crashes after n1 and n2 have agreed to bootstrap
		for i := range 3 {
			c.start(i)
		}
		c.await("crash", time.Minute, crash.Load)
		c.kill(2)
		c.wipe(2)
		c.start(2)
		time.Sleep(someRounds)
		for i, want := range []string{"n3 lost its data directory", "n3 lost its data directory", "n1 is bootstrapping cluster"} {
			if got := c.reasons(i); !strings.Contains(got, want) || !strings.Contains(got, "remove the data directories of all nodes") {
				t.Errorf("n%d: got %q, want %q", i+1, got, want)
			}
		}
	})
}

func TestPromiseIsRefused(t *testing.T) {
	own := standing{Stage: stageEmpty, Name: "n1", RaftID: "n1/1", Members: []string{"n1=a:1", "n2=b:1"}}
	founders := []store.Founder{{Name: "n1", Address: "a:1", RaftID: "n1/1"}, {Name: "n2", Address: "b:1", RaftID: "n2/1"}}
	for _, test := range []struct {
		name   string
		change func(s *standing, p *promise)
		want   bool
	}{
		{name: "all is well", change: func(*standing, *promise) {}, want: true},
		{name: "member", change: func(s *standing, _ *promise) { s.Stage = member }},
		{name: "promised", change: func(s *standing, _ *promise) { s.Stage = promised }},
		{name: "no id", change: func(_ *standing, p *promise) { p.ClusterID = "" }},
		{name: "another data directory", change: func(s *standing, _ *promise) { s.RaftID = "n1/2" }},
		{name: "other members", change: func(s *standing, _ *promise) { s.Members[1] = "n2=c:1" }},
		{name: "more members", change: func(s *standing, _ *promise) { s.Members = append(s.Members, "n3=c:1") }},
	} {
		t.Run(test.name, func(t *testing.T) {
			s, p := own, promise{ClusterID: "c", Founders: founders}
			s.Members = append([]string(nil), own.Members...)
			test.change(&s, &p)
			if got := s.mayPromise(bootstrapRequest{Promise: &p}); got != test.want {
				t.Errorf("got %v, want %v", got, test.want)
			}
		})
	}
}

func TestBootstrapIgnoresWhatItCannotRead(t *testing.T) {
	f := &bootstrapper{log: slog.New(slog.DiscardHandler)}
	if got := f.respond(context.Background(), "n2", []byte("{")); got != nil {
		t.Errorf("got %s, want no answer", got)
	}
}
