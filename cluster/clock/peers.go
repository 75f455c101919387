package clock

import (
	"context"
	"maps"
	"slices"
	"time"
)

// wallFresh is how long a peer's reported wall clock stays usable after its ping response.
const wallFresh = 3 * time.Second

// confirmedApart is how much older than the newest confirmation an estimate's confirmation may be for the estimate to
// count. In that time, a slowing leader falls 0.5 ms behind the estimate, which the padding of timeouts covers.
const confirmedApart = int64(time.Second)

// Reading holds the clock values that a node includes in a ping response.
type Reading struct {
	Wall      int64  // wall clock, in ns since the Unix epoch
	Elapsed   int64  // monotonic clock, in ns since a machine-specific origin
	Estimate  int64  // estimate of cluster time, in ns since the Unix epoch; 0 if there is none
	Confirmed int64  // latest cluster time known to come from a leader with a majority, in ns
	Term      uint64 // term of the leader that Estimate follows
	Leads     bool   // whether the responding node is itself the leader of Term
}

// peerClock holds what this node knows about a peer's clocks.
type peerClock struct {
	heardAt   time.Duration // local monotonic time of the peer's last ping response
	wallAhead int64         // peer's wall clock minus the local monotonic clock, in ns
	estimate  int64         // lower bound on the peer's cluster time at heardAt, in ns; 0 if it had none
	confirmed int64
	pace      peerPace
}

const (
	// consultFor is how long a new leader without an estimate of cluster time tries to read a majority of wall clocks.
	consultFor = 3 * time.Second

	// consultEvery is the delay between those tries, since a failed connection is not redialed immediately.
	consultEvery = 20 * time.Millisecond
)

// Consult must precede Lead. It calls ask, which pings all peers, until some node has an estimate, a majority of wall
// clocks is known, or consultFor has passed. After a full restart, the first leader may have won its election before
// hearing its peers' time, and its own wall clock may be the wrong one.
func (c *Clock) Consult(ctx context.Context, ask func(context.Context)) {
	began := c.elapsed()
	for ask(ctx); !c.isInformed() && c.elapsed()-began < consultFor; ask(ctx) {
		select {
		case <-time.After(consultEvery):
		case <-ctx.Done():
			return
		}
	}
}

// isInformed reports whether an estimate of cluster time, or a majority of the wall clocks, is available.
func (c *Clock) isInformed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.elapsed()
	_, known := c.largestEstimate(now)
	return known || len(c.walls(now)) > c.nodes/2
}

// SetPeers sets the other members whose clocks count, and discards the readings of all nodes not in names.
func (c *Clock) SetPeers(names []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes = 1 + len(names)
	maps.DeleteFunc(c.peers, func(name string, _ *peerClock) bool { return !slices.Contains(names, name) })
}

// Reading returns this node's clock values for a ping response.
func (c *Clock) Reading() Reading {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := Reading{Wall: c.wall().UnixNano(), Elapsed: int64(c.elapsed())}
	if c.role != clockUnset {
		r.Estimate, r.Term, r.Leads = c.read(), c.term, c.role == clockLeads
		r.Confirmed = c.confirmed
	}
	return r
}

// Heard records the Reading in the named peer's ping response. The arguments sent and received are the local monotonic
// times at which the ping was sent and the response arrived.
func (c *Clock) Heard(peer string, r Reading, sent, received time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.peers[peer]
	if p == nil {
		p = &peerClock{}
		c.peers[peer] = p
	}
	if received < p.heardAt || received < sent {
		return // a newer response has already been recorded
	}
	p.wallAhead = c.placeWall(p, r.Wall, sent, received)
	p.heardAt, p.estimate, p.confirmed = received, r.Estimate, r.Confirmed
	p.pace.measure(time.Duration(r.Elapsed), sent, received)
	c.correctPace(received)
	if r.Leads && r.Estimate != 0 {
		c.follow(r, sent, received)
	}
}

// placeWall estimates a peer's wall clock minus the local monotonic clock, given that the peer read wall between sent
// and received. Within those bounds, it prefers agreement with the local wall clock, and then the previous estimate, so
// that slow responses do not make wall clocks appear to differ.
func (c *Clock) placeWall(p *peerClock, wall int64, sent, received time.Duration) int64 {
	low, high := wall-int64(received), wall-int64(sent)
	own := c.wall().UnixNano() - int64(c.elapsed())
	switch {
	case own >= low && own <= high:
		return own
	case received-p.heardAt <= wallFresh:
		return min(max(p.wallAhead, low), high)
	}
	return low + (high-low)/2
}

// follow adopts the time that a leader reported, unless a leader of a later term is known.
//
// The leader read its clock between sent and received. Assuming received makes the estimate late rather than early. An
// existing estimate that fits the interval is kept, so that slow responses do not set it back further.
func (c *Clock) follow(r Reading, sent, received time.Duration) {
	known := c.role != clockUnset
	if known && (r.Term < c.term || r.Term == c.term && c.role == clockLeads) {
		return
	}
	c.confirmed = r.Confirmed
	if known && r.Term == c.term {
		if t := c.at(received); t >= r.Estimate && t <= r.Estimate+int64(received-sent) {
			return
		}
	}
	c.role, c.term = clockFollows, r.Term
	c.base, c.baseAt, c.rate = r.Estimate, received, c.pace
}

// largestEstimate returns the largest estimate of cluster time among this node and its peers, at monotonic time now,
// and whether any exists. It ignores estimates that were confirmed long before the newest confirmation, because the
// leader may have slowed down since.
func (c *Clock) largestEstimate(now time.Duration) (largest int64, known bool) {
	confirmed := c.confirmed
	for _, p := range c.peers {
		confirmed = max(confirmed, p.confirmed)
	}
	if c.role != clockUnset && c.confirmed >= confirmed-confirmedApart {
		largest, known = c.at(now), true
	}
	for _, p := range c.peers {
		if p.estimate != 0 && p.confirmed >= confirmed-confirmedApart {
			largest, known = max(largest, p.estimate+scale(int64(now-p.heardAt), c.pace)), true
		}
	}
	return largest, known
}

// walls returns the wall clocks of this node and of recently heard peers at monotonic time now, in ns and in ascending
// order. The slice is valid until the next call.
func (c *Clock) walls(now time.Duration) []int64 {
	walls := append(c.sorted[:0], c.wall().UnixNano())
	for _, p := range c.peers {
		if now-p.heardAt <= wallFresh {
			walls = append(walls, p.wallAhead+int64(now))
		}
	}
	slices.Sort(walls)
	c.sorted = walls
	return walls
}

// PeerOffset returns how far a peer's wall clock is ahead of cluster time, or false if the peer has not responded
// recently.
func (c *Clock) PeerOffset(peer string) (time.Duration, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p, now := c.peers[peer], c.elapsed()
	if p == nil || now-p.heardAt > wallFresh {
		return 0, false
	}
	return time.Duration(p.wallAhead + int64(now) - c.read()), true
}
