package sns

import "time"

const (
	// archiveGrace is how long a message outlives its retention. BeginningArchiveTime moves
	// with the clock, and a client that has just read it must be able to start there.
	archiveGrace = 5 * time.Minute
	// trimEvery is how long expired messages are gathered for one Pulse.
	trimEvery = time.Minute
	// trimmedAtOnce is the most messages that an archive forgets in one turn of a Pulse.
	trimmedAtOnce = 64 * archivePageSize
)

// archive is what a FIFO topic has from its first ArchivePolicy on. Its index holds the
// messages that the policy keeps, and those that a running replay has yet to deliver,
// whatever has become of the policy.
type archive struct {
	retention  time.Duration // 0: the policy was removed
	begins     Time          // no replay starts earlier
	opened     uint64        // nor before this sequence number, the first under the present policy
	index      archiveIndex
	generation uint32    // of the newest replay
	replays    []*replay // by subscription
	counters   ArchiveCounters
}

// archives reports whether the topic has an ArchivePolicy in force.
func (t *topic) archives() bool { return t.archive != nil && t.archive.retention > 0 }

func (s *State) attachArchive(t *topic, a *archive) {
	t.archive = a
	s.archiving.Set(t)
	s.recount(t)
}

// dropArchive gives up the archive of a topic, and its replays.
func (s *State) dropArchive(t *topic) {
	t.archive = nil
	s.archiving.Remove(t)
	s.recount(t)
}

// beginning is BeginningArchiveTime.
func (a *archive) beginning(now Time) Time { return max(a.begins, now.Add(-a.retention)) }

// cutoff is the earliest time at which a replay may start.
func (a *archive) cutoff(now Time) Time { return a.beginning(now.Add(-archiveGrace)) }

// inUse reports whether publishes go into the index.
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

// needed is the sequence number of the oldest message that must stay.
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

// releaseArchived follows a change after which fewer messages may be needed.
func (s *State) releaseArchived(t *topic) {
	if !t.archive.inUse() {
		t.archive.index = archiveIndex{}
		s.recount(t)
	}
	s.schedule.Note(t, t.trimDue(s.now))
}

// trimArchive forgets some of the messages that are needed no more, at a step a page.
func (t *topic) trimArchive(now Time) (steps int) {
	a := t.archive
	if a == nil {
		return 0
	}
	first := a.index.first
	a.index.dropBefore(min(a.needed(now), first+trimmedAtOnce))
	return int((a.index.first - first) / archivePageSize)
}

// trimDue is when a Pulse should next look at the archive.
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
