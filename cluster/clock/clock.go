package clock

import (
	"log/slog"
	"sync"
	"time"

	"holdfast.internal/sqs"
)

const (
	// maxRate is how much faster or slower than real time cluster time may run while it is slewed toward the wall
	// clocks. sqs.Time.WindowEnd pads timeouts to allow for it.
	maxRate = 500 // parts per million

	// steerEvery is how often the slew rate is recomputed. The rate is constant in between, so time never decreases.
	steerEvery = 10 * time.Millisecond

	// If a majority of wall clocks stay more than stepGap ahead of cluster time for stepAfter, they are assumed to be
	// right (the machines were paused, or their clocks were set), and cluster time steps forward once.
	stepGap   = 5 * time.Second
	stepAfter = 10 * time.Second

	// maxLag caps the result of Lag, and so limits how much an outdated lag can delay timeouts after a cold start.
	maxLag = time.Second

	// loudGap is the downtime above which a cold start is logged as a warning.
	loudGap = time.Hour
)

// clockRole identifies where a Clock gets its time from.
type clockRole byte

const (
	clockUnset   clockRole = iota // no leader heard from yet; uses the local wall clock
	clockFollows                  // follows the time last reported by the leader of Clock.term
	clockLeads                    // this node leads, and its time is stamped on entries
)

// Clock holds cluster time on the leader, and an estimate of it on other members. Visibility timeouts, delays and
// retention are measured in cluster time, so it must survive leader changes and must not jump with a wall clock.
//
// Invariant: the time stamped on entries never decreases, and runs within maxRate of real time, except for a logged
// step.
//
//   - The leader advances cluster time with its monotonic clock (elapsed), and slews it toward the lower median of the
//     recently reported wall clocks, so that a minority of wrong clocks cannot move it. Without a majority of wall
//     clocks, it does not slew. It steps only forward, after a majority has been far ahead for stepAfter (see steer).
//   - A follower takes the time in the leader's ping response as of the moment that the response arrived, so its
//     estimate errs on the late side, by at most one round trip (see follow).
//   - A new leader continues from the largest recently confirmed estimate of any member, and never from before the time
//     of the state. Only a leader with a majority confirms its time, so an isolated leader cannot bring its time back
//     into the cluster. If no member has an estimate, the leader starts from the wall clocks (see Lead).
//   - Every node compares the rate of its monotonic clock with its peers', and corrects a faulty rate, which could
//     otherwise expire every timeout early while that node leads (see correctPace).
//
// Clock is safe for concurrent use. In the lock order, mu comes last: callers may hold the locks of the long-poll
// queue, the state machine or the member list, and Clock calls only wall, elapsed and the logger while it holds mu.
type Clock struct {
	wall    func() time.Time     // wall clock; may jump in either direction
	elapsed func() time.Duration // monotonic clock with an arbitrary origin
	nodes   int                  // number of nodes in the cluster, including this one
	log     *slog.Logger

	mu        sync.Mutex
	role      clockRole
	term      uint64        // Raft term of the leader whose time this clock holds
	base      int64         // cluster time at baseAt, in ns since the Unix epoch
	baseAt    time.Duration // value of elapsed when base was set
	rate      int64         // ppm to add to the time elapsed since baseAt; includes pace
	pace      int64         // ppm that correct a faulty rate of the local monotonic clock
	gap       wallGap
	lastRead  int64 // last time returned as leader, in ns; later readings are never lower
	confirmed int64 // latest cluster time known to come from a leader with a majority, in ns
	peers     map[string]*peerClock
	sorted    []int64 // buffer that the walls method reuses for its result
}

// New returns a clock for one node of a cluster of the given size. The clock reports wall clock time until Lead is
// called or Heard receives a leader's Reading.
func New(wall func() time.Time, elapsed func() time.Duration, nodes int, log *slog.Logger) *Clock {
	return &Clock{wall: wall, elapsed: elapsed, nodes: nodes, log: log, peers: map[string]*peerClock{}}
}

// Lead makes this clock the source of cluster time for the given Raft term. Call it after Consult, after all entries of
// earlier terms have been applied, and before any entry is stamped. The argument state is the time of the replicated
// state, which is zero before bootstrap, and lag is the Lag that the previous leader recorded.
//
// Cluster time continues from the largest estimate among this node and its peers. If no node has an estimate, all
// processes have restarted (a cold start), and time continues from the lower median of the available wall clocks minus
// lag. In either case, it never starts before state.
func (c *Clock) Lead(state sqs.Time, lag time.Duration, term uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.elapsed()
	from := int64(state) * int64(time.Millisecond)
	t, known := c.largestEstimate(now)
	if !known {
		t = c.coldStart(from, now) - int64(lag)
	}
	c.base, c.baseAt, c.rate = max(t, from), now, c.pace
	c.role, c.term, c.gap = clockLeads, term, wallGap{}
	c.lastRead, c.confirmed = c.base, c.base
}

