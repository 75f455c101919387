package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/clock"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

const (
	// pingEvery is how often each other member is pinged for its status.
	pingEvery = 250 * time.Millisecond

	// pingTimeout is the timeout of one ping.
	pingTimeout = time.Second

	// pingGrace is how long to wait before warning about a member that has never responded. Nodes that are started
	// together do not all come up at once.
	pingGrace = 5 * time.Second

	// freshTimeout is how long a new leader waits for the other members' estimates of cluster time.
	freshTimeout = 250 * time.Millisecond
)

// pong is a member's response to a ping: its current status.
type pong struct {
	Name      string `json:"name"`
	RaftID    string `json:"raft_id"`
	ClusterID string `json:"cluster_id"`
	Version   string `json:"version"`
	Term      uint64 `json:"term"`
	Leader    string `json:"leader,omitempty"` // the leader that the member knows
	Leads     bool   `json:"leads,omitempty"`  // the member is serving as the leader
	Commit    uint64 `json:"commit"`
	Applied   uint64 `json:"applied"`
	Last      uint64 `json:"last"`
	FreeDisk  int64  `json:"free_disk"`           // bytes
	Reserve   int64  `json:"reserve,omitempty"`   // disk reserve, in bytes
	LowDisk   bool   `json:"low_disk,omitempty"`  // free space is below the reserve
	DiskRoom  *int64 `json:"disk_room,omitempty"` // reading.room; nil from older releases
	Ready     bool   `json:"ready,omitempty"`     // readiness, ignoring any commit stall
	Draining  bool   `json:"draining,omitempty"`
	Stall     string `json:"stall,omitempty"` // set by a leader: why it cannot commit
	Unfit     string `json:"unfit,omitempty"` // why the member should not lead (see whyNotLead)

	Memory int64 `json:"memory,omitempty"` // the member's memory limit, in bytes (see bodyLimit)

	Ports    []string                `json:"ports,omitempty"` // the member's peer and admin ports
	Supports uint32                  `json:"supports"`        // newest state version that the member's binary supports
	InForce  uint32                  `json:"in_force"`        // state version of the member's applied state
	Mark     raftfsm.Mark            `json:"mark"`            // newest entry that the member knows to be committed
	Clock    clock.Reading           `json:"clock"`
	Digests  []raftfsm.IndexedDigest `json:"digests,omitempty"` // recent digests of the member's state

	MasterKeys []string     `json:"master_keys,omitempty"` // fingerprints of the loaded master keys
	KeyFile    keyFileState `json:"key_file,omitzero"`
	Encrypted  bool         `json:"encrypted,omitempty"`   // the member's data directory is encrypted
	Console    string       `json:"console,omitempty"`     // address of the member's web console (Config.Console)
	EnforcedAt uint64       `json:"enforced_at,omitempty"` // applied index if the member enforces access, or else 0 (see peerAccess)

	SigningPercent int `json:"signing_percent,omitempty"` // see MemberStatus

	RecoveryPoints map[raft.ServerID]sqs.Time `json:"recovery_points,omitempty"` // see recoveryPoints
}

// pings continuously polls all other members for their status.
type pings struct {
	members *members
	call    func(ctx context.Context, to peer.Target, method byte, request []byte) ([]byte, error)
	elapsed func() time.Duration
	applied func() uint64                              // returns this node's applied index
	heard   func(p pong, sent, received time.Duration) // called for each response, with times on the elapsed clock
	log     *slog.Logger
}

func (p *pings) run(ctx context.Context) { p.members.each(ctx, p.watch) }

