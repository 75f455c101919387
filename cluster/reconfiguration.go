package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/internal/lib/ctxtime"
)

const (
	// membersVersion is the first state version whose releases compute quorums from Raft's voters. Older releases use
	// the names in their --cluster.
	membersVersion = 3

	// rollCalls is how many times members are pinged before a change is rejected because they are down or not ready.
	rollCalls = 3
)

// reconfiguration is the context in which the leader makes at most one change to Raft's configuration.
type reconfiguration struct {
	*Node
	roster roster
	index  uint64 // log index of the configuration that was read; Raft rejects the change if it is outdated
}

// reconfigure confirms leadership and calls decide with the current configuration. Calls are serialized.
func (n *Node) reconfigure(ctx context.Context, decide func(reconfiguration) error) error {
	select {
	case n.reconfiguring <- struct{}{}:
		defer func() { <-n.reconfiguring }()
	case <-ctx.Done():
		return ErrNoLeader
	}
	if !n.group.confirm(ctx, "", 0) {
		return ErrNoLeader
	}
	return decide(reconfiguration{Node: n, index: n.group.membership().Index, roster: n.members.roster()})
}

// step performs the next step of a membership change.
func (r reconfiguration) step(ctx context.Context, c MemberChange) (MemberProgress, error) {
	s, seated := r.roster.named(c.Name)
	holders := r.roster.without(c.Name).where(func(s seat) bool { return s.Address == c.Address })
	switch {
	case c.Action == RemoveMember && seated:
		progress, err := r.remove(ctx, s)
		if err == nil && !r.members.roster().has(s) { // now, because a member that removes itself takes no further step
			err = r.listStandby(ctx, c.Name, false)
		}
		return progress, err
	case c.Action == RemoveMember:
		return r.done("%s is not a member", c.Name), r.listStandby(ctx, c.Name, false)
	case c.Action == PromoteMember && seated:
		return r.promote(ctx, s)
	case !seated && (c.Action == PromoteMember || c.Action == MoveMember):
		return MemberProgress{}, refuseChange(RefusedUnknown, "there is no member %s: the members are %s", c.Name, r.roster)
	case len(holders) > 0:
		return MemberProgress{}, refuseChange(RefusedConflict, "%s is the address of member %s: move or remove that member first", c.Address, holders)
	case c.Action == MoveMember:
		return r.move(ctx, s, c.target())
	}
	return r.admit(ctx, c)
}

// admit performs a step of AddMember or ReplaceMember. It changes nothing until the empty node responds.
func (r reconfiguration) admit(ctx context.Context, c MemberChange) (MemberProgress, error) {
	to := c.target()
	s, seated := r.roster.named(c.Name)
	node, err := r.bootstrapper.inquire(ctx, to)
	_, foreign := peer.OtherCluster(err)
	same := seated && s.is(node.RaftID)
	switch {
	case seated && c.Standby && !r.group.isStandby(s):
		return MemberProgress{}, refuseChange(RefusedConflict, "%s is already a member, and a voter cannot become a standby: remove it, and add it again with an empty data directory", s.Name)
	case seated && s.Target != to && (same || c.Action == AddMember):
		return MemberProgress{}, refuseChange(RefusedConflict, "%s is already a member at %s: run %s if it has moved with its data, or %s if it has no data",
			s.Name, s.Address, memberCommand(MoveMember, to), memberCommand(ReplaceMember, to))
	case err != nil && !foreign:
		return atStage(StageWaiting, "%s; check that the node is running with an empty data directory and that this is its peer port", notReachable(to, err)), nil
	case same:
		progress := r.progressOf(s)
		if c.Action == AddMember && !c.Standby && r.group.isStandby(s) {
			progress.Detail += "; to make it a voter, run `holdfast member promote " + s.Name + "`"
		}
		return progress, nil
	case node.Stage != stageEmpty:
		return MemberProgress{}, refuseChange(RefusedNotEmpty,
			"%s has the data of another cluster or of a removed member: start it with an empty data directory and with this cluster's members in --cluster", to)
	case node.Supports < max(membersVersion, r.machine.Version()):
		return MemberProgress{}, olderRelease(c.Name)
	case seated && c.Action == AddMember:
		return MemberProgress{}, refuseChange(RefusedConflict, "%s is already a member, with a different data directory: run %s", s.Name, memberCommand(ReplaceMember, to))
	case !node.Encrypted && !c.AllowPlain && r.othersEncrypted(c.Name):
		return MemberProgress{}, refuseChange(RefusedNotEncrypted,
			"%s would store messages unencrypted, while the other members encrypt them: restart it with --encrypt and an empty data directory, or run %s with --allow-plain",
			c.Name, memberCommand(c.Action, to))
	case seated:
		return r.remove(ctx, s)
	}
	if c.Action == AddMember {
		if err := r.listStandby(ctx, c.Name, c.Standby); err != nil {
			return MemberProgress{}, err
		}
	}
	return r.add(ctx, seat{Target: to, id: raft.ServerID(node.RaftID)})
}

