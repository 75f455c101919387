// Package failpoint lets the fault harness hold up or fail a node at named places of its code.
// Without the build tag failpoint it does nothing and costs nothing.
//
// With the tag, a node in --test-mode listens at the Unix socket that FAILPOINT_SOCKET names, so
// no network reaches it. A client writes one line, "POINT ACTION", and reads one byte when the
// point is armed and another when it is first reached. The point is armed until the client hangs
// up. The actions:
//
//	wait   whoever comes there waits
//	50ms   whoever comes there sleeps that long
//	fail   the first who comes there gets EIO, if the place can fail
package failpoint

// Point is a place in the code.
type Point string

// The points.
const (
	BeforeLogSync        Point = "before-log-sync" // can fail
	AfterLogSync         Point = "after-log-sync"
	BeforeApply          Point = "before-apply"
	AfterApply           Point = "after-apply"
	BeforeAnswer         Point = "before-answer"
	SnapshotWrite        Point = "snapshot-write" // a part is written
	BeforeSnapshotRename Point = "before-snapshot-rename"
	AfterSnapshotRename  Point = "after-snapshot-rename" // its folder is not synced
	Restore              Point = "restore"               // the state is read, the bodies are not
)