// watch pings one member every pingEvery until ctx is done.
func (p *pings) watch(ctx context.Context, name string) {
	ticker := time.NewTicker(pingEvery)
	defer ticker.Stop()
	c := contact{since: p.elapsed(), log: p.log}
	for {
		if to, err := p.members.target(name); err == nil {
			err = p.seek(ctx, to)
			if ctx.Err() != nil {
				return
			}
			if err != nil {
				p.members.fail(name, err)
			}
			c.to = to
			c.note(err, p.elapsed())
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}

// seek pings a member at first and, if that fails, at its other known addresses. If all fail, it prefers the error from
// a node that responded but is incompatible or belongs to another cluster.
func (p *pings) seek(ctx context.Context, first peer.Target) error {
	failure := p.ping(ctx, first)
	if failure == nil {
		return nil
	}
	for _, to := range p.members.elsewhere(first) {
		err := p.ping(ctx, to)
		if err == nil {
			p.log.Info("member responds at a different address", "member", to.Name, "address", to.Address, "before", first.Address)
			return nil
		}
		if _, foreign := peer.OtherCluster(err); foreign || peer.Misfit(err) {
			failure = err
		}
	}
	return failure
}

// contact logs each change in whether a member responds to pings.
type contact struct {
	to       peer.Target
	since    time.Duration // when pinging began, on the elapsed clock
	log      *slog.Logger
	met      bool   // the member has responded at least once
	failures int    // consecutive failed pings
	said     string // failure reason that was last logged, if any
}

// note records the result of a ping. now is on the elapsed clock.
func (c *contact) note(err error, now time.Duration) {
	if err == nil {
		if !c.met || c.failures > 0 {
			c.log.Info("member is up", "member", c.to.Name)
		}
		c.met, c.failures, c.said = true, 0, ""
		return
	}
	c.failures++
	reason := peer.Reason(err)
	switch {
	case reason == "" && c.failures == 1: // probably a broken connection; the next ping may give a better reason
		return
	case !c.met && now-c.since < pingGrace:
		c.log.Debug("member has not responded yet", "member", c.to.Name, "address", c.to.Address, "err", err)
		return
	case reason == "":
		reason = "the request timed out"
	}
	if reason != c.said {
		c.log.Warn("member does not respond", "member", c.to.Name, "address", c.to.Address, "reason", reason)
		c.said = reason
	}
}

// ping pings one member and records its response.
func (p *pings) ping(ctx context.Context, to peer.Target) error {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	sent, applied := p.elapsed(), p.applied()
	response, err := p.call(ctx, to, peer.MethodPing, nil)
	if err != nil {
		return err
	}
	received := p.elapsed()
	var pong pong
	if err := json.Unmarshal(response, &pong); err != nil {
		return fmt.Errorf("decode ping response from %s: %w", to.Name, err)
	}
	pong.Name = to.Name // the peer port has verified this name
	if s, ok := p.members.roster().named(to.Name); !ok || !s.is(pong.RaftID) {
		return errOtherDir // the connection predates a membership change
	}
	p.members.foundAt(to)
	p.members.record(pong, applied)
	p.heard(pong, sent, received)
	return nil
}

// refresh pings the other voters concurrently, and waits up to freshTimeout for their responses.
func (p *pings) refresh(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, freshTimeout)
	defer cancel()
	p.askAll(ctx, p.members.roster().voters().without(p.members.self.Name))
}

// askAll pings the given members concurrently, and returns those that responded.
func (p *pings) askAll(ctx context.Context, seats roster) roster {
	errs := make([]error, len(seats))
	var asked sync.WaitGroup
	for i, s := range seats {
		asked.Go(func() { errs[i] = p.ping(ctx, p.members.locate(s)) })
	}
	asked.Wait()
	return seats.where(func(s seat) bool { return errs[slices.Index(seats, s)] == nil })
}

// pong is the peer.Handler for pings. Like Node.heard, it must not wait for the state machine, which may be stuck.
func (n *Node) pong(_ context.Context, from string, _ []byte) []byte {
	n.members.called(from)
	raft, r := n.group.raft.Load(), n.gauges.read()
	leader, term, _ := n.group.leader()
	p := pong{
		Name: n.config.NodeName, RaftID: string(n.group.id), ClusterID: n.clusterID(), Version: n.config.Version,
		Term: term, Leader: leader.Name, Leads: n.group.leading.Load(),
		Commit: n.group.commitIndex(), Applied: n.machine.AppliedIndex(), Last: raft.LastIndex(),
		FreeDisk: r.free, Reserve: n.config.DiskReserve, LowDisk: r.lowDisk, DiskRoom: &r.room, Draining: n.mayStop(), Stall: n.ownStall(),
		Clock: n.clock.Reading(), Digests: n.machine.Digests(),
		Supports: raftfsm.StateVersion, InForce: n.machine.Version(), Mark: n.group.history().Mark(), Ports: n.config.Site.Ports,
		MasterKeys: n.Keyring().Fingerprints(), Encrypted: n.stores.Encrypted, Console: n.config.Console, EnforcedAt: n.enforcedAt(),
	}
	p.SigningPercent, p.Memory, p.RecoveryPoints = n.signingPercent(), n.config.Memory, n.recoveryPointsToReport()
	p.Ready, p.Unfit, p.KeyFile = len(n.ownReasons()) == 0, n.whyNotLead(), n.lastKeyFile()
	if p.Unfit != "" {
		// A leader of an older release ignores Unfit, but transfers only to a member with space above its reserve.
		p.FreeDisk = min(p.FreeDisk, p.Reserve)
	}
	return plainJSON(p)
}

// heard updates cluster time, the leader lease and readiness from a member's ping response, and checks for divergence.
func (n *Node) heard(p pong, sent, received time.Duration) {
	if n.group.history().Contradicts(p.Mark.History()) {
		n.port.CloseConnectionsOf(p.Name) // the gate resolves the conflict at the next handshake
		return
	}
	n.peerAccess.note(p.ClusterID, p.EnforcedAt)
	n.stores.Committed.Hear(store.Note{RaftID: p.RaftID, Term: p.Term, Committed: min(max(p.Commit, p.Mark.Index), p.Last)})
	n.updateRecoveryPoints(p)
	if n.members.roster().votes(p.Name) {
		n.clock.Heard(p.Name, p.Clock, sent, received)
	}
	if p.Leader == n.config.NodeName && p.Term == n.group.raft.Load().CurrentTerm() {
		n.group.lease.follows(p.Name, sent)
	}
	if n.members.isNewLeader(p) {
		n.group.changes.Add(1)
		n.config.Logger.Info("member is the leader", "member", p.Name, "term", p.Term)
	}
	switch {
	case n.group.leading.Load():
		n.readiness.led()
	case p.Leads:
		n.readiness.heard(p.Applied, n.machine.AppliedIndex())
		n.noticeUnreached(p.Name)
		n.group.compareSettings()
	}
	n.endIfDiverged(n.machine.Digests())
}

// noticeUnreached warns if the leader responds to this node but cannot reach it, for example because the leader dials
// an address where this node does not listen.
func (n *Node) noticeUnreached(leader string) {
	unreached := n.members.isUnreachedBy(leader)
	if n.unreached.Swap(unreached) != unreached && unreached {
		n.config.Logger.Warn("the leader cannot reach this node, although this node can reach the leader", "leader", leader,
			"address", n.members.self.Address, "listens", n.config.PeerListener.Addr().String())
	}
}
