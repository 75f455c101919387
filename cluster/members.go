package cluster

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
)

const (
	// upFor is how long a member counts as up after its last ping response.
	upFor = time.Second

	// appliedFor is how long a member's last reported applied index counts toward log retention.
	appliedFor = 10 * time.Minute
)

// members tracks the membership in Raft's configuration and each other member's latest ping response. It is safe for
// concurrent use.
type members struct {
	self    peer.Target
	told    roster // members listed in --cluster, used until Raft has a configuration
	elapsed func() time.Duration

	mu            sync.Mutex
	configuration func() []raft.Server  // returns Raft's latest configuration
	counted       func(others []string) // called with the other voters when the configuration changes
	servers       []raft.Server         // configuration from which seats was built
	seats         roster
	reseated      chan struct{} // closed when seats changes

	found     map[string]string        // address at which each member last responded, by name
	suggested map[string]string        // addresses recorded by suggest, by name
	heard     map[string]report        // latest ping response, by name
	fails     map[string]error         // error of the latest ping if it failed, by name
	lost      map[string]bool          // see hasLostData
	calls     map[string]time.Duration // when each member last pinged this node, or last came up
	term      uint64                   // term of the newest leader that has responded to a ping
}

// report is a ping response with its arrival time on the elapsed clock and the member's replication progress.
type report struct {
	pong
	at  time.Duration
	lag uint64 // number of entries by which the member's applied index trails goal

	goal    uint64 // this node's applied index when it sent the ping
	keepsUp bool   // the member has applied the goal of the previous ping

	// The member has yet to apply the index milestone, which this node had applied at milestoneAt.
	milestone   uint64
	milestoneAt time.Duration
}

func newMembers(self string, told []peer.Target, elapsed func() time.Duration) *members {
	m := &members{
		self: peer.Target{Name: self}, elapsed: elapsed,
		configuration: func() []raft.Server { return nil }, reseated: make(chan struct{}),
		found: map[string]string{}, suggested: map[string]string{},
		heard: map[string]report{}, calls: map[string]time.Duration{}, fails: map[string]error{}, lost: map[string]bool{},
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

// follow makes Raft's configuration, instead of --cluster, the source of the membership.
func (m *members) follow(configuration func() []raft.Server, counted func(others []string)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.configuration, m.counted = configuration, counted
	m.reseat()
}

// roster returns the current members. It queries Raft on every call, so that majorities are always counted among Raft's
// own voters.
func (m *members) roster() roster {
	seats, _ := m.watch()
	return seats
}

// watch is like roster, and also returns a channel that is closed when a later call detects a membership change.
func (m *members) watch() (roster, <-chan struct{}) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.reseat()
	return m.seats, m.reseated
}

// reseat rebuilds seats from Raft's configuration, and forgets members that have left. The caller holds mu.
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
			delete(m.lost, s.Name)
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

// each runs loop in a goroutine for every other member, until that member is removed or ctx is done.
func (m *members) each(ctx context.Context, loop func(ctx context.Context, name string)) {
	running := map[seat]func(){} // each function cancels its loop and waits for it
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
			s.Address, s.votes = "", false // a move or promotion must not restart the loop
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

// record stores a ping response. applied is this node's applied index when it sent the ping. After a gap in the
// responses, during which this node may have been paused, the timer for isUnreachedBy restarts.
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
	delete(m.lost, p.Name)
	r := report{pong: p, at: now, lag: applied - min(applied, p.Applied), goal: applied, keepsUp: wasUp && p.Applied >= before.goal}
	r.milestone, r.milestoneAt = applied, now
	if wasUp && p.Applied < before.milestone {
		r.milestone, r.milestoneAt = before.milestone, before.milestoneAt
	}
	m.heard[p.Name] = r
}

// fail records that a ping to a member failed.
func (m *members) fail(name string, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.fails[name] = err
	if _, foreign := peer.OtherCluster(err); foreign || peer.Misfit(err) {
		m.lost[name] = true
	}
}

// hasLostData reports whether, since its last ping response, a member was found with no data or with data that the
// cluster rejects, such as a stale copy.
func (m *members) hasLostData(name string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.lost[name]
}

// silent returns the error of the latest ping to a member, or nil if the member responded.
func (m *members) silent(name string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.fails[name]
}

// called records that a member has pinged this node.
func (m *members) called(by string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.calls[by] = m.elapsed()
}

// isUnreachedBy reports whether a member that responds to this node's pings has not pinged this node for deafAfter.
func (m *members) isUnreachedBy(name string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.elapsed()-m.calls[name] > deafAfter
}

// isNewLeader reports whether p is the first ping response from the leader of a new term, and records that term.
func (m *members) isNewLeader(p pong) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !p.Leads || p.Term <= m.term {
		return false
	}
	m.term = p.Term
	return true
}

