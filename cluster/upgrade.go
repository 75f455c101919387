package cluster

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"time"

	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// format1Advice is shown to the operator of a member whose data directory still has format 1.
const format1Advice = "the data directory has format 1 and is upgraded only when a majority of the members support format 2: " +
	"stop all members and start them with this release, or start this node with the older release again"

// upgrades raises the data directory's format and the state version once the members support the newer ones.
type upgrades struct {
	group   *group
	members *members
}

// run performs upgrades until ctx is done. The node must already belong to a cluster.
func (u upgrades) run(ctx context.Context) {
	g, ticks := u.group, time.Tick(pingEvery)
	if err := u.raiseFormat(ctx); err != nil {
		g.failed(err)
		return
	}
	for ctxtime.AwaitTick(ctx, ticks) {
		if !g.leading.Load() {
			continue
		}
		if err := g.raiseVersion(ctx, u.members.supported()); err != nil {
			g.log.Debug("cannot raise the state version", "err", err)
		}
	}
}

// raiseFormat upgrades the data directory once a majority, including this node, supports format 2. Any member that
// responds to a ping does. Until then, the connection gate keeps Raft from storing anything.
func (u upgrades) raiseFormat(ctx context.Context) error {
	g := u.group
	if g.stores.Upgraded() {
		return nil
	}
	met := func() bool { return u.members.hasMajority(u.members.isUp) }
	if !met() && ctxtime.Sleep(ctx, pingEvery) && !met() && g.outdated() == nil {
		g.log.Info("waiting to upgrade", "reason", format1Advice)
	}
	for !met() {
		if !ctxtime.Sleep(ctx, retryEvery) {
			return nil
		}
	}
	if err := g.stores.Upgrade(); err != nil {
		return fmt.Errorf("upgrade data directory: %w", err)
	}
	g.log.Info("data directory upgraded; older releases can no longer open it", "format", store.Format)
	return nil
}

// raiseVersion raises the state version to the given one, or to Settings.VersionLimit if that is lower.
func (g *group) raiseVersion(ctx context.Context, to uint32) error {
	settings := g.machine.Settings()
	if settings.VersionLimit != 0 {
		to = min(to, settings.VersionLimit)
	}
	if to <= settings.Version {
		return nil
	}
	outcome, err := g.proposeOnce(ctx, raftfsm.SetVersion{Version: to}, raftfsm.Origin{}, g.timeout)
	if err := cmp.Or(err, outcome.Err); err != nil {
		return fmt.Errorf("set state version %d: %w", to, err)
	}
	g.log.Info("state version raised", "from", settings.Version, "to", to, "index", outcome.Index)
	if settings.Version < raftfsm.RollingVersion {
		g.warnOfVersion2()
	}
	return g.noteLag(ctx) // the previous state version may not have supported recording the lag
}

// warnOfVersion2 logs the queue policies that were stored under state version 1 and behave differently under version 2.
func (g *group) warnOfVersion2() {
	var policies map[sqs.QueueKey]string
	g.machine.View(func(v raftfsm.View) { policies = maps.Collect(v.Queues().Policies) })
	for queue, text := range policies {
		if policy.DeniesRegionalSNS(text) {
			g.log.Warn("a queue policy denies sns.REGION.amazonaws.com, and that statement now applies to deliveries from topics",
				"account", queue.Account, "queue", queue.Name)
		}
	}
}

// supported returns the newest state version that every member is known to support. A member that is down may come back
// with any release, so it limits the result to raftfsm.RollingVersion.
func (m *members) supported() uint32 {
	up := m.up()
	if len(up) < len(m.others()) {
		return raftfsm.RollingVersion
	}
	version := uint32(raftfsm.StateVersion)
	for _, p := range up {
		version = min(version, p.Supports)
	}
	return version
}
