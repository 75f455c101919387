package cluster

import (
	"context"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"
)

// simWorld is one run of the simulation: a cluster, its network and disks, and its clients.
//
// Virtual time cannot advance while a goroutine waits for a mutex, so no code may sleep while it holds mu or one of a
// node's mutexes.
type simWorld struct {
	t       *testing.T
	seed    uint64
	began   time.Time
	plan    simPlan
	stats   *simStats
	net     *simNetwork
	clients *simClients

	mu           sync.Mutex // guards the following, and all members, processes, disks and connections
	dice         *rand.Rand // randomness for decisions that belong to no single goroutine
	members      []*simMember
	raft         *simRaft
	storm        *simStorm // nil while no faults are injected
	changing     bool      // a membership change is in progress
	majorityOnly bool      // only a majority is running, for a liveness check
	intervals    []simInterval
	visits       map[simCallStack]int // number of simProcess.pause calls from each call stack
}

func newSimWorld(t *testing.T, seed uint64) *simWorld {
	w := &simWorld{t: t, seed: seed, began: time.Now(), stats: newSimStats(), visits: map[simCallStack]int{}}
	w.dice = w.random("world")
	w.plan = newSimPlan(seed)
	w.net = newSimNetwork(w)
	w.raft = newSimRaft(w)
	w.clients = newSimClients(w)
	return w
}

// run alternates between faults and liveness checks, and ends with all members up.
func (w *simWorld) run() {
	w.tracef("seed %d: %v", w.seed, w.plan)
	w.tracef("consumers: %+v", w.clients.consumers.simConsumerPlan)
	w.tracef("alarms: %d", len(w.clients.alarms.alarms))
	w.tracef("schedules and buses: %t", w.clients.events.enabled)
	w.bootstrap()
	clients, stopClients := context.WithCancel(w.t.Context())
	defer stopClients()
	checkClients := w.clients.start(clients)
	w.startStandbys()
	for round := 0; w.now() < simDuration; round++ {
		r := w.random(fmt.Sprint("round ", round))
		w.injectFaults(r)
		w.checkMajorityCommits(r)
	}
	stopClients()
	w.checkAllConverge()
	checkClients()
	w.checkAllConverge()
	w.checkStandbys()
	w.checkReplay()
}

// now returns the virtual time since the start of the run.
func (w *simWorld) now() time.Duration { return time.Since(w.began) }

// random returns a generator that depends only on the seed and name. It is not safe for concurrent use.
func (w *simWorld) random(name string) *rand.Rand { return simRandom(w.seed, name) }

func simRandom(seed uint64, name string) *rand.Rand {
	h := fnv.New64a()
	h.Write([]byte(name))
	return rand.New(rand.NewPCG(seed, h.Sum64()))
}

// locked calls f with mu held.
func (w *simWorld) locked(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

// running returns the processes that have started and not crashed.
func (w *simWorld) running() (list []*simProcess) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, m := range w.members {
		if p := m.process; p != nil && p.node != nil {
			list = append(list, p)
		}
	}
	return list
}

// processOf returns the process of a node, or nil if it has crashed.
func (w *simWorld) processOf(n *Node) *simProcess {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, m := range w.members {
		if m.process != nil && m.process.node == n {
			return m.process
		}
	}
	return nil
}

func (w *simWorld) isRunning(n *Node) bool { return w.processOf(n) != nil }

// pick returns a running process, or nil if there is none.
func (w *simWorld) pick(r *rand.Rand) *simProcess {
	list := w.running()
	if len(list) == 0 {
		return nil
	}
	return oneOf(r, list...)
}

// hadClockSkew reports whether a clock skew fault has been injected in this run.
func (w *simWorld) hadClockSkew() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.ContainsFunc(w.intervals, func(i simInterval) bool { return i.fault == "clock skew" })
}

// await polls pending until it returns nil, and fails the run if that takes longer than limit.
func (w *simWorld) await(what string, limit time.Duration, pending func() error) {
	for end := w.now() + limit; ; time.Sleep(100 * time.Millisecond) {
		err := pending()
		if err == nil {
			return
		}
		if w.now() > end {
			for _, p := range w.running() {
				_, reasons := p.node.Ready()
				w.tracef("%s: not ready because of %q", p.name, reasons)
			}
			w.failf("liveness: %s took more than %v: %v", what, limit, err)
		}
	}
}

func oneOf[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

func between(r *rand.Rand, low, high time.Duration) time.Duration {
	return low + time.Duration(r.Int64N(int64(high-low)+1))
}
