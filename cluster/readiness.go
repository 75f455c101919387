package cluster

import (
	"cmp"
	"fmt"
	"sync"
	"time"
)

const (
	// leaderGrace is how long a member stays ready after losing its leader. An election takes less time, and requests
	// wait for it. If all members were unready meanwhile, a load balancer would return errors instead.
	leaderGrace = 3 * time.Second

	// lagGrace is how long a member may take to reach the leader's reported applied index before it becomes unready.
	lagGrace = 5 * time.Second
)

// readiness tracks whether a member keeps up with the leader, based on the leader's ping responses. It is safe for
// concurrent use.
type readiness struct {
	elapsed func() time.Duration

	mu       sync.Mutex
	seen     bool          // a leader has been seen since startup
	leaderAt time.Duration // when a leader was last seen
	caughtUp bool
	ever     bool   // caughtUp has been true at some time since startup
	goal     uint64 // the leader's applied index at goalAt; 0 once this node has reached it
	goalAt   time.Duration
}

// led records that this node is the leader, and is therefore caught up.
func (r *readiness) led() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.seen, r.leaderAt, r.caughtUp, r.goal = true, r.elapsed(), true, 0
	r.ever = true
}

// heard records a ping response from the leader, given the leader's applied index and this node's own.
func (r *readiness) heard(leader, own uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.elapsed()
	r.seen, r.leaderAt = true, now
	if r.goal != 0 && own >= r.goal {
		// Reaching an old goal, such as one from before a snapshot transfer that took minutes, does not prove that the
		// node is caught up now.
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

// diskReason describes a low disk as a possible cause of unreadiness: data from the leader, such as a snapshot, may not
// fit. installed is the result of the last snapshot installation. It returns "" if the disk has enough space.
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

// reasons returns why a follower is not ready.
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

// Ready reports whether the node can serve requests, with the reasons if it cannot. A ready node is a member of a
// cluster that has a leader and commits entries, has caught up, and is not draining.
func (n *Node) Ready() (bool, []string) {
	reasons := n.ownReasons()
	if stall := n.commitStall(); stall != "" {
		reasons = append(reasons, stall)
	}
	return len(reasons) == 0, reasons
}

// ownReasons returns why this node is not ready, omitting a commit stall, which affects all nodes. Members judge each
// other by these reasons, because draining or removing a node may be what ends the stall.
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
	if n.group.isCheckingFence() {
		reasons = append(reasons, "checking whether a standby has taken over")
	}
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
	if n.isStranded() {
		reasons = append(reasons, failoverAdvice)
	}
	if n.unreached.Load() {
		reasons = append(reasons, fmt.Sprintf("the leader cannot reach this node at %s, its address in --cluster", n.members.self.Address))
	}
	if s, _ := n.members.roster().named(n.config.NodeName); s.id == n.group.id && s.Address != "" && s.Target != n.members.self {
		reasons = append(reasons, fmt.Sprintf("this node is registered at %s: if it has moved, run %s", s.Address, memberCommandElsewhere(MoveMember, n.members.self)))
	}
	return reasons
}

// shortOfDisk returns diskReason for this node's latest disk reading.
func (n *Node) shortOfDisk() string {
	var installed error
	if last := n.group.installed.Load(); last != nil {
		installed = *last
	}
	return diskReason(n.gauges.read(), n.config.DiskReserve, installed)
}

// sessionless returns a reason for unreadiness if the gateway has no open session.
func (n *Node) sessionless() []string {
	if n.gateway == nil || n.gateway.ready() {
		return nil
	}
	return []string{"session not open"}
}
