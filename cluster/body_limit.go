package cluster

// The limit on message bodies that are not yet in a snapshot is 1/pendingMemoryShare of the memory limit, within these
// bounds in bytes. The upper bound caps how much log a restart replays.
const (
	minPendingBodies   = 192 << 20
	maxPendingBodies   = 2 << 30
	pendingMemoryShare = 4
)

// bodyLimit returns the bytes of unsaved bodies at which sends are throttled, given this node's memory limit and
// reading.room, and the other members that are up.
//
// The member with the least memory decides, because a follower holds the same bodies and cannot throttle the leader. A
// member of an older release reports no memory limit, which selects the lower bound, as on that release. So does any
// disk without room for the snapshot, because the reserve is not meant for a larger one.
func bodyLimit(memory, room int64, up []pong) int64 {
	for _, p := range up {
		memory = min(memory, p.Memory)
		if p.DiskRoom != nil {
			room = min(room, *p.DiskRoom)
		}
	}
	if room < 0 {
		return minPendingBodies
	}
	return min(max(memory/pendingMemoryShare, minPendingBodies), maxPendingBodies)
}

// acceptedBodyLimit returns the bytes of unsaved bodies at which already accepted work waits, which leaves room for
// sends. It must exceed half of the limit for sends: that much can remain after every snapshot under sustained load, and
// accepted work would starve.
func acceptedBodyLimit(memory, limit int64) int64 {
	return max(min(limit, memory/2)/4*3, snapshotScarceBytes)
}
