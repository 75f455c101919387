package nemesis

import (
	"context"
	"errors"
	"os"

	"holdfast.internal/jepsen/fault"
)

func (in *injection) kill(ctx context.Context) error {
	if err := each(in.targets, (*fault.Node).Kill); err != nil {
		return err
	}
	return in.hold(ctx)
}

func (in *injection) pause(ctx context.Context) error {
	in.undo.push(func() error { return unlessGone(in.target.Resume()) })
	if err := in.target.Pause(); err != nil {
		return err
	}
	return in.hold(ctx)
}

// unlessGone returns err, or nil if err means that the process has exited, in which case there is nothing to undo.
func unlessGone(err error) error {
	if errors.Is(err, os.ErrProcessDone) {
		return nil
	}
	return err
}

func restrain(r fault.Restraint) injector {
	return func(in *injection, ctx context.Context) error {
		group, err := fault.NewCgroup(r)
		if err != nil {
			return err
		}
		in.undo.push(group.Close)
		if err := group.Add(in.target); err != nil {
			return err
		}
		return in.hold(ctx)
	}
}

func (in *injection) restart(ctx context.Context) error {
	if err := in.stop(ctx, in.target); err != nil {
		return err
	}
	return in.hold(ctx)
}

// stop stops a node with SIGTERM. A nonzero exit code is reported to OnExit.
func (c *Cluster) stop(ctx context.Context, n *fault.Node) error {
	return c.mustRecover(ctx, func(ctx context.Context) error {
		_, err := n.Stop(ctx)
		return err
	})
}
