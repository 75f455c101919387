package cluster

import (
	"cmp"
	"context"
	"slices"
	"time"

	"holdfast.internal/internal/ctxtime"
)

const (
	// lowDiskLook is how often a leader looks whether its disk is low. It acts at the second
	// look in a row: until then the log may have given back enough.
	lowDiskLook = time.Second

	// lowDiskPause is kept after an attempt to hand over, since commands wait during each.
	lowDiskPause = 30 * time.Second
)

// lowDiskHandOver moves the leadership away from a disk that is below its reserve. The
// cluster takes sends while a majority has room, so that disk may fill up and end its node,
// which clients of the others do not notice if it is a follower.
type lowDiskHandOver struct {
	group   *group
	members *members
	gauges  *gauges
}

func (h lowDiskHandOver) run(ctx context.Context) {
	for wasLow := false; ctx.Err() == nil; ctxtime.Sleep(ctx, lowDiskLook) {
		low := h.group.leading.Load() && h.gauges.read().lowDisk
		if low && wasLow && h.attempt() {
			ctxtime.Sleep(ctx, lowDiskPause)
			low = false
		}
		wasLow = low
	}
}

// attempt reports whether there was a member to try.
func (h lowDiskHandOver) attempt() bool {
	to, ok := roomiest(h.members.up(), h.members.roster())
	if !ok {
		return false
	}
	if err := h.group.transfer(to); err != nil {
		h.group.log.Warn("cannot transfer leadership, although disk space is below the reserve", "tried", to.Name, "err", err, "again_in", lowDiskPause)
	} else {
		h.group.log.Warn("leadership transferred because disk space is below the reserve", "to", to.Name)
	}
	return true
}

// roomiest is the ready voter with the most space above its reserve. That must be half of
// the reserve at least, or disks that fill together would pass the leadership around.
func roomiest(up []pong, members roster) (pong, bool) {
	room := func(p pong) int64 { return p.FreeDisk - p.Reserve }
	fit := slices.DeleteFunc(up, func(p pong) bool {
		return !members.votes(p.Name) || !p.Ready || p.Draining || p.LowDisk || room(p) < p.Reserve/2
	})
	if len(fit) == 0 {
		return pong{}, false
	}
	return slices.MaxFunc(fit, func(a, b pong) int { return cmp.Compare(room(a), room(b)) }), true
}