// othersEncrypted reports whether this node and the members that respond are encrypted. It ignores
// the named member, so that a replacement is rejected before that member is removed, not after.
func (r reconfiguration) othersEncrypted(name string) bool {
	return r.stores.Encrypted && !slices.ContainsFunc(r.members.up(), func(p pong) bool { return !p.Encrypted && p.Name != name })
}

// add adds an empty node as a non-voter.
func (r reconfiguration) add(ctx context.Context, s seat) (MemberProgress, error) {
	if own, event := r.dueChange(r.roster); own.id == r.group.id {
		return spreading(), r.put(own, event)
	}
	if err := r.requireVersion(ctx); err != nil {
		return MemberProgress{}, err
	}
	return r.progressOf(s), r.put(s, "member added as a non-voter")
}

// progressOf reports a member's progress toward being a ready voter or standby.
func (r reconfiguration) progressOf(s seat) MemberProgress {
	silent := r.members.silent(s.Name)
	heard, fit := r.members.keepingUp(s.Name)
	_, unaware := peer.OtherCluster(silent) // a newly added node briefly does not know its cluster yet
	switch {
	case silent != nil && !unaware:
		return atStage(StageWaiting, "%s is not replicating: %s", s.Name, whyUnreachable(silent, r.clusterID()))
	case r.group.isStandby(s) && fit:
		return r.done("%s is a standby at %s", s.Name, s.Address)
	case !s.votes:
		p := atStage(StageCatchingUp, "%s is catching up", s.Name)
		if !r.group.isStandby(s) {
			p.Detail += " and will then become a voter"
		}
		if heard.LowDisk {
			p.Detail += "; its disk is below the reserve"
		}
		if needed := r.Identities().MasterKey(); needed != "" && heard.Applied > 0 && !slices.Contains(heard.MasterKeys, needed) {
			p.Detail += "; it lacks master key " + needed + ": restart it with the same --master-key-file as the other members"
		}
		p.Applied, p.Goal = heard.Applied, r.machine.AppliedIndex()
		return p
	case s.id != r.group.id && !heard.Ready:
		return atStage(StageWaiting, "%s is not ready yet; its status shows the reason", s.Name)
	}
	return r.done("%s is a voter at %s", s.Name, s.Address)
}

// done returns StageDone once all ready members have applied the change, so that none still lists the old members.
func (r reconfiguration) done(format string, args ...any) MemberProgress {
	if slices.ContainsFunc(r.members.up(), func(p pong) bool { return p.Ready && p.Applied < r.index }) {
		return spreading()
	}
	return atStage(StageDone, format, args...)
}

func spreading() MemberProgress {
	return atStage(StageWaiting, "the change is being replicated to the members")
}

