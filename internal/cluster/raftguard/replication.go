package raftguard

import (
	"errors"
	"io"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

var (
	// ErrDeposed is returned for a request that is not sent because its term has ended.
	ErrDeposed = errors.New("the request belongs to an earlier term")

	errUncommittedRemoval = errors.New("the recipient's removal is not committed yet")
	errUncommittedTerm    = errors.New("the recipient is a non-voter, and no entry of this term is committed yet")
)

// AppendEntries implements raft.Transport.
//
// Raft v1.8.0 doubles its backoff with each failed request, up to 10 s, and keeps waiting even after the follower
// recovers. This method therefore retries a failed request, without its entries, until it gets a response. Raft treats
// that as the response to an empty request, and sends the entries again.
func (g *Guard) AppendEntries(
	id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse,
) error {
	if err := g.prepare(id, args); err != nil {
		return err
	}
	err := g.Transport.AppendEntries(id, target, args, resp)
	if heartbeat := lastIndexOf(args) == 0; heartbeat {
		if err == nil {
			g.heartbeatsOf(id).Add(1)
		} else {
			g.Resends.endPause(id)
		}
		return err
	}
	for raisesBackoff(args, resp, err) && g.awaitFollower(id, target, args.Term) {
		g.Logger.Debug("repeating a failed append without its entries", "to", id, "entries", len(args.Entries), "err", err)
		g.extensions.Delete(id)
		args.Entries, *resp = nil, raft.AppendEntriesResponse{}
		if err := g.prepare(id, args); err != nil {
			return err
		}
		err = g.Transport.AppendEntries(id, target, args, resp)
	}
	if err == nil && resp.Success {
		g.Resends.reset(id)
	}
	return err
}

// raisesBackoff reports whether raft would count the outcome of a request as a failure.
func raisesBackoff(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse, err error) bool {
	return err != nil || !resp.Success && !resp.NoRetryBackoff && resp.Term <= args.Term
}

// AppendEntriesPipeline implements raft.Transport.
func (g *Guard) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	p, err := g.Transport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	return pipeline{p, g, id}, nil
}

// pipeline is a raft.AppendPipeline that passes each request through Guard.prepare.
type pipeline struct {
	raft.AppendPipeline
	guard *Guard
	to    raft.ServerID
}

// AppendEntries implements raft.AppendPipeline.
func (p pipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if err := p.guard.prepare(p.to, args); err != nil {
		return nil, err
	}
	return p.AppendPipeline.AppendEntries(args, resp)
}

// InstallSnapshot implements raft.Transport.
func (g *Guard) InstallSnapshot(
	id raft.ServerID, target raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader,
) error {
	// Wait out the backoff here, because after an error Raft would reopen and verify the snapshot at once. The loop
	// polls, because Raft closes the guard only after this method returns.
	for ; g.Resends.isPaused(id, args.Term); time.Sleep(resendPoll) {
		if !g.Leads() {
			return ErrDeposed
		}
	}
	if err := g.checkTerm(args.Term); err != nil {
		return err
	}
	err := g.Resends.send(id, args, data, func(data io.Reader) error {
		return g.Transport.InstallSnapshot(id, target, args, resp, data)
	})
	if err != nil {
		if snapshot, ok := data.(io.Closer); ok {
			_ = snapshot.Close() // free its files during the outage; Raft closes it again later
		}
		g.awaitFollower(id, target, args.Term)
	}
	return err
}

// prepare sets the size and commit index of an outgoing request. It returns an error if the request must not be sent.
func (g *Guard) prepare(to raft.ServerID, args *raft.AppendEntriesRequest) error {
	if err := g.checkTerm(args.Term); err != nil {
		return err
	}
	g.extend(to, args)
	shorten(args)
	g.limitCommit(args)
	if removesUncommitted(args, to) {
		return errUncommittedRemoval
	}
	if precedesFirstCommit(args) && !g.isVoter(to) {
		return errUncommittedTerm
	}
	return nil
}

// checkTerm returns ErrDeposed if term is older than this node's term. Raft's replication goroutines outlive their term
// by up to ten seconds, and keep reading a log that the next leader rewrites. Their requests could mix entries of both
// logs, or carry entries of a later term than the request's.
func (g *Guard) checkTerm(term uint64) error {
	if term < g.Term() {
		return ErrDeposed
	}
	return nil
}

// removesUncommitted reports whether a request carries an uncommitted configuration that removes the recipient. After
// storing such an entry, Raft v1.8.0 no longer campaigns, but still denies its vote to candidates with shorter logs. If
// the leader then failed, the remaining members might never elect a new one.
func removesUncommitted(args *raft.AppendEntriesRequest, to raft.ServerID) bool {
	return slices.ContainsFunc(args.Entries, func(e *raft.Log) bool {
		return e.Type == raft.LogConfiguration && e.Index > args.LeaderCommitIndex &&
			!slices.ContainsFunc(raft.DecodeConfiguration(e.Data).Servers, func(s raft.Server) bool { return s.ID == to })
	})
}

// limitCommit caps a request's commit index at this node's durable index and at the request's last entry. A Raft v1.8.0
// follower applies its own log up to the commit index, although beyond the request that log may hold different entries,
// such as entries that a leader replicated and then lost.
func (g *Guard) limitCommit(args *raft.AppendEntriesRequest) {
	args.LeaderCommitIndex = min(g.Durable(args.LeaderCommitIndex), lastIndexOf(args))
}

// precedesFirstCommit reports whether a request carries an uncommitted entry at or before the first entry of the
// leader's term. A non-voter must not store such an entry: it does not campaign, but denies its vote to older logs, and
// a voter that has stored the non-voter's uncommitted promotion from an earlier term might wait for that vote forever.
// Once the term has a committed entry, a majority of the voters is ahead of that voter.
func precedesFirstCommit(args *raft.AppendEntriesRequest) bool {
	previousTerm := args.PrevLogTerm
	for _, e := range args.Entries {
		if e.Index > args.LeaderCommitIndex && previousTerm != args.Term {
			return true
		}
		previousTerm = e.Term
	}
	return false
}

func (g *Guard) isVoter(id raft.ServerID) bool {
	return slices.ContainsFunc(g.Servers(), func(s raft.Server) bool { return s.ID == id && s.Suffrage == raft.Voter })
}

// maxAppendBytes is the approximate limit on entry data per AppendEntries request. Raft limits only the entry count
// (MaxAppendEntries, up to 1 MiB each), and every request has the same raftIOTimeout. On a link too slow for the
// largest request, a lagging follower would be sent the same entries forever.
const maxAppendBytes = 4 << 20

// shorten truncates a request to maxAppendBytes, keeping at least one entry. Raft resumes after the last entry kept.
func shorten(args *raft.AppendEntriesRequest) {
	size := 0
	for i, e := range args.Entries {
		if size += len(e.Data); size > maxAppendBytes && i > 0 {
			args.Entries = args.Entries[:i]
			return
		}
	}
}
