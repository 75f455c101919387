package nemesis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"holdfast.internal/jepsen/fault"
)

// memberChange is a membership change method of fault.Cluster, such as Add or Replace.
type memberChange func(ctx context.Context, n, via *fault.Node) error

// change changes the target's membership through the other nodes.
func (in *injection) change(ctx context.Context, f memberChange) error {
	others := in.Others(in.target)
	if err := launch(ctx, others...); err != nil {
		return err
	}
	return f(ctx, in.target, others[0])
}

// repairBy schedules a repair that kills the target and brings it back with the membership change f.
func (in *injection) repairBy(f memberChange) {
	in.repairs = append(in.repairs, func(ctx context.Context) error {
		if err := in.target.Kill(); err != nil {
			return err
		}
		return in.change(ctx, f)
	})
}

// ensureRemoved removes n from the cluster if it is still a member. It retries because an interrupted earlier removal
// or addition may still take effect.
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
	if err := in.mustRecover(ctx, func(ctx context.Context) error { return in.change(ctx, in.Remove) }); err != nil {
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

// wipeMajority starts a majority of nodes with empty data directories. It restores the originals afterwards, because
// members cannot be replaced without a quorum.
func (in *injection) wipeMajority(ctx context.Context) error {
	if err := each(in.targets, (*fault.Node).Kill); err != nil {
		return err
	}
	for _, n := range in.targets {
		if err := os.Rename(n.DataDir(), aside(n)); err != nil {
			return err
		}
		in.SetMember(n) // an empty node knows only the peer addresses on its command line
		in.undo.push(func() error { return putBack(n) })
	}
	return in.expectRefusal(ctx)
}

// aside returns the path at which a node's set-aside data directory is kept.
func aside(n *fault.Node) string { return n.DataDir() + ".aside" }

// putBack kills a node and replaces its data directory with the one that was set aside.
func putBack(n *fault.Node) error {
	if err := n.Wipe(); err != nil {
		return err
	}
	return os.Rename(aside(n), n.DataDir())
}

// tryDirs starts the targets on data directories that they may reject, and holds the fault.
func (in *injection) tryDirs(ctx context.Context) error {
	if err := launch(ctx, in.targets...); err != nil && !errors.Is(err, fault.ErrEnded) {
		return err
	}
	return in.hold(ctx)
}

// expectRefusal starts the targets on data directories that they must reject, and fails if any target becomes ready.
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
