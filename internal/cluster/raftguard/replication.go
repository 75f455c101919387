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
// Raft v1.8.0 doubles its pause with each failed request, up to 10 s, and does not cut it short when
// the follower recovers. So a failed request is repeated here without its entries until it has a
// response. Raft takes that for the response to an empty request, and sends the entries again.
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

// pipeline is a raft.AppendPipeline whose requests are prepared as the guard's own are.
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
	// After an error raft would open and verify the snapshot again at once, so the pause is spent
	// here. It polls, since raft closes the guard only after this has returned.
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
			_ = snapshot.Close() // or it would keep its files on disk during the outage; raft closes it again
		}
		g.awaitFollower(id, target, args.Term)
	}
	return err
}

// prepare limits an outgoing request, or refuses to send it.
func (g *Guard) prepare(to raft.ServerID, args *raft.AppendEntriesRequest) error {
	if err := g.checkTerm(args.Term); err != nil {
		return err
	}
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

// checkTerm refuses a request of an earlier term than this node's. Raft's replication goroutines
// outlive their term by up to ten seconds, and go on reading a log that the next leader rewrites.
// Their requests could mix both logs, or carry entries of a later term than their own.
func (g *Guard) checkTerm(term uint64) error {
	if term < g.Term() {
		return ErrDeposed
	}
	return nil
}

// removesUncommitted reports whether a request has an uncommitted configuration without the
// recipient. Raft v1.8.0 does not campaign after it has stored one, yet denies its vote to shorter
// logs. If the leader then failed, the others might need that vote for ever.
func removesUncommitted(args *raft.AppendEntriesRequest, to raft.ServerID) bool {
	return slices.ContainsFunc(args.Entries, func(e *raft.Log) bool {
		return e.Type == raft.LogConfiguration && e.Index > args.LeaderCommitIndex &&
			!slices.ContainsFunc(raft.DecodeConfiguration(e.Data).Servers, func(s raft.Server) bool { return s.ID == to })
	})
}

// limitCommit lowers the commit index of a request to what is durable here, and to the end of the
// request. Raft v1.8.0 has a follower apply its own log up to that index, although behind the
// request it may hold other entries, such as those that a leader replicated and then lost.
func (g *Guard) limitCommit(args *raft.AppendEntriesRequest) {
	args.LeaderCommitIndex = min(g.Durable(args.LeaderCommitIndex), lastIndexOf(args))
}

// precedesFirstCommit reports whether a request has an uncommitted entry up to the first one of its
// term. A non-voter must not store one: it does not campaign, yet denies its vote to older logs, and
// a voter that holds its uncommitted promotion from an earlier term might need that vote for ever.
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

// maxAppendBytes is about how many bytes of entries one request to a follower has. Raft
// counts entries only (MaxAppendEntries, of up to a MiB each) and gives every request
// raftIOTimeout: over a link that does not carry the largest in that time, a follower
// that is behind would be sent the same entries for ever.
const maxAppendBytes = 4 << 20

// shorten leaves the first entries of a request, one at least, and takes away what makes
// it larger than maxAppendBytes. Raft goes on behind the last entry that the request
// still has.
func shorten(args *raft.AppendEntriesRequest) {
	size := 0
	for i, e := range args.Entries {
		if size += len(e.Data); size > maxAppendBytes && i > 0 {
			args.Entries = args.Entries[:i]
			return
		}
	}
}
