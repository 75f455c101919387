package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/lib/ctxtime"
)

// stuckAfter is how long raft may refuse entries for one transfer of the leadership. It
// gives a transfer two election timeouts at most.
const stuckAfter = 3 * raftTimeout

// handOver gives the leadership to the member that successor names, within
// handOverTimeout: else the others would notice only after an election timeout
// that there is none. Commands meanwhile wait for the new leader.
func (g *group) handOver(successor func() (pong, bool)) {
	deadline := time.After(handOverTimeout)
	for g.leading.Load() {
		if to, ok := successor(); ok {
			err := g.transfer(to)
			if err == nil {
				g.log.Info("leadership transferred", "to", to.Name)
				return
			}
			g.log.Debug("leadership transfer failed", "to", to.Name, "err", err)
		}
		select {
		case <-time.After(retryEvery):
		case <-deadline:
			g.log.Warn("leadership transfer failed; the other members will elect a leader")
			return
		}
	}
}

// transfer makes one attempt to give the leadership to a member. Without an error this
// node leads no longer, whoever does.
func (g *group) transfer(to pong) error {
	err := g.asked.Await(func() raft.Future {
		return g.raft.Load().LeadershipTransferToServer(raft.ServerID(to.RaftID), g.addressOf(to.RaftID))
	})
	if !errors.Is(err, raft.ErrLeadershipTransferInProgress) {
		g.transfers.Add(1)
	}
	return err
}

// watchTransfers opens raft anew when a transfer has left it refusing every entry
// (hashicorp/raft issue 696), until ctx is done. That can follow a transfer that reported
// success too, and then shows only when this node is elected again.
func (g *group) watchTransfers(ctx context.Context) {
	var cleared uint64 // transfers after which raft has taken an entry
	for ; ctx.Err() == nil; ctxtime.Sleep(ctx, raftTimeout) {
		transfers := g.transfers.Load()
		if transfers == cleared || !g.isRaftLeader() {
			continue
		}
		switch err := g.awaitTransferEnd(ctx); {
		case err == nil:
			cleared = transfers
		case errors.Is(err, raft.ErrLeadershipTransferInProgress) && transfers == g.transfers.Load():
			g.log.Warn("raft has rejected entries since a leadership transfer; reopening it")
			err := g.reopen(func() error { return nil })
			if err != nil && !errors.Is(err, ErrNoLeader) { // which says that the node ends
				g.fatal(ExitCode(err), fmt.Errorf("reopen raft: %w", err))
				return
			}
		}
	}
}

// awaitTransferEnd offers raft an empty entry until no transfer is in its way, for
// stuckAfter at most, and returns the last answer.
func (g *group) awaitTransferEnd(ctx context.Context) error {
	for tries := stuckAfter / retryEvery; ctx.Err() == nil; tries-- { // not by the clock: the process may stand still
		err := g.asked.Await(func() raft.Future { return g.raft.Load().Barrier(g.timeout) })
		if tries == 0 || !errors.Is(err, raft.ErrLeadershipTransferInProgress) {
			return err
		}
		ctxtime.Sleep(ctx, retryEvery)
	}
	return ctx.Err()
}
