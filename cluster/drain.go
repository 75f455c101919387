package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
)

// ErrNeeded means that the cluster would lose its quorum without this node.
var ErrNeeded = errors.New("the cluster needs this node")

// TryDrain calls Drain if a majority of the voters is ready without this node, and otherwise returns ErrNeeded. The
// node reports itself as draining before it asks the others, so if two nodes try at once, at least one sees the other.
func (n *Node) TryDrain(ctx context.Context) error {
	n.drainTries.Add(1)
	defer n.drainTries.Add(-1)
	if n.draining.Load() {
		return nil
	}
	if err := n.checkSpare(ctx); err != nil {
		return err
	}
	n.Drain()
	return nil
}

// mayStop reports whether this node is draining or trying to. The order of the loads matters: TryDrain sets draining
// before it decrements drainTries.
func (n *Node) mayStop() bool { return n.drainTries.Load() > 0 || n.draining.Load() }

// checkSpare returns ErrNeeded, with the reason, unless a majority of the voters is ready without this node.
func (n *Node) checkSpare(ctx context.Context) error {
	var others []string
	votes := false
	for _, s := range n.group.raft.Load().GetConfiguration().Configuration().Servers {
		switch {
		case s.Suffrage != raft.Voter:
		case s.ID == n.group.id:
			votes = true
		default:
			others = append(others, nameOf(s.ID))
		}
	}
	voters := len(others) + 1
	majority := voters/2 + 1
	switch {
	case !votes:
		return nil
	case len(others) < majority:
		return fmt.Errorf("%w: the cluster has fewer than three voters", ErrNeeded)
	}
	obstacles := make([]string, len(others))
	var asked sync.WaitGroup
	for i, name := range others {
		asked.Go(func() { obstacles[i] = n.whyUnfit(ctx, name) })
	}
	asked.Wait()
	obstacles = slices.DeleteFunc(obstacles, func(why string) bool { return why == "" })
	if len(others)-len(obstacles) < majority {
		return fmt.Errorf("%w: %d of %d voters must be ready, and %s", ErrNeeded, majority, voters, strings.Join(obstacles, ", "))
	}
	return nil
}

// whyUnfit returns why a member does not count toward the remaining quorum, or "" if it does. It sends a new ping,
// because earlier responses may predate this node's report that it is draining.
func (n *Node) whyUnfit(ctx context.Context, name string) string {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	to, err := n.members.target(name)
	if err != nil {
		return err.Error()
	}
	var p pong
	switch response, err := n.pings.call(ctx, to, peer.MethodPing, nil); {
	case err != nil || json.Unmarshal(response, &p) != nil:
		return name + " does not respond"
	case p.Draining:
		return name + " is draining"
	case !p.Ready:
		return name + " is not ready"
	}
	return ""
}
