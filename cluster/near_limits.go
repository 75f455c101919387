package cluster

import "time"

const (
	// nearPercent is the percentage of a limit above which the node warns.
	nearPercent = 80

	// nearHold is how long a warning stays active after its cause has gone, because heap and disk usage fluctuate with
	// every snapshot.
	nearHold = time.Minute

	// nearRepeat is how often an active warning is logged again.
	nearRepeat = time.Hour
)

// WarnedLimits returns the HoldReasons for which a node warns before it reaches the limit.
func WarnedLimits() []string { return []string{HeldForDisk, HeldForMemory} }

// isNear reports whether used is more than nearPercent of limit.
func isNear(used, limit int64) bool { return used > limit/100*nearPercent }

// isDiskNear reports whether the node has used most of the space available to it, or has less free space above the
// reserve than the reserve itself. The disk's total size is ignored, because other applications may share the disk.
func isDiskNear(stored, free, reserve int64) bool {
	room := free - reserve
	return room < reserve || isNear(stored, stored+room)
}

// warning is the state of the warning about one limit. Its times are on the Config.Elapsed clock.
type warning struct {
	stands     bool
	seen, told time.Duration // when the limit was last near, and when that was last logged
}

// observe records whether the limit is near now, and reports whether to log a warning or an all-clear.
func (w *warning) observe(near bool, now time.Duration) (warn, allClear bool) {
	if near {
		w.seen = now
	}
	switch {
	case near && (!w.stands || now-w.told >= nearRepeat):
		w.stands, w.told = true, now
		return true, false
	case w.stands && now-w.seen >= nearHold:
		w.stands = false
		return false, true
	}
	return false, false
}

// warnOfLimits logs warnings and all-clears for the disk and memory limits, and returns the limits whose warning is
// active.
func (g *gauges) warnOfLimits(r reading) (near []string) {
	now := g.elapsed()
	switch warn, allClear := g.diskWarning.observe(r.nearDisk, now); {
	case warn:
		g.log.Warn("disk space is running out", "free_bytes", r.free, "reserve_bytes", g.reserve,
			"advice", "consume or purge messages, or free disk space")
	case allClear:
		g.log.Info("disk space is sufficient again", "free_bytes", r.free, "reserve_bytes", g.reserve)
	}
	switch warn, allClear := g.memoryWarning.observe(isNear(r.heap, g.memory), now); {
	case warn:
		g.log.Warn("memory is running out", "heap_bytes", r.heap, "limit_bytes", g.memory, "advice", "consume or purge messages, or raise --memory")
	case allClear:
		g.log.Info("memory is sufficient again", "heap_bytes", r.heap, "limit_bytes", g.memory)
	}
	if g.diskWarning.stands {
		near = append(near, HeldForDisk)
	}
	if g.memoryWarning.stands {
		near = append(near, HeldForMemory)
	}
	return near
}
