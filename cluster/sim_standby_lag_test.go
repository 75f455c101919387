package cluster

import (
	"slices"
	"sort"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/sqs"
)

// simLagEvery is how often the leaders are asked for the lag of the standbys.
const simLagEvery = 100 * time.Millisecond

// simLag checks the lag that leaders report against the standbys' disks and the responses that clients got. Like the
// lag, it measures in cluster time, which a cold start or a step moves away from virtual time.
type simLag struct {
	w            *simWorld
	acknowledged []simLagSample // in increasing order of index
}

// simLagSample says that a client had the response to an entry by a cluster time.
type simLagSample struct {
	index uint64
	by    sqs.Time
}

// watchStandbyLag checks every node that acts as a leader, until the run ends.
func (w *simWorld) watchStandbyLag() {
	lag := &simLag{w: w}
	for range time.Tick(simLagEvery) {
		if p := w.leader(); p != nil {
			lag.sample(p.node)
		}
		for _, p := range w.running() {
			if p.node.group.leading.Load() {
				lag.check(p)
			}
		}
	}
}

func (l *simLag) sample(leader *Node) {
	index := l.w.clients.audit.acknowledgedBy(l.w.now())
	if n := len(l.acknowledged); n == 0 || index > l.acknowledged[n-1].index {
		l.acknowledged = append(l.acknowledged, simLagSample{index, leader.Now()})
	}
}

// check allows one leader lease, for which a deposed leader may believe that a standby lacks nothing.
func (l *simLag) check(p *simProcess) {
	now := p.node.Now()
	for _, m := range p.node.memberStatus(GroupStatus{}, 0) {
		if !m.Standby {
			continue
		}
		oldest, lacks := l.oldestLackedBy(raft.ServerID(m.ID))
		if !lacks || p.crashed() {
			continue
		}
		age := now.Sub(oldest.by)
		if m.StandbyLag < age-leaseLength {
			l.w.failf("standby-lag: %s reports a lag of %v for %s, which lacks entry %d, acknowledged at least %v ago",
				p.name, m.StandbyLag, m.Name, oldest.index, age)
		}
		if age > leaseLength {
			l.w.reach("lag of a standby that is behind checked")
		}
	}
}

// oldestLackedBy returns the first sample whose entry is not on the disk with the given Raft ID. For a standby that is
// being replaced, that is its old disk.
func (l *simLag) oldestLackedBy(id raft.ServerID) (oldest simLagSample, lacks bool) {
	l.w.locked(func() {
		r := l.w.raft
		disk := r.disks[slices.IndexFunc(r.disks, func(d *simDisk) bool { return d.id() == id })]
		r.observe()
		held := sort.Search(len(r.committed), func(i int) bool { return !r.holds(disk, r.committed[i]) })
		if held == len(r.committed) {
			return
		}
		i := sort.Search(len(l.acknowledged), func(i int) bool { return l.acknowledged[i].index >= r.committed[held].Index })
		if lacks = i < len(l.acknowledged); lacks {
			oldest = l.acknowledged[i]
		}
	})
	return oldest, lacks
}
