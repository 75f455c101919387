package nemesis

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/fault"
)

// Glob patterns for the files in a data directory.
const (
	logFiles   = "wal/[0-9]*"
	voteFile   = "stable.db"
	stateFiles = "snapshots/*/state*"
	bodyFiles  = "segments/*"
)

// refusals are the exit codes of a node that detects corruption, including a corrupt format version number.
var refusals = []int{exitDamaged, exitOtherFormat, exitEntriesGone}

// newestWritten returns the last non-empty file that matches pattern, and its length without trailing zeros. Log files
// are preallocated with zeros.
func newestWritten(n *fault.Node, pattern string) (path string, written int64, err error) {
	names, err := fs.Glob(os.DirFS(n.DataDir()), pattern)
	if err != nil {
		return "", 0, err
	}
	for _, name := range slices.Backward(names) {
		path = filepath.Join(n.DataDir(), name)
		content, err := os.ReadFile(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", 0, err
		}
		if content = bytes.TrimRight(content, "\x00"); len(content) > 0 && !strings.Contains(name, ".tmp") {
			return path, int64(len(content)), nil
		}
	}
	return "", 0, fmt.Errorf("%w: no file %s", errMissed, pattern)
}

// flip flips a random bit in a file that matches one of the patterns, and returns a function that flips it back.
func (in *injection) flip(n *fault.Node, patterns ...string) (back func() error, err error) {
	in.explain(n, refusals...)
	for _, i := range in.random.Perm(len(patterns)) {
		path, written, err := newestWritten(n, patterns[i])
		if errors.Is(err, errMissed) {
			continue
		}
		if err != nil {
			return nil, err
		}
		offset, bit := in.random.Int64N(written), in.random.UintN(8)
		toggle := func() error { return fault.FlipBit(path, offset, bit) }
		if err := toggle(); !errors.Is(err, fs.ErrNotExist) { // a running node may have deleted the file
			in.note("byte %d of %s%s", offset, in.Name(n), strings.TrimPrefix(path, n.DataDir()))
			return toggle, err
		}
	}
	return nil, fmt.Errorf("%w: no file to corrupt", errMissed)
}

// flipWhileDown corrupts a file of the stopped target. Like flipWhileUp, it has the node replaced even if it starts,
// because undetected corruption could crash the node during a later fault.
func (in *injection) flipWhileDown(ctx context.Context) error {
	if err := in.target.Kill(); err != nil {
		return err
	}
	in.repairBy(in.Replace)
	if _, err := in.flip(in.target, logFiles, voteFile, stateFiles, bodyFiles); err != nil {
		return err
	}
	return in.tryDirs(ctx)
}

func (in *injection) flipWhileUp(ctx context.Context) error {
	in.repairBy(in.Replace)
	if _, err := in.flip(in.target, logFiles, stateFiles, bodyFiles); err != nil {
		return err
	}
	return in.hold(ctx)
}

// flipMajority corrupts snapshot files on a majority of nodes. Members cannot be replaced without a quorum, so the
// fault uses immutable files, whose bits can be flipped back.
func (in *injection) flipMajority(ctx context.Context) error {
	for _, n := range in.targets {
		if err := in.pushLog(ctx, n, 0, func() bool { p, _ := positionOf(ctx, n); return p.snapshot > 0 }); err != nil {
			return err
		}
	}
	if err := each(in.targets, (*fault.Node).Kill); err != nil {
		return err
	}
	for _, n := range in.targets {
		back, err := in.flip(n, stateFiles)
		if err != nil {
			return err
		}
		in.undo.push(func() error { return errors.Join(n.Kill(), back()) })
	}
	return in.tryDirs(ctx)
}

func (in *injection) tearTail(ctx context.Context) error {
	return in.damageTail(ctx, func(path string, written int64) error {
		torn := min(written, 1+in.random.Int64N(pick[int64](in.random, 16, tailSize)))
		in.note("%d bytes", torn)
		if err := os.Truncate(path, written-torn); err != nil {
			return err
		}
		return fault.Append(path, make([]byte, pick(in.random, 0, torn)))
	})
}

func (in *injection) flipInTail(ctx context.Context) error {
	return in.damageTail(ctx, func(path string, written int64) error {
		back := 1 + in.random.Int64N(min(written, tailSize))
		in.note("%d bytes before the end", back)
		return fault.FlipBit(path, written-back, in.random.UintN(8))
	})
}

// tailSize is the maximum distance in bytes from the end of the log at which tail corruption is injected.
const tailSize = 4096

// damageTail kills the target and corrupts log records that it will read on restart. The node is replaced only if it
// does not become ready.
func (in *injection) damageTail(ctx context.Context, damage func(path string, written int64) error) error {
	n := in.target
	if err := n.Kill(); err != nil {
		return err
	}
	// The entries to be corrupted may have counted toward a quorum, so let the other nodes settle them first.
	if _, err := in.leader(ctx, in.Others(n)...); err != nil {
		return err
	}
	path, written, err := newestWritten(n, logFiles)
	if err != nil {
		return err
	}
	in.explain(n, refusals...)
	in.repairs = append(in.repairs, func(ctx context.Context) error {
		if n.Ready(ctx) {
			return nil
		}
		in.note("replaced")
		return in.change(ctx, in.Replace)
	})
	if err := damage(path, written); err != nil {
		return err
	}
	return in.tryDirs(ctx)
}

func (in *injection) staleDisk(ctx context.Context) error {
	n := in.target
	if err := n.Kill(); err != nil {
		return err
	}
	in.undo.push(func() error { return os.RemoveAll(aside(n)) })
	if err := os.CopyFS(aside(n), os.DirFS(n.DataDir())); err != nil {
		return err
	}
	if err := in.outdateCopy(ctx); err != nil {
		return err
	}
	in.explain(n, exitEntriesGone)
	in.repairBy(in.Replace)
	if err := putBack(n); err != nil {
		return err
	}
	return in.expectRefusal(ctx)
}

// outdateCopy makes the copied data directory stale. It runs the target until both peers have recorded its progress.
func (in *injection) outdateCopy(ctx context.Context) error {
	const noted = time.Second // members record their peers' progress four times per second
	if err := in.Heal(ctx); err != nil {
		return err
	}
	if err := in.awaitHeard(ctx, entriesUnderWay); err != nil {
		return err
	}
	ctxtime.Sleep(ctx, noted)
	return ctx.Err()
}