// move records a member's new address once the member responds there. The member becomes the leader and writes the
// change itself, because Raft v1.8.0 reads a follower's address without a lock during replication.
func (r reconfiguration) move(ctx context.Context, s seat, to peer.Target) (MemberProgress, error) {
	node, err := r.bootstrapper.inquire(ctx, to)
	own, _ := node.memberNamed(s.Name)
	switch {
	case r.group.isStandby(s) && s.Target != to:
		return MemberProgress{}, refuseChange(RefusedConflict, "%s is a standby, which cannot be moved with its data: %s", s.Name, replaceAdvice(to))
	case err != nil:
		return atStage(StageWaiting, "%s; start the node at that address with its data directory", notReachable(to, err)), nil
	case !s.is(node.RaftID):
		return MemberProgress{}, refuseChange(RefusedConflict, "%s does not have that member's data directory: move the directory there, or %s", to, replaceAdvice(to))
	case s.Target == to:
		return r.progressOf(s), nil
	case own != to.String():
		return MemberProgress{}, refuseChange(RefusedConflict, "the node's own --cluster lists it as %s: use that address, or restart the node with %s in --cluster", own, to)
	}
	if err := r.requireVersion(ctx); err != nil {
		return MemberProgress{}, err
	}
	if s.id == r.group.id {
		s.Target = to
		return spreading(), r.put(s, "member moved")
	}
	r.announceMove(ctx, to)
	heard, fit := r.members.keepingUp(s.Name)
	if !fit || !s.votes {
		p := atStage(StageCatchingUp, "%s is catching up at its new address", s.Name)
		p.Applied, p.Goal = heard.Applied, r.machine.AppliedIndex()
		return p, nil
	}
	return spreading(), r.group.transfer(heard)
}

// announceMove tells the followers a member's new address before that member becomes their leader.
func (r reconfiguration) announceMove(ctx context.Context, moved peer.Target) {
	ctx, cancel := context.WithTimeout(ctx, freshTimeout)
	defer cancel()
	var told sync.WaitGroup
	for _, s := range r.roster.without(r.config.NodeName).without(moved.Name) {
		told.Go(func() {
			r.askForStep(ctx, r.members.locate(s), MemberChange{Action: MoveMember, Name: moved.Name, Address: moved.Address})
		})
	}
	told.Wait()
}

// remove removes a member, after it has transferred any leadership and load balancers have had time to stop using it.
func (r reconfiguration) remove(ctx context.Context, s seat) (MemberProgress, error) {
	if err := r.mayRemove(ctx, s); err != nil {
		return MemberProgress{}, err
	}
	if s.id == r.group.id {
		r.group.handOver(r.members.successor)
		return atStage(StageLeaving, "%s is transferring leadership", s.Name), nil
	}
	if r.members.isUp(s.Name) && !r.askToLeave(ctx, r.members.locate(s)) {
		return atStage(StageLeaving, "%s now reports not ready, so that load balancers stop sending it requests", s.Name), nil
	}
	return spreading(), r.commit(s, "member removed", func(leader *raft.Raft) raft.Future {
		return leader.RemoveServer(s.id, r.index, r.group.timeout)
	})
}

// mayRemove rejects a removal that would leave the remaining members without a quorum.
//
// A member that is down may be removed before membersVersion is active; otherwise a lost member would block that
// version, and thus its own replacement, forever. One other member may be down too and return with an older release,
// which is safe because majorities of lists that differ by one member overlap.
func (r reconfiguration) mayRemove(ctx context.Context, s seat) error {
	rest := r.roster.without(s.Name).voters()
	if len(rest) == 0 {
		return refuseChange(RefusedQuorum, "%s is the only voter: add another member first", s.Name)
	}
	enough := func(down roster) bool { return rest.isMajority(func(name string) bool { return !down.votes(name) }) }
	down, err := r.rollCall(ctx, rest, enough)
	switch {
	case err != nil:
		return err
	case !enough(down):
		return refuseChange(RefusedQuorum, "the quorum would be lost: without %s the voters are %s, and a majority of them is not ready; first restart or remove %s",
			s.Name, rest, down)
	case s.id == r.group.id || r.members.isUp(s.Name) || len(down) > 1:
		return r.requireVersion(ctx)
	}
	return r.checkReleases()
}

// rollCall pings the members now, because one that counts as up may have died within the last second. It returns those
// that are down, unready or draining, and retries up to rollCalls times until enough accepts that set.
func (r reconfiguration) rollCall(ctx context.Context, of roster, enough func(down roster) bool) (down roster, err error) {
	for range rollCalls {
		of := of.without(r.config.NodeName)
		responded := r.pings.askAll(ctx, of)
		down = of.where(func(s seat) bool {
			heard, _ := r.members.newest(s.Name)
			return !responded.has(s) || !heard.Ready || heard.Draining
		})
		if enough(down) || !ctxtime.Sleep(ctx, pingEvery) {
			break
		}
	}
	return down, ctx.Err()
}

