package nemesis

import (
	"context"

	"holdfast.internal/internal/lib/ctxtime"
)

func (in *injection) rollingRestart(ctx context.Context) error {
	return in.roll(ctx, in.options.Binary)
}

func (in *injection) rollingUpgrade(ctx context.Context) error {
	in.repairs = append(in.repairs, in.rollingRestart)
	return in.roll(ctx, in.options.OldBinary)
}

// roll restarts the nodes one at a time with binary, in seeded random order, waiting until all serve after each.
func (in *injection) roll(ctx context.Context, binary string) error {
	for _, i := range in.random.Perm(size) {
		n := in.Nodes()[i]
		if err := in.stop(ctx, n); err != nil {
			return err
		}
		n.SetBinary(binary)
		if err := in.mustRecover(ctx, in.awaitServing); err != nil {
			return err
		}
		if !ctxtime.Sleep(ctx, in.step.Hold/(2*size)) {
			return ctx.Err()
		}
	}
	return nil
}

// leaveOldBinary upgrades a cluster bootstrapped by the earlier release to the binary under test. It first pins the
// state version so that rollback remains possible.
func (c *Cluster) leaveOldBinary(ctx context.Context) error {
	via := c.Nodes()[0]
	version, err := via.Ask(ctx, "settings", "get", "state-version")
	if err != nil {
		return err
	}
	if _, err := via.Ask(ctx, "settings", "set", "state-version-limit", version); err != nil {
		return err
	}
	for _, n := range c.Nodes() {
		n.SetBinary(c.options.Binary)
	}
	return c.RestartAll(ctx)
}
