package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"holdfast.internal/cluster/clock"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
)

const (
	// pingEvery is how often each member is asked how it is.
	pingEvery = 250 * time.Millisecond

	// pingTimeout is how long it may take over the answer.
	pingTimeout = time.Second

	// pingGrace is how long a member that has never answered may take before it is
	// warned of: nodes that are started together do not come up at once.
	pingGrace = 5 * time.Second

	// freshTimeout is how long a new leader waits for what the others know of
	// cluster time.
	freshTimeout = 250 * time.Millisecond
)

// pong is what a member says of itself when it is asked.
type pong struct {
	Name      string `json:"name"`
	RaftID    string `json:"raft_id"`
	ClusterID string `json:"cluster_id"`
	Version   string `json:"version"`
	Term      uint64 `json:"term"`
	Leader    string `json:"leader,omitempty"` // as it knows
	Leads     bool   `json:"leads,omitempty"`  // and serves
	Commit    uint64 `json:"commit"`
	Applied   uint64 `json:"applied"`
	Last      uint64 `json:"last"`
	FreeDisk  int64  `json:"free_disk"`          // bytes
	Reserve   int64  `json:"reserve,omitempty"`  // of its disk, bytes
	LowDisk   bool   `json:"low_disk,omitempty"` // below its reserve
	Ready     bool   `json:"ready,omitempty"`    // but for a commit stall
	Draining  bool   `json:"draining,omitempty"`
	Stall     string `json:"stall,omitempty"` // why it cannot commit, if it is the leader
	Unfit     string `json:"unfit,omitempty"` // see whyNotLead

	Ports    []string                `json:"ports,omitempty"` // its peer and admin ports
	Supports uint32                  `json:"supports"`        // the newest state version that its program knows
	InForce  uint32                  `json:"in_force"`        // the state version, as far as it has applied
	Mark     raftfsm.Mark            `json:"mark"`            // the newest entry that it knows as committed
	Clock    clock.Reading           `json:"clock"`
	Digests  []raftfsm.IndexedDigest `json:"digests,omitempty"` // the newest of the running digest

	MasterKeys []string     `json:"master_keys,omitempty"` // their fingerprints
	KeyFile    keyFileState `json:"key_file,omitzero"`
	Encrypted  bool         `json:"encrypted,omitempty"`   // its data directory
	Console    string       `json:"console,omitempty"`     // Config.Console
	EnforcedAt uint64       `json:"enforced_at,omitempty"` // see peerAccess
}

// pings asks all other members how they are, all the time.
type pings struct {
	members *members
	call    func(ctx context.Context, to peer.Target, method byte, request []byte) ([]byte, error)
	elapsed func() time.Duration
	applied func() uint64                              // by this node
	heard   func(p pong, sent, received time.Duration) // by elapsed
	log     *slog.Logger
}

// run pings until ctx is done.
func (p *pings) run(ctx context.Context) { p.members.each(ctx, p.watch) }

// watch pings one member.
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

// seek pings a member, and if it does not answer, wherever else it may be. Of the errors
// it prefers that of a node which is there and does not fit.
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

// contact logs whether a member answers: what has changed, in a line each.
type contact struct {
	to       peer.Target
	since    time.Duration // by elapsed
	log      *slog.Logger
	met      bool   // it has answered once
	failures int    // since it did
	said     string // why it does not answer; empty if nothing was logged
}

// note takes in how a ping ended, at a time by elapsed.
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
	case reason == "" && c.failures == 1: // as its connections break; the next try may tell more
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

// ping asks one member and takes in its answer.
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
	pong.Name = to.Name // the port has checked who answers
	if s, ok := p.members.roster().named(to.Name); !ok || !s.is(pong.RaftID) {
		return errOtherDir // on a connection from before a change
	}
	p.members.foundAt(to)
	p.members.record(pong, applied)
	p.heard(pong, sent, received)
	return nil
}

// refresh asks all others at once, and returns when they have answered or their
// time is over.
func (p *pings) refresh(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, freshTimeout)
	defer cancel()
	p.askAll(ctx, p.members.roster().without(p.members.self.Name))
}

// askAll pings members at once, and returns those that have answered.
func (p *pings) askAll(ctx context.Context, seats roster) roster {
	errs := make([]error, len(seats))
	var asked sync.WaitGroup
	for i, s := range seats {
		asked.Go(func() { errs[i] = p.ping(ctx, p.members.locate(s)) })
	}
	asked.Wait()
	return seats.where(func(s seat) bool { return errs[slices.Index(seats, s)] == nil })
}

// pong is the peer.Handler of pings. Like heard, it must not wait for the state machine, which may be stuck.
func (n *Node) pong(_ context.Context, from string, _ []byte) []byte {
	n.members.called(from)
	raft, r := n.group.raft.Load(), n.gauges.read()
	leader, term, _ := n.group.leader()
	p := pong{
		Name: n.config.NodeName, RaftID: string(n.group.id), ClusterID: n.clusterID(), Version: n.config.Version,
		Term: term, Leader: leader.Name, Leads: n.group.leading.Load(),
		Commit: n.group.commitIndex(), Applied: n.machine.AppliedIndex(), Last: raft.LastIndex(),
		FreeDisk: r.free, Reserve: n.config.DiskReserve, LowDisk: r.lowDisk, Draining: n.mayStop(), Stall: n.ownStall(),
		Clock: n.clock.Reading(), Digests: n.machine.Digests(),
		Supports: raftfsm.StateVersion, InForce: n.machine.Version(), Mark: n.group.history().Mark(), Ports: n.config.Site.Ports,
		MasterKeys: n.Keyring().Fingerprints(), Encrypted: n.stores.Encrypted, Console: n.config.Console, EnforcedAt: n.enforcedAt(),
	}
	p.Ready, p.Unfit, p.KeyFile = len(n.ownReasons()) == 0, n.whyNotLead(), n.lastKeyFile()
	if p.Unfit != "" {
		// A leader of an older release ignores Unfit, but transfers only to a member with space above its reserve.
		p.FreeDisk = min(p.FreeDisk, p.Reserve)
	}
	return plainJSON(p)
}

// heard takes in what a member said of itself.
func (n *Node) heard(p pong, sent, received time.Duration) {
	if n.group.history().Contradicts(p.Mark.History()) {
		n.port.CloseConnectionsOf(p.Name) // the gate decides at the next hello
		return
	}
	n.peerAccess.note(p.ClusterID, p.EnforcedAt)
	n.stores.Committed.Hear(store.Note{RaftID: p.RaftID, Term: p.Term, Committed: min(max(p.Commit, p.Mark.Index), p.Last)})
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

// noticeUnreached notices that the leader answers this node and does not reach it,
// as when it looks for it at another address than where it listens.
func (n *Node) noticeUnreached(leader string) {
	unreached := n.members.isUnreachedBy(leader)
	if n.unreached.Swap(unreached) != unreached && unreached {
		n.config.Logger.Warn("the leader cannot reach this node, although this node can reach the leader", "leader", leader,
			"address", n.members.self.Address, "listens", n.config.PeerListener.Addr().String())
	}
}
