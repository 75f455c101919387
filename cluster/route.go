package cluster

import (
	"log/slog"
	"time"

	"holdfast.internal/cluster/peer"
)

// deafAfter is how long the leader may fail to respond to pings before this node looks for a route through another
// member.
const deafAfter = 2 * time.Second

// route is how this node reaches the leader.
type route struct {
	leader peer.Target
	via    peer.Target // member that relays requests; zero if they go directly to the leader
	here   bool        // the leader is this node
	known  bool        // a leader is known
}

// to returns the member to send requests to: the relay if there is one, and otherwise the leader.
func (r route) to() peer.Target {
	if r.via.Name != "" {
		return r.via
	}
	return r.leader
}

// route returns the current route to the leader.
func (g *gateway) route() route {
	leader, term, known := g.leader()
	if known && leader.Name == g.node {
		return route{leader: leader, here: true, known: true}
	}
	g.members.suggest(leader) // a member that has moved can be elected before the others know its address
	return g.members.route(leader.Name, term, known)
}

// route returns the route to a remote leader, given the leader and term that the local Raft knows. A node whose link to
// the leader is cut, in either direction, cannot win an election while the others hear that leader, so it relays its
// requests through one of them.
func (m *members) route(leader string, term uint64, known bool) route {
	target, err := m.target(leader)
	direct := route{leader: target, known: known && err == nil}
	if direct.known && !m.isDeaf(leader) {
		return direct
	}
	told, ok := m.led(term)
	if !ok || direct.known && told.Leader != leader {
		return direct
	}
	to, err := m.target(told.Leader)
	by, byErr := m.target(told.Name)
	switch {
	case err != nil || byErr != nil:
		return direct
	case to == by:
		return route{leader: to, known: true}
	}
	return route{leader: to, via: by, known: true}
}

// isDeaf reports whether a member that once responded to pings has not done so for deafAfter.
func (m *members) isDeaf(name string) bool {
	r, ok := m.newest(name)
	return ok && m.elapsed()-r.at > deafAfter
}

// led returns the ping response that names the leader of the newest term, not older than term, ignoring members that
// are down or that name this node. It prefers the leader's own response. That response stays fresh for longer than an
// election takes, so requests are relayed only if a link is cut. Next it prefers a voter, because a standby may be far
// away.
func (m *members) led(term uint64) (newest pong, ok bool) {
	seats := m.roster()
	for _, p := range m.up() {
		if p.Leader == "" || p.Leader == m.self.Name || p.Term < term {
			continue
		}
		isNearer := !newest.Leads && !seats.votes(newest.Name) && seats.votes(p.Name)
		if !ok || p.Term > newest.Term || p.Term == newest.Term && (p.Leads || isNearer) {
			newest, ok = p, true
		}
	}
	return newest, ok
}

// detourNotice is how long requests must be relayed before that is logged. A node that has just started may learn of
// the leader from another member before it reaches the leader itself.
const detourNotice = time.Second

// detour logs when requests start and stop being relayed through another member.
type detour struct {
	log      *slog.Logger
	straight time.Duration // last time at which requests were not relayed
	told     bool
}

// note records the current route, and logs if relaying has started or stopped.
func (d *detour) note(r route, now time.Duration) {
	if r.via.Name == "" {
		d.straight = now
		if d.told && r.known {
			d.told = false
			d.log.Info("leader is directly reachable", "leader", r.leader.Name)
		}
		return
	}
	if !d.told && now-d.straight >= detourNotice {
		d.told = true
		d.log.Warn("leader is not directly reachable; forwarding requests through another member", "leader", r.leader.Name, "through", r.via.Name)
	}
}
