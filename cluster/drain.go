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

// ErrNeeded says that the cluster would not serve without this node.
var ErrNeeded = errors.New("the cluster needs this node")

// TryDrain is Drain if a majority of the voters is ready without this node, and else
// returns ErrNeeded. The node calls itself draining before it asks the others, so of two
// that try at once at least one hears of the other.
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

// mayStop reports whether the others must not count on this node. TryDrain sets the
// second before it takes back the first, hence the order.
func (n *Node) mayStop() bool { return n.drainTries.Load() > 0 || n.draining.Load() }

// checkSpare returns ErrNeeded, with the reason, unless the others can do without this node.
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

// whyUnfit is why a member cannot be counted on; empty if it can. It asks anew: what the
// pings have heard may be from before this node called itself draining.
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
