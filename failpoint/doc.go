// Package failpoint lets the fault-injection harness delay or fail a node at named points in its code. Without the
// build tag failpoint, it does nothing and costs nothing.
//
// With the tag, a node in --test-mode listens on the Unix socket named by FAILPOINT_SOCKET, which is not reachable over
// the network. A client writes one line, "POINT ACTION", and reads one byte when the point is armed and another when
// the point is first reached. The point stays armed until the client disconnects. The actions are:
//
//	wait   every goroutine that reaches the point blocks until the client disconnects
//	50ms   every goroutine that reaches the point sleeps for the given duration
//	fail   the first goroutine that reaches the point gets EIO, if the point can fail
package failpoint

// Point names a place in the code where a fault can be injected.
type Point string

// The available failpoints.
const (
	BeforeLogSync        Point = "before-log-sync" // supports the fail action
	AfterLogSync         Point = "after-log-sync"
	BeforeApply          Point = "before-apply"
	AfterApply           Point = "after-apply"
	BeforeAnswer         Point = "before-answer"
	SnapshotWrite        Point = "snapshot-write" // after each write of snapshot data
	BeforeSnapshotRename Point = "before-snapshot-rename"
	AfterSnapshotRename  Point = "after-snapshot-rename" // before the directory is synced
	Restore              Point = "restore"               // after the state is read, before the message bodies
)
