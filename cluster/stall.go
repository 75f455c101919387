package cluster

import (
	"context"
	"fmt"
	"strings"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
)

// commitGrace is how long an entry may wait for its commit before all nodes report unready.
const commitGrace = 5 * time.Second

// commitStall returns why the cluster cannot commit, or "" if it can. A follower takes the reason from the leader's
// last ping response. Commands held by backpressure are not yet proposed, so they do not count.
func (n *Node) commitStall() string {
	if n.group.isRaftLeader() {
		return n.ownStall()
	}
	term := n.group.raft.Load().CurrentTerm()
	for _, p := range n.members.up() {
		if p.Stall != "" && p.Term >= term {
			return p.Stall
		}
	}
	return ""
}

// ownStall returns why commits are stalled if this node is the leader, and "" otherwise.
func (n *Node) ownStall() string {
	waited := n.group.asked.LongestWait()
	if waited <= commitGrace || !n.group.isRaftLeader() {
		return ""
	}
	return fmt.Sprintf("commits have stalled for %s: %s", waited.Round(time.Second), n.stallCause())
}

func (n *Node) stallCause() string {
	r := n.group.raft.Load()
	leader, last := "the leader "+n.config.NodeName, r.LastIndex()
	switch {
	case n.group.overlap.Syncing():
		return leader + " has not synced its log"
	case r.CommitIndex() >= last:
		return leader + " has not applied its committed entries"
	}
	var causes []string
	for _, s := range n.members.roster().voters().without(n.config.NodeName) {
		heard, _ := n.members.newest(s.Name)
		switch snapshots := n.group.resends.Count(s.id, r.CurrentTerm()); {
		case !n.members.isUp(s.Name):
			causes = append(causes, s.Name+" does not respond")
		case snapshots > 1:
			causes = append(causes, fmt.Sprintf("%s was sent %d snapshots and accepts no entries", s.Name, snapshots))
		case heard.Last < last:
			causes = append(causes, fmt.Sprintf("%s has stored the log only up to entry %d of %d", s.Name, heard.Last, last))
		default:
			causes = append(causes, s.Name+" has not acknowledged the entries that it has stored")
		}
	}
	return fmt.Sprintf("%s is waiting for a quorum (%s)", leader, strings.Join(causes, ", "))
}

// logStalls logs the start and end of each commit stall while this node is the leader, until ctx is done.
func (n *Node) logStalls(ctx context.Context) {
	stalled := false
	for ticks := time.Tick(time.Second); ctxtime.AwaitTick(ctx, ticks); {
		switch stall := n.ownStall(); {
		case stall != "" && !stalled:
			stalled = true
			n.config.Logger.Warn("node is not ready", "reason", stall)
		case stall == "" && stalled:
			stalled = false
			n.config.Logger.Info("commits have resumed on this node")
		}
	}
}
