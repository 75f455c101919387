package nemesis

import (
	"context"
	"fmt"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/fault"
)

// arm arms a failpoint on the target, and returns a function that reports whether the failpoint has been hit.
func (in *injection) arm(ctx context.Context, point, action string) (reached func() bool, err error) {
	f, err := fault.ArmFailpoint(ctx, in.socket(in.index(in.target)), point, action)
	if err != nil {
		return nil, err
	}
	in.undo.push(f.Close)
	in.note("%s: %s", point, action)
	return func() bool {
		select {
		case <-f.Reached():
			return true
		default:
			return false
		}
	}, nil
}

// at arms a failpoint on the target, generates load until it is hit, and finally calls the function then.
func (in *injection) at(ctx context.Context, point, action string, then func(context.Context) error) error {
	reached, err := in.arm(ctx, point, action)
	if err != nil {
		return err
	}
	if !ctxtime.Sleep(ctx, poll) { // give a recorded workload request the chance to hit the failpoint first
		return ctx.Err()
	}
	if err := in.pushLog(ctx, in.target, 0, reached); err != nil {
		return err
	}
	return then(ctx)
}

func crashAt(points ...string) injector {
	return func(in *injection, ctx context.Context) error {
		return in.at(ctx, pick(in.random, points...), "wait", in.kill)
	}
}

func (in *injection) crashInRestore(ctx context.Context) error {
	if err := in.snapshotInstall(ctx); err != nil {
		return err
	}
	reached, err := in.arm(ctx, "restore", "wait")
	if err != nil {
		return err
	}
	in.setPeerLinks(fault.Link{}, fault.Link{})
	if err := in.mustRecover(ctx, func(ctx context.Context) error { return await(ctx, reached) }); err != nil {
		return err
	}
	return in.kill(ctx)
}

func (in *injection) pauseCommit(ctx context.Context) error {
	return in.at(ctx, "before-apply", "wait", in.hold)
}

func (in *injection) powerAfterRename(ctx context.Context) error {
	return in.at(ctx, "after-snapshot-rename", "wait", in.power)
}

func (in *injection) failSync(ctx context.Context) error {
	in.explain(in.target, exitWriteFailed)
	return in.at(ctx, "before-log-sync", "fail", func(ctx context.Context) error {
		limited, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		if _, err := in.target.Wait(limited); err != nil {
			return fmt.Errorf("%w: %s kept running after a failed fsync", ErrNotRefused, in.Name(in.target))
		}
		return in.hold(ctx)
	})
}

func (in *injection) slowDisk(ctx context.Context) error {
	return in.at(ctx, "before-log-sync", between(in.random, 20*time.Millisecond, 200*time.Millisecond).String(), in.hold)
}
