package nemesis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"holdfast.internal/jepsen/fault"
)

// memberChange is one of fault.Cluster's methods that change the members.
type memberChange func(ctx context.Context, n, via *fault.Node) error

// change changes the target's membership through the other nodes.
func (in *injection) change(ctx context.Context, f memberChange) error {
	others := in.Others(in.target)
	if err := launch(ctx, others...); err != nil {
		return err
	}
	return f(ctx, in.target, others[0])
}

// repairBy has Heal kill the target and bring it back by a change of members.
func (in *injection) repairBy(f memberChange) {
	in.repairs = append(in.repairs, func(ctx context.Context) error {
		if err := in.target.Kill(); err != nil {
			return err
		}
		return in.change(ctx, f)
	})
}

// ensureRemoved removes a node unless that is done. An earlier removal or addition may have been
// interrupted, and may still go through.
func ensureRemoved(ctx context.Context, c *fault.Cluster, n, via *fault.Node) error {
	return await(ctx, func() bool {
		s, _ := via.Status(ctx)
		listed := slices.ContainsFunc(s.Members, func(m fault.Member) bool { return m.Name == c.Name(n) })
		return s.Ready && (!listed || c.Remove(ctx, n, via) == nil)
	})
}

// rejoin adds a node with an empty data directory, whether or not it is still a member.
func (c *Cluster) rejoin(ctx context.Context, n, via *fault.Node) error {
	if err := ensureRemoved(ctx, c.Cluster, n, via); err != nil {
		return err
	}
	return c.Add(ctx, n, via)
}

func (in *injection) removeMember(ctx context.Context) error {
	in.repairBy(in.rejoin)
	if err := in.withRetries(ctx, func(ctx context.Context) error { return in.change(ctx, in.Remove) }); err != nil {
		return err
	}
	return in.hold(ctx)
}

func (in *injection) replaceMember(ctx context.Context) error {
	in.repairBy(in.Replace)
	if err := in.target.Wipe(); err != nil {
		return err
	}
	return in.expectRefusal(ctx)
}

func (in *injection) moveMember(ctx context.Context) error {
	in.repairBy(in.Move)
	return in.restart(ctx)
}

// wipeMajority gives the folders back in the end: no replacement is possible without a majority.
func (in *injection) wipeMajority(ctx context.Context) error {
	if err := each(in.targets, (*fault.Node).Kill); err != nil {
		return err
	}
	for _, n := range in.targets {
		if err := os.Rename(n.DataDir(), aside(n)); err != nil {
			return err
		}
		in.SetMember(n) // an empty node knows only the addresses of its command line
		in.undo.push(func() error { return putBack(n) })
	}
	return in.expectRefusal(ctx)
}

// aside is where a second folder of a node is kept.
func aside(n *fault.Node) string { return n.DataDir() + ".aside" }

// putBack kills a node and gives it the folder that was kept aside.
func putBack(n *fault.Node) error {
	if err := n.Wipe(); err != nil {
		return err
	}
	return os.Rename(aside(n), n.DataDir())
}

// tryDirs starts the targets on folders that they may refuse, and holds.
func (in *injection) tryDirs(ctx context.Context) error {
	if err := launch(ctx, in.targets...); err != nil && !errors.Is(err, fault.ErrEnded) {
		return err
	}
	return in.hold(ctx)
}

// expectRefusal starts the targets on folders that they must not serve from.
func (in *injection) expectRefusal(ctx context.Context) error {
	if err := in.tryDirs(ctx); err != nil {
		return err
	}
	for _, n := range in.targets {
		if s, err := n.Status(ctx); err == nil && s.Ready {
			return fmt.Errorf("%w: %s", ErrNotRefused, in.Name(n))
		}
	}
	return nil
}
