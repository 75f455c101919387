package cluster

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
)

const (
	// upFor is how long a member counts as up after its last answer.
	upFor = time.Second

	// appliedFor is how long the index that a member said it has applied counts
	// for what the log must keep.
	appliedFor = 10 * time.Minute
)

// members is who the members are, by raft's configuration, and what this node knows of
// the others from their answers to its pings. It is safe for concurrent use.
type members struct {
	self    peer.Target
	told    roster // by --cluster; the members until raft has a configuration
	elapsed func() time.Duration

	mu            sync.Mutex
	configuration func() []raft.Server  // raft's latest
	counted       func(others []string) // hears who the other voters are
	servers       []raft.Server         // of which seats was made
	seats         roster
	reseated      chan struct{} // closed when seats changes

	found     map[string]string        // the address at which each has answered last; by name
	suggested map[string]string        // see suggest; by name
	heard     map[string]report        // the newest of each; by name
	fails     map[string]error         // why those do not answer that did not the last time; by name
	calls     map[string]time.Duration // when each has called this node last, or when that was to be expected
	term      uint64                   // of the newest leader that was heard
}

// report is a pong and when it came, by elapsed.
type report struct {
	pong
	at  time.Duration
	lag uint64 // entries that this node had applied when it asked, and the member had not

	goal    uint64 // index that this node had applied when it asked
	keepsUp bool   // it has applied the goal of the answer before

	// The member has yet to apply the index milestone, which this node had applied at milestoneAt.
	milestone   uint64
	milestoneAt time.Duration
}

func newMembers(self string, told []peer.Target, elapsed func() time.Duration) *members {
	m := &members{
		self: peer.Target{Name: self}, elapsed: elapsed,
		configuration: func() []raft.Server { return nil }, reseated: make(chan struct{}),
		found: map[string]string{}, suggested: map[string]string{},
		heard: map[string]report{}, calls: map[string]time.Duration{}, fails: map[string]error{},
	}
	for _, t := range told {
		if t.Name == self {
			m.self = t
		} else {
			m.told = append(m.told, seat{Target: t, votes: true})
		}
	}
	m.told = append(m.told, seat{Target: m.self, votes: true}).sorted()
	m.seats = m.told
	return m
}

// follow has the members be those of raft's configuration from now on.
func (m *members) follow(configuration func() []raft.Server, counted func(others []string)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.configuration, m.counted = configuration, counted
	m.reseat()
}

// roster are the members as of now. Raft is asked each time, so that no majority is
// counted among other voters than its own.
func (m *members) roster() roster {
	seats, _ := m.watch()
	return seats
}

// watch is roster, with a channel that is closed when somebody has found it changed.
func (m *members) watch() (roster, <-chan struct{}) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.reseat()
	return m.seats, m.reseated
}

// reseat takes in raft's configuration, and forgets those who have left. The caller holds mu.
func (m *members) reseat() {
	servers := m.configuration()
	if len(servers) == 0 || slices.Equal(servers, m.servers) {
		return
	}
	seats := rosterOf(servers)
	for _, s := range m.seats {
		if !seats.has(s) {
			delete(m.heard, s.Name)
			delete(m.fails, s.Name)
			delete(m.calls, s.Name)
			delete(m.found, s.Name)
			delete(m.suggested, s.Name)
		}
	}
	m.servers, m.seats = servers, seats
	m.counted(seats.voters().without(m.self.Name).names())
	close(m.reseated)
	m.reseated = make(chan struct{})
}

// each runs a loop for every other member, for as long as it is one and ctx is not done.
func (m *members) each(ctx context.Context, loop func(ctx context.Context, name string)) {
	running := map[seat]func(){} // ends the loop, and waits for that
	for {
		seats, reseated := m.watch()
		over := ctx.Err() != nil
		for s, end := range running {
			if over || !seats.has(s) {
				end()
				delete(running, s)
			}
		}
		if over {
			return
		}
		for _, s := range seats.without(m.self.Name) {
			s.Address, s.votes = "", false // it is the same member when these change
			if running[s] == nil {
				ctx, cancel := context.WithCancel(ctx)
				var ended sync.WaitGroup
				ended.Go(func() { loop(ctx, s.Name) })
				running[s] = func() { cancel(); ended.Wait() }
			}
		}
		select {
		case <-reseated:
		case <-ctx.Done():
		}
	}
}

// alone reports whether this node has no peer port.
func (m *members) alone() bool { return m.self.Address == "" }

// isOnlyVoter reports whether this node is a majority by itself.
func (m *members) isOnlyVoter() bool { return m.hasMajority(nobody) }

func nobody(string) bool { return false }

