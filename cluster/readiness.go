package cluster

import (
	"cmp"
	"fmt"
	"sync"
	"time"
)

const (
	// leaderGrace is how long a member that has lost its leader still counts as
	// ready. An election takes less, and requests wait for its end: if all members
	// were unready meanwhile, a load balancer would answer errors itself.
	leaderGrace = 3 * time.Second

	// lagGrace is how far a member may be behind its leader, in time.
	lagGrace = 5 * time.Second
)

// readiness tells whether a member keeps up with a leader, from what the leader
// says in its pongs. It is safe for concurrent use.
type readiness struct {
	elapsed func() time.Duration

	mu       sync.Mutex
	seen     bool          // a leader, ever
	leaderAt time.Duration // when it was seen last
	caughtUp bool
	ever     bool   // caughtUp has been true
	goal     uint64 // index that the leader had applied at goalAt; 0: reached
	goalAt   time.Duration
}

// led notes that this node is the leader, which has applied all that there is.
func (r *readiness) led() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.seen, r.leaderAt, r.caughtUp, r.goal = true, r.elapsed(), true, 0
	r.ever = true
}

// heard notes that the leader has said what it has applied, and what this node has
// applied.
func (r *readiness) heard(leader, own uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.elapsed()
	r.seen, r.leaderAt = true, now
	if r.goal != 0 && own >= r.goal {
		// A goal of long ago, such as one from before a snapshot that took minutes,
		// says nothing about now.
		r.caughtUp = r.caughtUp || now-r.goalAt <= lagGrace
		r.ever = r.ever || r.caughtUp
		r.goal = 0
	}
	switch {
	case r.goal == 0:
		r.goal, r.goalAt = leader, now
	case now-r.goalAt > lagGrace:
		r.caughtUp = false
	}
}

func (r *readiness) hasCaughtUp() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.ever
}

// diskReason is what a member that is not ready says of a disk that is short: what it
// takes from the leader, such as a snapshot, may not fit. Installed is how the last
// installation of a snapshot ended. It is empty if the disk has room.
func diskReason(r reading, reserve int64, installed error) string {
	if !r.lowDisk {
		return ""
	}
	reason := fmt.Sprintf("the disk has %.1f MiB free, below the reserve of %.1f MiB: free disk space", inMiB(r.free), inMiB(reserve))
	if r.broken {
		reason = "free disk space cannot be determined"
	}
	if installed != nil {
		reason += "; the leader's snapshot could not be stored: " + installed.Error()
	}
	return reason
}

func inMiB(n int64) float64 { return float64(n) / (1 << 20) }

// reasons is why a member that does not lead is not ready.
func (r *readiness) reasons() (why []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.seen || r.elapsed()-r.leaderAt > leaderGrace {
		why = append(why, "no leader")
	}
	if !r.caughtUp {
		why = append(why, "catching up with the leader")
	}
	return why
}

// Ready reports whether the node serves: it is a member of a cluster that has a
// leader and commits, has applied its log, and is not draining. If not, it says why.
func (n *Node) Ready() (bool, []string) {
	reasons := n.ownReasons()
	if stall := n.commitStall(); stall != "" {
		reasons = append(reasons, stall)
	}
	return len(reasons) == 0, reasons
}

// ownReasons leaves out a commit stall, which concerns all nodes. Members judge each other by
// these reasons: a drain or a removal may be what ends the stall.
func (n *Node) ownReasons() []string {
	reasons := n.unready()
	if stall := cmp.Or(n.machineStall(), n.readStall()); stall != "" {
		reasons = append(reasons, stall)
	}
	if n.departure.lasts(n.config.Elapsed()) && !n.group.isRemoved() {
		reasons = append(reasons, "about to be removed")
	}
	if err := n.Keyring().Check(n.Identities()); err != nil {
		reasons = append(reasons, err.Error())
	}
	if n.draining.Load() {
		reasons = append(reasons, "draining")
	}
	return reasons
}

func (n *Node) unready() []string {
	leading := n.group.leading.Load()
	switch {
	case n.group.isRemoved():
		return []string{n.removedReason()}
	case leading:
		n.readiness.led()
		return n.sessionless()
	case n.bootstrapper == nil:
		return []string{"no leader"}
	}
	if obstacle := n.bootstrapper.waitsFor(); obstacle != "" {
		return []string{obstacle}
	}
	if err := n.group.outdated(); err != nil {
		return []string{err.Error()}
	}
	if !n.stores.Upgraded() {
		return append(n.strangers(), format1Advice)
	}
	reasons := append(n.readiness.reasons(), n.sessionless()...)
	if n.stores.Identity().Joining {
		reasons = append(reasons, "joining the cluster")
	}
	if len(reasons) == 0 {
		return nil
	}
	if reason := n.shortOfDisk(); reason != "" {
		reasons = append(reasons, reason)
	}
	reasons = append(reasons, n.strangers()...)
	if n.unreached.Load() {
		reasons = append(reasons, fmt.Sprintf("the leader cannot reach this node at %s, its address in --cluster", n.members.self.Address))
	}
	if s, _ := n.members.roster().named(n.config.NodeName); s.id == n.group.id && s.Address != "" && s.Target != n.members.self {
		reasons = append(reasons, fmt.Sprintf("this node is registered at %s: if it has moved, run %s", s.Address, memberCommandElsewhere(MoveMember, n.members.self)))
	}
	return reasons
}

// shortOfDisk is diskReason of this node as of now.
func (n *Node) shortOfDisk() string {
	var installed error
	if last := n.group.installed.Load(); last != nil {
		installed = *last
	}
	return diskReason(n.gauges.read(), n.config.DiskReserve, installed)
}

// sessionless says that a member cannot number its operations yet.
func (n *Node) sessionless() []string {
	if n.gateway == nil || n.gateway.ready() {
		return nil
	}
	return []string{"session not open"}
}
