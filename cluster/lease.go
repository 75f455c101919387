package cluster

import (
	"sync"
	"sync/atomic"
	"time"
)

// lease tells how long ago a majority was certainly behind this leader. Raft's own
// lease does not tell: it counts answers that sat in a socket while the process
// was stopped. Here time counts from when the question was sent: a committed entry
// proves the leadership at the time of its proposal, and so does the pong of a
// follower at the time of its ping.
type lease struct {
	elapsed  func() time.Duration
	majority func(agrees func(name string) bool) bool

	mu       sync.Mutex
	followed map[string]time.Duration // by member: when it certainly followed
	proven   atomic.Int64             // the newest proof, ns by elapsed
}

// leaseLength is how old a proof may be for an empty answer that is not in the log, and
// so how old the answer may be: at the time of the proof this leader knew of all that
// was committed, though another one may lead a moment later.
const leaseLength = raftTimeout

func newLease(elapsed func() time.Duration, majority func(agrees func(name string) bool) bool) *lease {
	l := &lease{elapsed: elapsed, majority: majority, followed: map[string]time.Duration{}}
	l.proven.Store(int64(-time.Hour))
	return l
}

// holds reports whether the proof is fresh. A nil lease, of a node that is alone,
// always holds, and so does that of the only voter.
func (l *lease) holds() bool {
	return l == nil || int64(l.elapsed())-l.proven.Load() < int64(leaseLength) || l.majority(nobody)
}

// prove notes that this node led at a time.
func (l *lease) prove(at time.Duration) {
	for known := l.proven.Load(); int64(at) > known; known = l.proven.Load() {
		if l.proven.CompareAndSwap(known, int64(at)) {
			return
		}
	}
}

// follows notes that a member followed this leader at a time.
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

// since tells of a member whether it followed at t or later. The caller holds mu.
func (l *lease) since(t time.Duration) func(string) bool {
	return func(member string) bool {
		at, ok := l.followed[member]
		return ok && at >= t
	}
}

// begin forgets who followed in earlier terms.
func (l *lease) begin() {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.followed)
}