// record takes in an answer. Applied is what this node had applied when it asked. After
// a time without answers, in which this node may have stood still, the member's own
// calls are to be expected from now on.
func (m *members) record(p pong, applied uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.elapsed()
	before, ok := m.heard[p.Name]
	wasUp := ok && now-before.at <= upFor
	if !wasUp {
		m.calls[p.Name] = now
	}
	delete(m.fails, p.Name)
	r := report{pong: p, at: now, lag: applied - min(applied, p.Applied), goal: applied, keepsUp: wasUp && p.Applied >= before.goal}
	r.milestone, r.milestoneAt = applied, now
	if wasUp && p.Applied < before.milestone {
		r.milestone, r.milestoneAt = before.milestone, before.milestoneAt
	}
	m.heard[p.Name] = r
}

// fail notes that a member did not answer.
func (m *members) fail(name string, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.fails[name] = err
}

// silent is why a member did not answer the last time; nil if it did.
func (m *members) silent(name string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.fails[name]
}

// called notes that a member has reached this node.
func (m *members) called(by string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.calls[by] = m.elapsed()
}

// isUnreachedBy reports whether a member, which answers this node, has not reached it
// for deafAfter.
func (m *members) isUnreachedBy(name string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.elapsed()-m.calls[name] > deafAfter
}

// isNewLeader reports whether p is the first pong of a leader in its term.
func (m *members) isNewLeader(p pong) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !p.Leads || p.Term <= m.term {
		return false
	}
	m.term = p.Term
	return true
}

// newest is the newest answer of a member; false if it has never answered.
func (m *members) newest(name string) (report, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r, ok := m.heard[name]
	return r, ok
}

// isUp reports whether a member answered within upFor.
func (m *members) isUp(name string) bool {
	r, ok := m.newest(name)
	return ok && m.elapsed()-r.at <= upFor
}

// keepingUp is the newest answer of a member, and whether it is up, ready, and at most one
// ping behind this node.
func (m *members) keepingUp(name string) (pong, bool) {
	r, _ := m.newest(name)
	return r.pong, m.isUp(name) && r.Ready && r.keepsUp
}

// up are the newest answers of the members that answered within upFor, by name.
func (m *members) up() []pong { return m.within(upFor) }

// within are the newest answers that are no older than age, by name.
func (m *members) within(age time.Duration) []pong {
	m.mu.Lock()
	defer m.mu.Unlock()
	var pongs []pong
	m.reseat()
	for _, s := range m.seats {
		if r, ok := m.heard[s.Name]; ok && m.elapsed()-r.at <= age {
			pongs = append(pongs, r.pong)
		}
	}
	return pongs
}

// votersUp are the answers in up of those who vote in seats.
func (m *members) votersUp(seats roster) []pong {
	return slices.DeleteFunc(m.up(), func(p pong) bool { return !seats.votes(p.Name) })
}

// hasMajority reports whether this node and the others who agree are more than half of
// the voters.
func (m *members) hasMajority(agrees func(name string) bool) bool {
	return m.roster().isMajority(func(name string) bool { return name == m.self.Name || agrees(name) })
}

// lowestApplied is the lowest index that another member said it has applied in
// the last ten minutes, and own if that is lower: from there on the log is needed.
func (m *members) lowestApplied(own uint64) uint64 {
	for _, p := range m.within(appliedFor) {
		own = min(own, p.Applied)
	}
	return own
}

// successor is the voter that is to take over the leadership: of those that are up
// and not draining the one whose log reaches furthest, preferably without a reason not to lead.
func (m *members) successor() (pong, bool) {
	pongs := slices.DeleteFunc(m.votersUp(m.roster()), func(p pong) bool { return p.Draining || p.RaftID == "" })
	if len(pongs) == 0 {
		return pong{}, false
	}
	if slices.ContainsFunc(pongs, func(p pong) bool { return p.Unfit == "" }) {
		pongs = slices.DeleteFunc(pongs, func(p pong) bool { return p.Unfit != "" })
	}
	return slices.MaxFunc(pongs, func(a, b pong) int { return cmp.Compare(a.Last, b.Last) }), true
}

// lowDisk reports whether isShort holds for the disks of a majority, this node's included. A minority
// of full disks throttles nothing: those members stop, and the others go on.
func (m *members) lowDisk(own diskState, isShort func(diskState) bool) bool {
	return m.roster().isMajority(func(name string) bool {
		if name == m.self.Name {
			return isShort(own)
		}
		r, _ := m.newest(name)
		return isShort(diskState{r.LowDisk, r.FreeDisk, r.Reserve}) && m.isUp(name)
	})
}
