package sns

// maxReplayBytes caps the records of one plan, because other replays wait while the leader reads them.
const maxReplayBytes = 8 << 20

// ReplayPlan builds a replay's next step while the leader reads the records. It remains valid after the State changes.
type ReplayPlan struct {
	Step   ReplayStep // holds the messages added so far; may be proposed before all are added
	Bodies []uint64   // body numbers of the records to pass to Add, in order
	filter *FilterPolicy
}

// Replays lists the running replays. It is read-only.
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

// PlanReplay returns a plan with the records that a replay needs next, or nil if it is not running. It is read-only.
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

// Add evaluates the filter policy on the next record, and adds its message to the step.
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

// Skip marks the next record as unreadable, and returns the sequence number of its message.
func (p *ReplayPlan) Skip() (sequence uint64) {
	sequence = p.Step.From + uint64(len(p.Step.Messages))
	p.Step.Messages = append(p.Step.Messages, ReplayMessage{Unreadable: true})
	return sequence
}
