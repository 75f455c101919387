package cluster

import (
	"sync"
	"sync/atomic"
	"time"
)

// lease tracks the latest time at which a majority certainly followed this leader. Raft's own lease is not enough,
// because it counts responses that sat in a socket while the process was paused. This lease counts from when the
// request was sent: a committed entry proves leadership as of its proposal, and a follower's ping response as of the
// ping.
type lease struct {
	elapsed  func() time.Duration
	majority func(agrees func(name string) bool) bool

	mu       sync.Mutex
	followed map[string]time.Duration // latest time at which each member certainly followed this leader
	proven   atomic.Int64             // latest time of proven leadership, in ns on the elapsed clock
}

// leaseLength is the maximum age of the proof of leadership that allows an empty receive without a log entry. It also
// bounds how stale that response can be: at the time of the proof this leader knew all committed entries, although
// another node may have been elected since.
const leaseLength = raftTimeout

func newLease(elapsed func() time.Duration, majority func(agrees func(name string) bool) bool) *lease {
	l := &lease{elapsed: elapsed, majority: majority, followed: map[string]time.Duration{}}
	l.proven.Store(int64(-time.Hour))
	return l
}

// holds reports whether the lease is valid. It always is on a single node, whose lease is nil, and for the only voter.
func (l *lease) holds() bool {
	return l == nil || int64(l.elapsed())-l.proven.Load() < int64(leaseLength) || l.majority(nobody)
}

// prove records that this node was the leader at the given time.
func (l *lease) prove(at time.Duration) {
	for known := l.proven.Load(); int64(at) > known; known = l.proven.Load() {
		if l.proven.CompareAndSwap(known, int64(at)) {
			return
		}
	}
}

// follows records that a member followed this leader at the given time, and renews the lease if that completes a
// majority.
func (l *lease) follows(member string, at time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.followed[member] = max(at, l.followed[member])
	for _, t := range l.followed {
		if t <= at && l.majority(l.since(t)) {
			l.prove(t)
		}
	}
}

// since returns a predicate that reports whether a member followed this leader at t or later. The caller holds mu.
func (l *lease) since(t time.Duration) func(string) bool {
	return func(member string) bool {
		at, ok := l.followed[member]
		return ok && at >= t
	}
}

// begin discards the followers' confirmations from earlier terms.
func (l *lease) begin() {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.followed)
}
