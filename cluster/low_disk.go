package cluster

import (
	"cmp"
	"slices"
)

// roomiest is the member that a leader whose disk is below its reserve transfers leadership to. The
// cluster takes sends while a majority has space, so that disk may fill up and make its node exit,
// which clients of the others do not notice if it is a follower.
//
// It is the ready voter with the most space above its reserve. That must be half of
// the reserve at least, or disks that fill together would pass the leadership around.
func roomiest(up []pong, members roster) (pong, bool) {
	room := func(p pong) int64 { return p.FreeDisk - p.Reserve }
	fit := slices.DeleteFunc(up, func(p pong) bool {
		return !members.votes(p.Name) || !p.Ready || p.Unfit != "" || p.Draining || p.LowDisk || room(p) < p.Reserve/2
	})
	if len(fit) == 0 {
		return pong{}, false
	}
	return slices.MaxFunc(fit, func(a, b pong) int { return cmp.Compare(room(a), room(b)) }), true
}
