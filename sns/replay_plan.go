package sns

// maxReplayBytes ends a plan: its records are read before the next replay has its turn.
const maxReplayBytes = 8 << 20

// ReplayPlan is the next step of a replay while its records are read. It stays good after
// the State has changed.
type ReplayPlan struct {
	Step   ReplayStep // with the messages that were added; it need not have all
	Bodies []uint64   // numbers of the records to Add, in order
	filter *FilterPolicy
}

// Replays lists the replays that run. It only reads.
func (s *State) Replays() (keys []ReplayKey) {
	for t := range s.archiving.All {
		for _, r := range t.archive.replays {
			if r.running {
				keys = append(keys, ReplayKey{Topic: t.key, Subscription: r.subscription})
			}
		}
	}
	return keys
}

// PlanReplay tells which records a replay needs next; nil unless it runs. It only reads.
func (s *State) PlanReplay(key ReplayKey) *ReplayPlan {
	t, r := s.runningReplay(key)
	if r == nil {
		return nil
	}
	p := &ReplayPlan{
		Step:   ReplayStep{ReplayKey: key, Generation: r.generation, Revision: r.revision, From: r.next},
		filter: t.ids[key.Subscription].extra().filter,
	}
	end, size := r.next+min(t.backlog(r), MaxReplayStep), 0
	for m := range t.archive.index.from(r.next) {
		if m.sequence == end || size >= maxReplayBytes {
			break
		}
		p.Bodies = append(p.Bodies, m.body)
		size += m.size
	}
	return p
}

// Add holds the next record against the filter policy, and adds its message to the step.
func (p *ReplayPlan) Add(record []byte) error {
	stored, err := ParseStored(record)
	if err != nil {
		return err
	}
	outcome := Matched
	if p.filter != nil {
		outcome = p.filter.evaluate(payloadOf(&stored.Message, SQS), maxExamined)
	}
	p.Step.Messages = append(p.Step.Messages, replayMessageOf(&stored.Message, outcome))
	return nil
}

// Skip gives up the next record, and returns the sequence number of its message.
func (p *ReplayPlan) Skip() (sequence uint64) {
	sequence = p.Step.From + uint64(len(p.Step.Messages))
	p.Step.Messages = append(p.Step.Messages, ReplayMessage{Unreadable: true})
	return sequence
}
