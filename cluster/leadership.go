package cluster

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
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

// lead waits until a single node has elected itself and is serving as the leader.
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

// noteLag commits how far cluster time is behind the wall clocks, if that differs from the recorded lag. Lag
// accumulates in leader changes, so a single node has none unless it inherited some.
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

// takeOver prepares a newly elected leader to serve. It applies all earlier entries, continues cluster time from them,
// and commits the initial settings if the cluster is new.
func (g *group) takeOver(ctx context.Context) error {
	term := g.raft.Load().CurrentTerm() // read before the barrier, after which the term may be a later leader's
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

// lower stops this node from proposing and from serving as the leader.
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

// form commits the initial settings of a new cluster. In an existing cluster the stored settings apply, and form only
// checks that their cluster ID matches seed's.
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

// compareSettings logs, once, each stored setting that differs from the value this node was started with. It skips
// defaults that the operator did not specify.
func (g *group) compareSettings() {
	settings := g.machine.Settings()
	if settings.ClusterID == "" {
		return
	}
	g.compared.Do(func() {
		seed := g.seed()
		seed.Version, seed.Partition = settings.Version, settings.Partition // no flag sets these
		seed.SNSURL = settings.SNSURL                                       // each node would seed its own address
		obeyed, defaults := settings.List(), raftfsm.DefaultSettings().List()
		for i, given := range seed.List() {
			if !seed.Differs(settings, given.Name) || given == defaults[i] && !slices.Contains(g.seedGiven, given.Name) {
				continue
			}
			facts := []any{"setting", given.Name, "given", given.Value, "state", obeyed[i].Value}
			if g.setCommand != nil && raftfsm.IsChangeable(given.Name) {
				if command := g.setCommand(given); redact.URLs(command) == command { // omit a command that the log's URL redaction would alter
					facts = append(facts, "change_with", command)
				}
			}
			g.log.Warn("setting differs from the value stored in the cluster; the stored value applies", facts...)
		}
	})
}

// follow reacts to this node gaining or losing Raft leadership, until ctx is done.
func (g *group) follow(ctx context.Context) {
	for {
		var leads bool
		select {
		case <-ctx.Done():
			return
		case <-g.recheck:
			leads = g.isRaftLeader()
		case leads = <-g.raft.Load().LeaderCh():
		}
		led := g.leading.Load()
		g.lower()
		switch {
		case leads && !g.isRemoved():
			g.log.Info("this node is now the leader", "term", g.raft.Load().CurrentTerm())
			g.serve(ctx)
		case led:
			g.log.Info("this node is no longer the leader")
		}
	}
}

// serve retries takeOver until it succeeds, or this node loses leadership or is fenced.
func (g *group) serve(ctx context.Context) {
	for g.awaitFenceCheck(ctx) && g.isRaftLeader() && !g.isRemoved() {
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

// isRaftLeader reports whether Raft is in the leader state, which begins before this node serves as the leader.
func (g *group) isRaftLeader() bool { return g.raft.Load().State() == raft.Leader }

// leader returns the leader that the local Raft knows, the current term, and whether a leader is known. The leader may
// be this node before it has started serving.
func (g *group) leader() (peer.Target, uint64, bool) {
	r := g.raft.Load()
	address, id := r.LeaderWithID()
	if id == "" {
		return peer.Target{}, r.CurrentTerm(), false
	}
	target, err := peer.ParseTarget(string(address))
	if err != nil {
		target = peer.Target{Name: nameOf(id)} // single nodes and this node itself may have no peer address
	}
	return target, r.CurrentTerm(), true
}

// changed returns a channel that is closed when the known leader changes, or this node starts or stops serving as the
// leader.
func (g *group) changed() <-chan struct{} {
	g.news.Lock()
	defer g.news.Unlock()
	return g.turnover
}

// announce wakes all goroutines that wait on the channel from changed.
func (g *group) announce() {
	g.news.Lock()
	defer g.news.Unlock()
	close(g.turnover)
	g.turnover = make(chan struct{})
}

// addressOf returns a member's address in Raft's configuration, or "" if it is not listed.
func (g *group) addressOf(id string) raft.ServerAddress {
	for _, s := range g.raft.Load().GetConfiguration().Configuration().Servers {
		if string(s.ID) == id {
			return s.Address
		}
	}
	return ""
}

// nameOf returns the node name in a Raft ID.
func nameOf(id raft.ServerID) string {
	name, _, _ := strings.Cut(string(id), "/")
	return name
}
