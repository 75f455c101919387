package sns

import "time"

const (
	// archiveGrace is how long a message is kept after its retention period. BeginningArchiveTime advances with the
	// clock, and a client that has just read it must still be able to start a replay there.
	archiveGrace = 5 * time.Minute
	// trimEvery is how long expired messages accumulate before a tick removes them together.
	trimEvery = time.Minute
	// trimmedAtOnce is the maximum number of messages that a tick removes from an archive in one turn.
	trimmedAtOnce = 64 * archivePageSize
)

// archive is the message archive of a FIFO topic, created with the topic's first ArchivePolicy. Its index holds the
// messages that the policy retains, and those that a running replay has yet to deliver, even if the policy has since
// changed.
type archive struct {
	retention  time.Duration // 0 if the policy was removed
	begins     Time          // earliest time at which a replay can start
	opened     uint64        // first sequence number under the current policy; no replay starts before it
	index      archiveIndex
	generation uint32    // generation of the newest replay
	replays    []*replay // sorted by subscription ID
	counters   ArchiveCounters
}

// archives reports whether the topic currently has an ArchivePolicy.
func (t *topic) archives() bool { return t.archive != nil && t.archive.retention > 0 }

func (s *State) attachArchive(t *topic, a *archive) {
	t.archive = a
	s.archiving.Set(t)
	s.recount(t)
}

// dropArchive discards a topic's archive and its replays.
func (s *State) dropArchive(t *topic) {
	t.archive = nil
	s.archiving.Remove(t)
	s.recount(t)
}

// beginning returns the value of the BeginningArchiveTime attribute.
func (a *archive) beginning(now Time) Time { return max(a.begins, now.Add(-a.retention)) }

// cutoff returns the earliest time at which a replay may start, allowing for archiveGrace.
func (a *archive) cutoff(now Time) Time { return a.beginning(now.Add(-archiveGrace)) }

// inUse reports whether new publishes must be added to the index.
func (a *archive) inUse() bool { return a.retention > 0 || a.running() > 0 }

// archivePublish adds the newest publish of a topic to its archive, if it has one.
func (s *State) archivePublish(at *Moment, t *topic, f *fanOut) {
	a := t.archive
	if a == nil || !a.inUse() {
		return
	}
	f.store(at)
	a.index.add(at.Now, f.body, f.size)
	s.recount(t)
	a.counters.Archived++
	a.counters.ArchivedBytes += uint64(f.size)
	if a.index.count == 1 {
		s.schedule.Note(t, t.trimDue(s.now))
	}
}

// needed returns the sequence number of the oldest message that the policy or a running replay still needs.
func (a *archive) needed(now Time) uint64 {
	needed := a.index.end()
	if a.retention > 0 {
		needed = max(a.opened, a.index.seek(a.cutoff(now)))
	}
	for _, r := range a.replays {
		if r.running {
			needed = min(needed, r.next)
		}
	}
	return needed
}

// releaseArchived clears the index or schedules its trimming, after a change that may have made messages unneeded.
func (s *State) releaseArchived(t *topic) {
	if !t.archive.inUse() {
		t.archive.index = archiveIndex{}
		s.recount(t)
	}
	s.schedule.Note(t, t.trimDue(s.now))
}

// trimArchive removes up to trimmedAtOnce messages that are no longer needed. It returns the cost: one step per page.
func (t *topic) trimArchive(now Time) (steps int) {
	a := t.archive
	if a == nil {
		return 0
	}
	first := a.index.first
	a.index.dropBefore(min(a.needed(now), first+trimmedAtOnce))
	return int((a.index.first - first) / archivePageSize)
}

// trimDue returns when a tick should next trim the archive.
func (t *topic) trimDue(now Time) Time {
	a := t.archive
	if a == nil {
		return never
	}
	for oldest := range a.index.from(a.index.first) {
		if oldest.sequence < a.needed(now) {
			return now
		}
		return max(now, oldest.at.Add(a.retention+archiveGrace)).Add(trimEvery)
	}
	return never
}