// Lag returns how far cluster time is behind the wall clocks, in whole milliseconds. Each leader change may add the
// latency of one ping response, and slewing removes the lag at maxRate. A cold start preserves the lag, because
// catching up at once would make all running timeouts expire early.
func (c *Clock) Lag() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.elapsed()
	walls := c.walls(now)
	return min(max(time.Duration(walls[(len(walls)-1)/2]-c.at(now)), 0), maxLag).Round(time.Millisecond)
}

// coldStart returns the lower median of the wall clocks, for use when no node has an estimate. It warns if the gap from
// the state's time affects visibility timeouts, delays and retention.
func (c *Clock) coldStart(state int64, now time.Duration) int64 {
	walls := c.walls(now)
	wall := walls[(len(walls)-1)/2]
	gap := time.Duration(wall - state)
	switch {
	case state == 0:
	case gap > loudGap:
		c.log.Warn("cluster time jumped forward after a full restart: the downtime counts toward visibility timeouts, delays and retention",
			"gap", gap, "walls", len(walls))
	case gap < 0:
		c.log.Warn("cluster time is ahead of the wall clocks and will run slower until they match", "gap", gap, "walls", len(walls))
	}
	return wall
}

// Now returns cluster time. On the leader, it is the time to stamp on an entry, and never decreases. On other nodes, it
// is an estimate.
func (c *Clock) Now() sqs.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return sqs.Time(c.read() / int64(time.Millisecond))
}

// read is like Now, but returns nanoseconds. The caller holds mu.
func (c *Clock) read() int64 {
	if c.role == clockUnset {
		return c.wall().UnixNano()
	}
	at := c.elapsed()
	t := c.at(at)
	if c.role == clockFollows {
		return t
	}
	if at-c.baseAt >= steerEvery {
		t = c.steer(t, at)
	}
	c.lastRead = max(c.lastRead, t)
	return c.lastRead
}

// Offset returns how far this node's wall clock is ahead of cluster time, and the current rate adjustment in ppm.
func (c *Clock) Offset() (ahead time.Duration, rate int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Duration(c.wall().UnixNano() - c.read()), c.rate
}

// at returns the cluster time, in ns, that corresponds to the monotonic clock reading e.
func (c *Clock) at(e time.Duration) int64 {
	return c.base + scale(int64(e-c.baseAt), c.rate)
}

// scale returns d increased by ppm parts per million.
func scale(d, ppm int64) int64 {
	return d + d/1_000_000*ppm + d%1_000_000*ppm/1_000_000
}

// steer rebases the clock on cluster time t at monotonic time now, and recomputes the slew rate. It returns t plus any
// forward step.
func (c *Clock) steer(t int64, now time.Duration) int64 {
	walls := c.walls(now)
	majority := c.nodes/2 + 1
	gap := time.Duration(0) // do not slew without a majority of wall clocks
	if len(walls) >= majority {
		gap = time.Duration(walls[(len(walls)-1)/2] - t)
		agreed := time.Duration(walls[len(walls)-majority] - t)
		if step := c.gap.lasts(agreed, now); step > 0 {
			c.log.Warn("cluster time stepped forward to match the wall clocks", "gap", step, "walls", len(walls))
			t += int64(step)
			gap -= step
		}
		c.confirmed = t
	} else {
		c.gap = wallGap{}
	}
	// Slew by 1 ppm per µs of gap, which closes a small gap in about a second. A gap of 0.5 ms or more gets maxRate.
	c.base, c.baseAt = t, now
	c.rate = min(max(gap.Microseconds(), -maxRate), maxRate) + c.pace
	return t
}

// wallGap tracks a period in which a majority of the wall clocks are more than stepGap ahead of cluster time.
type wallGap struct {
	open  bool
	since time.Duration // monotonic time at which the period began
	least time.Duration // smallest gap seen during the period
}

// lasts records the current gap and returns how far to step cluster time forward. The result is zero until the gap has
// exceeded stepGap for stepAfter.
func (g *wallGap) lasts(gap, now time.Duration) time.Duration {
	switch {
	case gap <= stepGap:
		*g = wallGap{}
	case !g.open:
		*g = wallGap{open: true, since: now, least: gap}
	default:
		g.least = min(g.least, gap)
		if now-g.since >= stepAfter {
			step := g.least
			*g = wallGap{}
			return step
		}
	}
	return 0
}
