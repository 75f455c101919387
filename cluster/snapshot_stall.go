package cluster

import (
	"fmt"
	"sync"
	"time"
)

// A snapshot is overdue after snapshotGrace plus snapshotGraceFactor times the duration of the last snapshot or
// restore. A node that has just started knows only the duration of its restore.
const (
	snapshotGrace       = 15 * time.Second
	snapshotGraceFactor = 4
)

// snapshotStall describes a snapshot that hangs or keeps failing while sends depend on it, or returns "" if there is
// none.
func (n *Node) snapshotStall() string {
	waited, overdue := n.group.guarded.snapshotTimer.overdue(n.config.Elapsed())
	if !overdue || !n.group.admission.waitsForSnapshot() && !n.gauges.read().fullHeap {
		return ""
	}
	return fmt.Sprintf("sends are waiting for a snapshot that has not succeeded in %s", waited.Round(time.Second))
}

// snapshotTimer times a snapshot from its first attempt to its success. It is safe for concurrent use.
type snapshotTimer struct {
	mu      sync.Mutex
	running bool
	first   time.Duration // when the first attempt began
	attempt time.Duration // when the latest attempt began
	took    time.Duration // duration of the last successful attempt, or of a longer restore since
	restore time.Duration // duration of the longest restore
}

func (t *snapshotTimer) begin(now time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.attempt = now; !t.running {
		t.running, t.first = true, now
	}
}

func (t *snapshotTimer) succeed(now time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.running, t.took = false, now-t.attempt
}

func (t *snapshotTimer) restored(took time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.took, t.restore = max(t.took, took), max(t.restore, took)
}

// restoreAllowance returns how long a restore may take, based on the longest one so far.
func (t *snapshotTimer) restoreAllowance() time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return snapshotGraceFactor * t.restore
}

func (t *snapshotTimer) overdue(now time.Duration) (waited time.Duration, overdue bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return now - t.first, t.running && now-t.first > snapshotGrace+snapshotGraceFactor*t.took
}
