package cluster

import (
	"bytes"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/store"
)

// watchedStable serializes writes as wal.Stable does, and calls onTerm before it stores a term.
type watchedStable struct {
	raft.StableStore
	writing chan struct{}
	onTerm  atomic.Pointer[func(term uint64)]
}

func (s *watchedStable) SetUint64(key []byte, value uint64) error {
	s.writing <- struct{}{}
	defer func() { <-s.writing }()
	if onTerm := s.onTerm.Load(); onTerm != nil && bytes.Equal(key, store.KeyCurrentTerm) {
		(*onTerm)(value)
	}
	return s.StableStore.SetUint64(key, value)
}

// cutOnly heals the network and then cuts the given links. Each link is a one-way pair of node indexes.
func (c *nodes) cutOnly(links ...[2]int) {
	c.lan.mu.Lock()
	defer c.lan.mu.Unlock()
	clear(c.lan.cuts)
	for _, l := range links {
		c.lan.cuts[lanLink{c.address(l[0]), c.address(l[1])}] = true
	}
	close(c.lan.changed)
	c.lan.changed = make(chan struct{})
}

// A follower misses a term. While it syncs the next term for a vote, a heartbeat of the missed
// term arrives.
func TestLateHeartbeatDoesNotLowerTheTerm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		var stable [3]*watchedStable
		for i := range stable {
			stable[i] = &watchedStable{StableStore: c.configs[i].InMemory.Stable, writing: make(chan struct{}, 1)}
			c.configs[i].InMemory.Stable = stable[i]
			c.start(i)
		}
		c.awaitReady()
		first := c.awaitLeader()
		second, voter := c.others(first)
		createQueue(t, c.list[first])
		letNewsSpread()
		voteTerm := c.list[voter].group.raft.Load().CurrentTerm() + 2

		c.cutOnly([2]int{second, voter}, [2]int{voter, second})
		if err := c.transfer(first, second); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		isolateSecond := func(term uint64) {
			if term == voteTerm {
				c.cutOnly([2]int{second, voter}, [2]int{voter, second}, [2]int{second, first}, [2]int{first, second})
			}
		}
		var highest atomic.Uint64
		letHeartbeatIn := func(term uint64) {
			switch before := highest.Swap(term); {
			case term < before:
				t.Errorf("stored term %d after term %d", term, before)
			case term == voteTerm && before < term:
				c.cutOnly([2]int{first, voter}, [2]int{second, first}, [2]int{first, second})
				time.Sleep(5 * time.Millisecond) // simulates the fsync
			}
		}
		stable[first].onTerm.Store(&isolateSecond)
		stable[voter].onTerm.Store(&letHeartbeatIn)
		_ = c.transfer(second, first) // the old leader never hears the result
		time.Sleep(100 * time.Millisecond)
		if highest.Load() == 0 {
			t.Fatal("the follower was not asked for its vote")
		}

		command, body := sendMessage("m", 0)
		_, err := c.list[second].Do(t.Context(), command, body)
		c.kill(second)
		c.heal()
		c.awaitLeader()
		if got := c.stored(); err == nil && got != 1 {
			t.Errorf("got %d messages, want the one that was acknowledged", got)
		}
	})
}

func TestStableStoreRefusesALowerTerm(t *testing.T) {
	inBubble(t, func(t *testing.T, n *Node) {
		stable := &haltingStable{StableStore: n.stores.Stable, elapsed: n.config.Elapsed}
		term := n.group.raft.Load().CurrentTerm()
		if err := stable.SetUint64(store.KeyCurrentTerm, term); err != nil {
			t.Errorf("the same term again: got %v", err)
		}
		err := stable.SetUint64(store.KeyCurrentTerm, term-1)
		if stored, _ := stable.GetUint64(store.KeyCurrentTerm); err == nil || stored != term {
			t.Errorf("a lower term: got %v and term %d, want an error and term %d", err, stored, term)
		}
	})
}
