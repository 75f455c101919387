package sns

import (
	"bytes"
	"iter"
	"math"

	"holdfast.internal/pure/fields"
)

// archiveVersion is the state version that introduced archives. No older log contains an ArchivePolicy, so apply does
// not need to check the version.
const archiveVersion = 2

// freezeArchive returns a copy of the topic's archive that later changes do not affect.
func (t *topic) freezeArchive() *archive {
	if t.archive == nil {
		return nil
	}
	frozen := *t.archive
	frozen.index, frozen.replays = frozen.index.freeze(), nil
	for _, r := range t.archive.replays {
		frozen.replays = append(frozen.replays, new(*r))
	}
	return &frozen
}

// ArchivedBodies returns the body numbers of each archive as ascending, disjoint ranges (first, count).
func (z *Frozen) ArchivedBodies() (all []iter.Seq2[uint64, uint64]) {
	for i := range z.topics {
		if a := z.topics[i].archive; a != nil && a.index.count > 0 {
			all = append(all, a.index.bodies)
		}
	}
	return all
}

func archiveFields(f *fields.Walk, a archive) archive {
	a.begins = a.begins.Walk(f)
	a.opened = fields.UpTo(f, a.opened, maxNumber)
	a.generation = f.U32(a.generation)
	for _, n := range a.counters.all() {
		*n = f.U64(*n)
	}
	a.index = archiveIndexFields(f, a.index)
	bySubscription := func(a, b *replay) int { return bytes.Compare(a.subscription[:], b.subscription[:]) }
	a.replays = fields.Ascending(f, a.replays, bySubscription, replayFields)
	return a
}

func archiveIndexFields(f *fields.Walk, x archiveIndex) archiveIndex {
	x.first = fields.UpTo(f, x.first, maxNumber)
	var last archived
	fields.Stream(f, int(x.count), x.from(x.first), func(m archived) archived {
		m.at = fields.Rise(f, m.at, last.at, never)
		m.body = fields.Rise(f, m.body, last.body, maxNumber)
		m.size = fields.UpTo(f, m.size, math.MaxInt32)
		f.Check(m.body > last.body, "archived message without a record of its own")
		last = m
		return m
	}, func(m archived) { x.add(m.at, m.body, m.size) })
	return x
}

func replayFields(f *fields.Walk, frozen *replay) *replay {
	var r replay
	if !f.Reading {
		r = *frozen
	}
	f.Fixed(r.subscription[:])
	r.generation = f.U32(r.generation)
	r.revision = f.U32(r.revision)
	r.phase = fields.UpTo(f, r.phase, ReplayStopped)
	r.running = f.Bool(r.running)
	r.next = fields.UpTo(f, r.next, maxNumber)
	r.owed = fields.UpTo(f, r.owed, maxNumber)
	r.end = fields.UpTo(f, r.end, never)
	r.done = f.U64(r.done)
	r.recent = WalkReplayMessages(f, r.recent)
	return &r
}

// WalkReplayMessages encodes or decodes the messages of a replay step. The log and snapshots use the same encoding.
func WalkReplayMessages(f *fields.Walk, all []ReplayMessage) []ReplayMessage {
	return fields.List(f, all, MaxReplayStep, func(f *fields.Walk, m ReplayMessage) ReplayMessage {
		m.Unreadable = f.Bool(m.Unreadable)
		m.Filter = FilterOutcome(f.Byte(byte(m.Filter)))
		f.Fixed(m.ID[:])
		m.CanBeRaw = f.Bool(m.CanBeRaw)
		m.GroupID = f.Name(m.GroupID)
		m.DeduplicationID = f.Text(m.DeduplicationID)
		return m
	})
}

// thawArchive validates a decoded archive, which may be nil, and attaches it to t. The rest of t must already be
// restored.
func (s *State) thawArchive(f *fields.Walk, t *topic, a *archive) {
	if a == nil {
		return
	}
	a.retention = t.attributes.retention()
	s.attachArchive(t, a)
	f.Check(IsFIFO(t.key.Name) && uint64(len(t.fanOuts)) <= t.lastSequence, "archive of messages without sequence numbers")
	f.Check(a.index.seek(s.now+1) == a.index.end(), "archived message of the future")
	if a.inUse() {
		f.Check(a.index.first > 0 && a.index.end() == t.lastSequence+1 && a.opened <= a.index.end(), "archive that does not end with its topic")
	} else {
		f.Check(a.index.count == 0, "archive that nobody needs")
	}
	for _, r := range a.replays {
		sub := t.ids[r.subscription]
		f.Check(sub != nil, "replay without a subscription")
		if f.Err == nil && r.running {
			f.Check(r.next >= a.index.first && t.backlog(r) > 0 && uint64(len(r.recent)) <= t.passed(sub), "replay outside of its archive")
		}
	}
}
