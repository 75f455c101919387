package cluster

import (
	"context"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
)

const (
	defaultScrubInterval = 24 * time.Hour

	// firstScrub is the longest delay between startup and the first scrub. A node that is restarted daily would
	// otherwise never run one.
	firstScrub = 10 * time.Minute

	// A scrub pauses for scrubPause after each scrubChunk, which limits it to 16 MiB/s, or 1.3 TiB a day.
	scrubChunk = 128 << 10
	scrubPause = time.Second / 128
)

// scrub verifies the log, the snapshot and the segments once in each Config.ScrubInterval, until ctx is done.
// repairDamage deals with what it finds.
func (n *Node) scrub(ctx context.Context) {
	interval, log := n.config.ScrubInterval, n.config.Logger
	for wait := min(interval, firstScrub); interval > 0 && ctxtime.Sleep(ctx, wait); {
		began, unpaused := n.config.Elapsed(), 0
		err := n.stores.Integrity.Scrub(func(bytes int) error {
			n.integrity.scrubbed.Add(uint64(bytes))
			if unpaused += bytes; unpaused >= scrubChunk {
				ctxtime.Sleep(ctx, time.Duration(unpaused/scrubChunk)*scrubPause)
				unpaused %= scrubChunk
			}
			return ctx.Err()
		})
		took := n.config.Elapsed() - began
		switch {
		case ctx.Err() != nil:
		case err != nil:
			log.Warn("scrub failed", "err", err)
			wait = min(interval, firstScrub)
		default:
			n.integrity.scrubs.Add(1)
			log.Info("scrub finished", "duration", took, "damaged_files", n.stores.Integrity.Damage().Files)
			wait = interval - took
		}
	}
}
