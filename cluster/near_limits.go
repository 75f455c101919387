package cluster

import "time"

const (
	// nearPercent of a limit is where the warning of it begins.
	nearPercent = 80

	// nearHold is how long a warning outlasts its cause: heap and disk rise and fall with
	// every snapshot.
	nearHold = time.Minute

	// nearRepeat is how often the log repeats a warning that stands.
	nearRepeat = time.Hour
)

// WarnedLimits are those of HoldReasons of which a node warns before it reaches them.
func WarnedLimits() []string { return []string{HeldForDisk, HeldForMemory} }

// isNear reports whether used is more than nearPercent of limit.
func isNear(used, limit int64) bool { return used > limit/100*nearPercent }

// isDiskNear reports whether a node has stored most of what it can, or has less room above
// the reserve than the reserve itself. The size of the disk says nothing: others may share it.
func isDiskNear(stored, free, reserve int64) bool {
	room := free - reserve
	return room < reserve || isNear(stored, stored+room)
}

// warning is that of one limit. Its times are by Config.Elapsed.
type warning struct {
	stands     bool
	seen, told time.Duration // when last
}

// observe takes in whether the limit is near now, and reports what the log is to say.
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

// warnOfLimits logs which limits have come near, or are no longer, and returns those whose
// warning stands.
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
