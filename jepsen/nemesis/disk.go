package nemesis

import (
	"context"
	"errors"
	"syscall"

	"holdfast.internal/jepsen/fault"
)

// The exit codes of `holdfast serve` that injected faults can cause.
const (
	exitDamaged     = 3
	exitWriteFailed = 4
	exitStalled     = 5
	exitNoSpace     = 6
	exitOtherFormat = 7
	exitEntriesGone = 10
)

func (c *Cluster) disk(n *fault.Node) *fault.Disk { return c.disks[c.index(n)] }

// reboot kills a node whose disk is broken and remounts the disk, which keeps only the synced data.
func (c *Cluster) reboot(n *fault.Node) error {
	if err := n.Kill(); err != nil {
		return err
	}
	return c.disk(n).Remount()
}

// cutDisks breaks the targets' disks. It pauses the targets first, as fault.Disk.Break requires.
func (in *injection) cutDisks() error {
	in.undo.push(func() error { return each(in.targets, in.reboot) })
	if err := each(in.targets, (*fault.Node).Pause); err != nil {
		return err
	}
	return each(in.targets, func(n *fault.Node) error { return in.disk(n).Break() })
}

func (in *injection) power(ctx context.Context) error {
	if err := in.cutDisks(); err != nil {
		return err
	}
	return in.kill(ctx)
}

func (in *injection) breakDisk(ctx context.Context) error {
	in.explain(in.target, exitWriteFailed)
	if err := in.cutDisks(); err != nil {
		return err
	}
	if err := in.target.Resume(); err != nil {
		return err
	}
	return in.holdWriting(ctx, 0)
}

func (in *injection) fillDisk(ctx context.Context) error {
	in.explain(in.target, exitNoSpace)
	disk := in.disk(in.target)
	in.undo.push(disk.Free)
	if err := disk.Fill(0); err != nil && !errors.Is(err, syscall.ENOSPC) { // the node may have used the last blocks itself
		return err
	}
	return in.holdWriting(ctx, retainedLog) // write more than the log has preallocated
}

func (in *injection) freezeDisk() error {
	in.explain(in.target, exitStalled)
	disk := in.disk(in.target)
	in.undo.push(disk.Thaw)
	return disk.Freeze()
}

func (in *injection) stallDisk(ctx context.Context) error {
	if err := in.freezeDisk(); err != nil {
		return err
	}
	return in.holdWriting(ctx, 0)
}