// newest returns a member's latest ping response, or false if it has never responded.
func (m *members) newest(name string) (report, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r, ok := m.heard[name]
	return r, ok
}

// isUp reports whether a member has responded to a ping within upFor.
func (m *members) isUp(name string) bool {
	r, ok := m.newest(name)
	return ok && m.elapsed()-r.at <= upFor
}

// keepingUp returns a member's latest ping response, and whether the member is up, ready, and at most one ping behind
// this node.
func (m *members) keepingUp(name string) (pong, bool) {
	r, _ := m.newest(name)
	return r.pong, m.isUp(name) && r.Ready && r.keepsUp
}

// up returns the latest ping responses of the members that are up, sorted by name.
func (m *members) up() []pong { return m.within(upFor) }

// within returns the members' latest ping responses that are no older than age, sorted by name.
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

// votersUp is like up, but includes only the voters in seats.
func (m *members) votersUp(seats roster) []pong {
	return slices.DeleteFunc(m.up(), func(p pong) bool { return !seats.votes(p.Name) })
}

// hasMajority reports whether this node and the members for which agrees is true form a majority of the voters.
func (m *members) hasMajority(agrees func(name string) bool) bool {
	return m.roster().isMajority(func(name string) bool { return name == m.self.Name || agrees(name) })
}

// lowestApplied returns the minimum of own and the applied indexes that other members have reported within appliedFor.
// The log is needed from that index on.
func (m *members) lowestApplied(own uint64) uint64 {
	for _, p := range m.within(appliedFor) {
		own = min(own, p.Applied)
	}
	return own
}

// successor picks the target of a leadership transfer: the voter with the longest log among those that are up and not
// draining. It prefers voters that report no reason not to lead.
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

// lowDisk reports whether isShort holds for the disks of a majority of the voters, counting this node. A minority of
// full disks causes no backpressure: those members exit, and the others continue.
func (m *members) lowDisk(own diskState, isShort func(diskState) bool) bool {
	return m.roster().isMajority(func(name string) bool {
		if name == m.self.Name {
			return isShort(own)
		}
		r, _ := m.newest(name)
		return isShort(diskState{r.LowDisk, r.FreeDisk, r.Reserve}) && m.isUp(name)
	})
}

// diskRoom returns the most reading.room that leaves no majority of the voters short, given this node's.
func (m *members) diskRoom(own int64) int64 {
	// One pong serves this many readings, and each of them hands its room out again.
	const readings = int64(pingEvery/gaugeEvery) + 2
	var rooms []int64
	for _, s := range m.roster().voters() {
		switch r, _ := m.newest(s.Name); {
		case s.Name == m.self.Name:
			rooms = append(rooms, own)
		case r.DiskRoom == nil || !m.isUp(s.Name):
			rooms = append(rooms, math.MaxInt64)
		default:
			rooms = append(rooms, min(*r.DiskRoom, *r.DiskRoom/readings))
		}
	}
	if len(rooms) == 0 {
		return math.MaxInt64
	}
	slices.Sort(rooms)
	return rooms[len(rooms)/2]
}
