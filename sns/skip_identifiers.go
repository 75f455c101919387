package sns

// SkipIdentifiers advances every topic's sequence numbers and job numbers by gap, and its replay generation by the high
// bits of gap. The work is unbounded, so call this only on a state that is being restored.
func (s *State) SkipIdentifiers(gap uint64) {
	if s.lastDeletedJob > 0 {
		s.lastDeletedJob += gap
	}
	for t := range s.all.All {
		if IsFIFO(t.key.Name) {
			t.lastSequence += gap
		}
		if t.called > 0 || t.jobs != nil {
			t.jobTable().lastJob += gap
		}
		if t.archive != nil {
			t.archive.shift(gap)
			t.archive.generation += uint32(gap >> 24) // generation has only 32 bits
		}
	}
}

// shift renumbers an archive, whose index must be consecutive and end at the topic's sequence
// number. Subscribers still see the original numbers, which are in the records.
func (a *archive) shift(gap uint64) {
	shifted := archiveIndex{first: a.index.first + gap}
	for m := range a.index.from(a.index.first) {
		shifted.add(m.at, m.body, m.size)
	}
	a.index = shifted
	a.opened += gap
	for _, r := range a.replays {
		r.next += gap
		r.owed += gap
	}
}
