package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/lib/ctxtime"
)

// stuckAfter is how long Raft may reject entries during one leadership transfer before it is considered stuck. Raft
// itself limits a transfer to two election timeouts.
const stuckAfter = 3 * raftTimeout

// handOver tries for up to handOverTimeout to transfer leadership to the member that successor returns. Without a
// transfer, the other members would notice the missing leader only after an election timeout. Meanwhile, commands wait
// for the new leader.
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

// transfer makes one attempt to transfer leadership to a member. Success means only that this node no longer leads: a
// different member may have won the election.
func (g *group) transfer(to pong) error {
	err := g.asked.Await(func() raft.Future {
		return g.raft.Load().LeadershipTransferToServer(raft.ServerID(to.RaftID), g.addressOf(to.RaftID))
	})
	if !errors.Is(err, raft.ErrLeadershipTransferInProgress) {
		g.transfers.Add(1)
	}
	return err
}

// watchTransfers reopens Raft if it keeps rejecting every entry after a leadership transfer (hashicorp/raft issue 696).
// That can happen even after a successful transfer, and then shows only when this node is elected again. watchTransfers
// runs until ctx is done.
func (g *group) watchTransfers(ctx context.Context) {
	var cleared uint64 // value of g.transfers when Raft last accepted an entry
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
			if err != nil && !errors.Is(err, ErrNoLeader) { // ErrNoLeader means that the node is shutting down
				g.fatal(ExitCode(err), fmt.Errorf("reopen raft: %w", err))
				return
			}
		}
	}
}

// awaitTransferEnd retries a Raft barrier for up to stuckAfter while it is rejected because of a leadership transfer.
// It returns the result of the last attempt.
func (g *group) awaitTransferEnd(ctx context.Context) error {
	for tries := stuckAfter / retryEvery; ctx.Err() == nil; tries-- { // count tries, not time, since the process may be paused
		err := g.asked.Await(func() raft.Future { return g.raft.Load().Barrier(g.timeout) })
		if tries == 0 || !errors.Is(err, raft.ErrLeadershipTransferInProgress) {
			return err
		}
		ctxtime.Sleep(ctx, retryEvery)
	}
	return ctx.Err()
}
