package sns

import (
	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/pure/dedup"
)

// The number of leftover items of deleted topics that each command and each tick cleans up. A subscription and a
// holding (an entry in the index by owner) each count as one item.
const (
	sweptByCommand = 16 // enough for DeleteTopic to clean up a small topic completely
	sweptPerTick   = MaxSteps
)

// leave queues a deleted topic for cleanup. Its subscriptions disappear at once, except for their entries in the
// indexes that all topics share: holdings and tokens. There may be too many for one command, so later commands and
// ticks remove them (see sweep). The delay is invisible to clients, because listings skip the holdings of a deleted
// topic, and its tokens confirm nothing.
func (s *State) leave(t *topic) {
	t.deleted = true
	t.ids, t.receivers, t.unconfirmed = nil, sorted.List[*subscription]{}, sorted.List[*subscription]{}
	t.dedup = dedup.Set{}
	s.deleted = append(s.deleted, t)
	s.sweep(sweptByCommand)
}

// sweep removes up to left leftover items of deleted topics, oldest topic first. It does not use the log entry's step
// budget: a replica restored from a snapshot has nothing to sweep, and its fan-outs must make the same progress as on
// the other replicas.
func (s *State) sweep(left int) {
	for left > 0 && len(s.deleted) > 0 {
		t := s.deleted[0]
		left -= s.sweepHoldings(t, left)
		left -= s.sweepTokens(t, left)
		left -= s.sweepOutboxes(t, left)
		if len(t.holdings) > 0 || t.directory.Len() > 0 || t.jobs != nil {
			return
		}
		s.deleted[0] = nil
		s.deleted = s.deleted[1:]
	}
}

// sweepHoldings removes a limited number of a deleted topic's holdings, and returns how many it removed.
func (s *State) sweepHoldings(t *topic, most int) int {
	n := min(most, len(t.holdings))
	rest := len(t.holdings) - n
	for _, h := range t.holdings[rest:] {
		s.dropHolding(h)
	}
	t.holdings = t.holdings[:rest]
	return n
}

// sweepTokens removes the tokens of a deleted topic's subscriptions, and returns how many subscriptions it processed.
func (s *State) sweepTokens(t *topic, most int) (swept int) {
	for ; swept < most && t.directory.Len() > 0; swept++ {
		s.forgetTokens(t.directory.RemoveFirst())
	}
	return swept
}