// requireVersion activates membersVersion if necessary, or returns an error that says what prevents it.
func (r reconfiguration) requireVersion(ctx context.Context) error {
	if r.machine.Version() >= membersVersion {
		return nil
	}
	down, err := r.rollCall(ctx, r.roster, func(down roster) bool { return len(down) == 0 })
	if err := cmp.Or(err, r.checkReleases()); err != nil {
		return err
	}
	if len(down) > 0 {
		return refuseChange(RefusedVersion, "this change needs state version %d, which takes effect when all members are running this release: first restart or remove %s",
			membersVersion, down)
	}
	return r.group.raiseVersion(ctx, membersVersion)
}

// checkReleases fails if a member runs a release older than membersVersion, or state-version-limit allows a rollback to
// one.
func (r reconfiguration) checkReleases() error {
	if s := r.machine.Settings(); s.Version < membersVersion && s.VersionLimit != 0 && s.VersionLimit < membersVersion {
		return refuseChange(RefusedVersion, "this change needs state version %d, but state-version-limit holds the cluster at %d: raise the limit or set it to 0",
			membersVersion, s.VersionLimit)
	}
	for _, p := range r.members.up() {
		if p.Supports < membersVersion {
			return olderRelease(p.Name)
		}
	}
	return nil
}

func olderRelease(name string) *MemberError {
	return &MemberError{Reason: RefusedVersion, Message: name + " runs an older release: upgrade it first"}
}

// put adds a member to Raft's configuration, or updates its address or voting status.
func (r reconfiguration) put(s seat, event string) error {
	return r.commit(s, event, func(leader *raft.Raft) raft.Future {
		if s.votes {
			return leader.AddVoter(s.id, s.RaftAddress(), r.index, r.group.timeout)
		}
		return leader.AddNonvoter(s.id, s.RaftAddress(), r.index, r.group.timeout)
	})
}

// commit makes a configuration change, waits until it is applied, and logs it.
func (r reconfiguration) commit(s seat, event string, change func(*raft.Raft) raft.Future) error {
	if err := r.group.asked.Await(func() raft.Future { return change(r.group.raft.Load()) }); err != nil {
		return fmt.Errorf("change member %s: %w", s.Name, err)
	}
	r.config.Logger.Info("membership changed", "change", event, "member", s.Name, "address", s.Address, "raft_id", s.id)
	return nil
}

// dueChange returns a change that the leader should make automatically: recording its own address from --cluster if it
// is the only member, or promoting a non-voter that has caught up and is not a standby. event is empty if no change is
// due.
func (n *Node) dueChange(members roster) (s seat, event string) {
	for _, s := range members {
		switch _, fit := n.members.keepingUp(s.Name); {
		case s.id == n.group.id && (s.Address == "" || len(members) == 1 && s.Target != n.members.self):
			s.Target = n.members.self
			return s, "this node registered its peer address, so other nodes can join"
		case !s.votes && fit && !n.group.isStandby(s):
			s.votes = true
			return s, "member caught up and was promoted to voter"
		}
	}
	return seat{}, ""
}

// completeChanges makes the changes that dueChange returns while this node leads, until ctx is done.
func (n *Node) completeChanges(ctx context.Context) {
	for ticks := time.Tick(pingEvery); ctxtime.AwaitTick(ctx, ticks); {
		if _, event := n.dueChange(n.members.roster()); event == "" || !n.group.leading.Load() {
			continue
		}
		if err := n.reconfigure(ctx, func(r reconfiguration) error { return r.complete(ctx) }); err != nil {
			n.config.Logger.Debug("membership change failed", "err", err)
		}
	}
}

func (r reconfiguration) complete(ctx context.Context) error {
	s, event := r.dueChange(r.roster)
	if event == "" {
		return nil
	}
	if s.id != r.group.id { // check that the member is still up, because the quorum may depend on it once it votes
		if err := r.pings.ping(ctx, r.members.locate(s)); err != nil {
			return err
		}
	}
	return r.put(s, event)
}
