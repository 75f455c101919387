package cluster

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/lib/redact"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// lead waits until this node leads and serves. It is for a node that is alone.
func (g *group) lead(ctx context.Context) error {
	for leads := false; !leads; {
		select {
		case leads = <-g.raft.Load().LeaderCh():
		case <-ctx.Done():
			return fmt.Errorf("wait for leadership: %w", ctx.Err())
		}
	}
	return g.takeOver(ctx)
}

// noteLag commits the lag of this leader's clock, unless it is the one that was noted. A
// node that is alone takes over from nobody and gathers none, but may have inherited one.
func (g *group) noteLag(ctx context.Context) error {
	var lag, noted time.Duration
	g.machine.View(func(v raftfsm.View) { noted = v.Lag() })
	if g.ask != nil || noted > 0 {
		lag = g.clock.Lag()
	}
	note := raftfsm.NoteLag{Milliseconds: uint32(lag.Milliseconds())}
	if known := g.machine.InForce(note) == nil; !known || lag == noted {
		return nil
	}
	_, err := g.proposeOnce(ctx, note, raftfsm.Origin{}, g.timeout)
	return err
}

// takeOver makes this node, which raft says leads, a leader that serves:
// everything from before is applied, the clock goes on from it, and there is a
// cluster.
func (g *group) takeOver(ctx context.Context) error {
	term := g.raft.Load().CurrentTerm() // before the barrier: afterwards it may be that of the next leader
	if g.ask != nil {
		g.clock.Consult(ctx, g.ask)
	}
	g.lease.begin()
	if err := g.asked.Await(func() raft.Future { return g.raft.Load().Barrier(g.timeout) }); err != nil {
		return fmt.Errorf("apply the log: %w", err)
	}
	var applied sqs.Time
	var lag time.Duration
	g.machine.View(func(v raftfsm.View) { applied, lag = v.Now(), v.Lag() })
	g.clock.Lead(applied, lag, term)
	g.proposing.Store(true)
	if err := g.form(ctx, g.seed()); err != nil {
		return fmt.Errorf("bootstrap cluster: %w", err)
	}
	if err := g.raiseVersion(ctx, raftfsm.RollingVersion); err != nil {
		return err
	}
	if err := g.noteLag(ctx); err != nil {
		return fmt.Errorf("record the lag of cluster time: %w", err)
	}
	g.term.Store(term)
	g.changes.Add(1)
	g.leading.Store(true)
	if g.leads != nil {
		g.leads(true)
	}
	g.announce()
	return nil
}

// lower ends the leadership of this node.
func (g *group) lower() {
	g.proposing.Store(false)
	if g.leading.Swap(false) {
		g.changes.Add(1)
	}
	if g.leads != nil {
		g.leads(false)
	}
	g.announce()
}

// form seeds the state of a new cluster. In one that is formed the state is
// obeyed. It checks that both are of the same cluster.
func (g *group) form(ctx context.Context, seed raftfsm.Settings) error {
	settings := g.machine.Settings()
	if settings.ClusterID == "" {
		key := raftfsm.HandleKey{ID: 1}
		_, _ = rand.Read(key.Key[:]) // never fails
		seed.HandleKeys = []raftfsm.HandleKey{key}
		ctx, cancel := context.WithTimeout(ctx, bootstrapTimeout)
		defer cancel()
		outcome, err := g.propose(ctx, raftfsm.Form{ClusterID: seed.ClusterID, Settings: seed}, nil)
		if err == nil {
			err = outcome.Err
		}
		return err
	}
	if settings.ClusterID != seed.ClusterID {
		return fmt.Errorf("%w: the state belongs to cluster %s, but %s names cluster %s", store.ErrIdentity, settings.ClusterID, store.IdentityFile, seed.ClusterID)
	}
	g.compareSettings()
	return nil
}

// compareSettings logs, once, in what the settings in force differ from those that
// this node was started with. A default says nothing: nobody gave it.
func (g *group) compareSettings() {
	settings := g.machine.Settings()
	if settings.ClusterID == "" {
		return
	}
	g.compared.Do(func() {
		seed := g.seed()
		seed.Version, seed.Partition = settings.Version, settings.Partition // no flag gives them
		seed.SNSURL = settings.SNSURL                                       // each node would seed its own address
		obeyed, defaults := settings.List(), raftfsm.DefaultSettings().List()
		for i, given := range seed.List() {
			if !seed.Differs(settings, given.Name) || given == defaults[i] {
				continue
			}
			facts := []any{"setting", given.Name, "given", given.Value, "state", obeyed[i].Value}
			if g.setCommand != nil && raftfsm.IsChangeable(given.Name) {
				if command := g.setCommand(given); redact.URLs(command) == command { // else the log would show another value
					facts = append(facts, "change_with", command)
				}
			}
			g.log.Warn("setting differs from the value stored in the cluster; the stored value applies", facts...)
		}
	})
}

// follow keeps track of the leadership until ctx is done.
func (g *group) follow(ctx context.Context) {
	for {
		var leads bool
		select {
		case <-ctx.Done():
			return
		case <-g.reopened:
			leads = g.isRaftLeader()
		case leads = <-g.raft.Load().LeaderCh():
		}
		led := g.leading.Load()
		g.lower()
		switch {
		case leads:
			g.log.Info("this node is now the leader", "term", g.raft.Load().CurrentTerm())
			g.serve(ctx)
		case led:
			g.log.Info("this node is no longer the leader")
		}
	}
}

// serve takes over, again and again as long as this node leads.
func (g *group) serve(ctx context.Context) {
	for ctx.Err() == nil && g.isRaftLeader() {
		err := g.takeOver(ctx)
		switch {
		case err == nil:
			return
		case errors.Is(err, store.ErrIdentity):
			g.fatal(ExitIdentity, err)
			return
		}
		g.log.Warn("cannot take over as leader", "err", err)
		ctxtime.Sleep(ctx, retryEvery)
	}
}

// isRaftLeader reports whether raft is in the leader state, which begins before this node serves as one.
func (g *group) isRaftLeader() bool { return g.raft.Load().State() == raft.Leader }

// leader is the node that leads, as known here, and the term. It may be this one,
// before it serves.
func (g *group) leader() (peer.Target, uint64, bool) {
	r := g.raft.Load()
	address, id := r.LeaderWithID()
	if id == "" {
		return peer.Target{}, r.CurrentTerm(), false
	}
	target, err := peer.ParseTarget(string(address))
	if err != nil {
		target = peer.Target{Name: nameOf(id)} // alone, or this node itself
	}
	return target, r.CurrentTerm(), true
}

// changed is closed at the next change of the leader, as known here, or of
// whether it serves.
func (g *group) changed() <-chan struct{} {
	g.news.Lock()
	defer g.news.Unlock()
	return g.turnover
}

// announce tells those who wait for changed.
func (g *group) announce() {
	g.news.Lock()
	defer g.news.Unlock()
	close(g.turnover)
	g.turnover = make(chan struct{})
}

// addressOf is the address of a member in raft's configuration.
func (g *group) addressOf(id string) raft.ServerAddress {
	for _, s := range g.raft.Load().GetConfiguration().Configuration().Servers {
		if string(s.ID) == id {
			return s.Address
		}
	}
	return ""
}

// nameOf is the node of a raft id.
func nameOf(id raft.ServerID) string {
	name, _, _ := strings.Cut(string(id), "/")
	return name
}
