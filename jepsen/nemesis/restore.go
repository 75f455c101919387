package nemesis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// restore saves a backup through the target, and restores it twice to a spare node next to the
// cluster. The cluster itself loses nothing, so the workloads' history is checked as usual.
func (in *injection) restore(ctx context.Context) error {
	four, spare, err := in.newSpare(ctx)
	if err != nil {
		return err
	}
	backup, transport := filepath.Join(in.options.Dir, "backup"), in.Transport()
	in.undo.push(func() error { return errors.Join(spare.Kill(), os.RemoveAll(backup)) })
	origin := newRestoreClient(in.target.Endpoint(), transport)
	in.leftovers = append(in.leftovers, func(ctx context.Context) error {
		defer transport.CloseIdleConnections()
		return await(ctx, func() bool { return origin.remove(ctx) == nil })
	})

	var check restoreCheck
	err = tryRequests(ctx, func(ctx context.Context) error {
		return check.prepare(ctx, origin, func() error {
			_, err := in.target.Ask(ctx, "snapshot", "save", backup)
			return err
		})
	})
	if err != nil {
		return err
	}
	for _, label := range []string{"after the first restore", "after the second restore"} {
		err := in.mustRecover(ctx, func(ctx context.Context) error { return four.Restore(ctx, spare, backup, in.MasterKeyFlags()...) })
		if err != nil {
			return err
		}
		transport.CloseIdleConnections() // these connections lead to the previous process
		restored := newRestoreClient(spare.Endpoint(), transport)
		if err := tryRequests(ctx, func(ctx context.Context) error { return check.verify(ctx, restored, label) }); err != nil {
			return err
		}
	}
	return nil
}

// tryRequests runs requests that cannot be retried. A failed request is inconclusive, so it is returned as errMissed.
func tryRequests(ctx context.Context, requests func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err := requests(ctx)
	if err == nil || errors.Is(err, ErrBadRestore) {
		return err
	}
	return fmt.Errorf("%w: %w", errMissed, err)
}
