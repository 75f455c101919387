package clock

import (
	"slices"
	"time"
)

const (
	// A monotonic clock whose rate differs from the other nodes' by more than paceFault is considered faulty. Working
	// crystals are off by at most 100 ppm.
	paceFault = 10_000 // parts per million

	// paceSpan is the shortest interval over which two clocks are compared. The ping round trips at its start and end
	// must together take at most 1/paceRoundTrips of the interval.
	paceSpan       = 4 * time.Second
	paceRoundTrips = 200

	// paceLimit is the largest rate correction that is applied.
	paceLimit = 500_000 // parts per million
)

// peerPace compares the rate of a peer's monotonic clock with the rate of this node's.
type peerPace struct {
	anchored bool
	peer     time.Duration // peer's monotonic clock at the start of the interval
	own      time.Duration // this node's monotonic clock at the start of the interval
	trip     time.Duration // round-trip time of the ping that started the interval

	last, before int64 // ppm by which the peer's clock was faster in the last two intervals
}

// measure records the peer's monotonic clock, which was read between the local monotonic times sent and received.
func (p *peerPace) measure(peer, sent, received time.Duration) {
	trip := received - sent
	own := sent + trip/2
	span, peerSpan := own-p.own, peer-p.peer
	switch {
	case !p.anchored:
	case peerSpan < 0 || span > time.Minute: // the peer rebooted or was unreachable: start over
		p.last, p.before = 0, 0
	case span < paceSpan || (trip+p.trip)*paceRoundTrips > span:
		return
	default:
		p.before, p.last = p.last, int64(peerSpan-span)*1_000_000/int64(span)
	}
	p.anchored, p.peer, p.own, p.trip = true, peer, own, trip
}

// faster returns by how many ppm the peer's clock runs faster than this node's; negative means slower. It returns 0
// unless the last two intervals agree, because a pause or suspend of either machine distorts one interval.
func (p *peerPace) faster() int64 {
	if d := p.last - p.before; d < -paceFault || d > paceFault {
		return 0
	}
	return p.last
}

// correctPace corrects the rate of this node's monotonic clock if it differs from the lower median of all clocks,
// including its own. With only one peer, the clock can only be slowed down, so timeouts expire late, never early.
func (c *Clock) correctPace(now time.Duration) {
	paces := make([]int64, 1, 8) // the first element is this node's own relative rate, 0
	for _, p := range c.peers {
		if now-p.heardAt <= wallFresh {
			paces = append(paces, p.pace.faster())
		}
	}
	slices.Sort(paces)
	pace := min(max(paces[(len(paces)-1)/2], -paceLimit), paceLimit)
	if pace > -paceFault && pace < paceFault {
		pace = 0
	}
	if pace == c.pace {
		return
	}
	if c.pace == 0 || pace == 0 {
		c.log.Warn("correcting for the clock drift of this machine", "ppm", pace)
	}
	c.base, c.baseAt, c.rate = c.at(now), now, c.rate-c.pace+pace
	c.pace = pace
}
