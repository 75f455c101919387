package cloudwatch

import (
	"slices"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/clustertime"
)

// An evaluated alarm changes its state and notifies its topics even if the default bus is congested. The event about
// the change is then held here, and ticks put it on the bus later.
//
// An alarm holds only its latest event for each of the three states, so the memory is bounded, and rules still learn of
// every state that the alarm entered. While an account has held events, clients cannot change its alarms. That keeps
// the events in order, and each held event's alarm as it was.

const (
	heldRetryInterval = time.Second
	// replaced is the Failure of an EventDropped item about a held event that gave way to a later one.
	replaced = "Replaced"
)

// stateChange is a transition as its event describes it.
type stateChange struct {
	Key
	revision           uint64
	old, new           Status
	oldSince, newSince clustertime.Time
}

func stateChangeOf(old, a *Alarm) *stateChange {
	return &stateChange{a.Key, a.Revision, old.Status, a.Status, old.StateUpdated, a.StateUpdated}
}

// HeldEvents summarizes an account's events that wait for capacity on its default bus.
type HeldEvents struct {
	Oldest Key // the alarm of the oldest event
	Since  clustertime.Time
	Count  int
}

// Held returns the held events by account.
func Held(v fsm.View) map[string]HeldEvents {
	accounts := map[string]HeldEvents{}
	for _, c := range slices.Backward(stateOf(v).held) {
		accounts[c.Account] = HeldEvents{Oldest: c.Key, Since: c.newSince, Count: accounts[c.Account].Count + 1}
	}
	return accounts
}

func (s *State) holdsEvents(account string) bool {
	return slices.ContainsFunc(s.held, func(c *stateChange) bool { return c.Account == account })
}

// emitOrHold puts the event about an evaluated change on the default bus, or holds it.
func (s *State) emitOrHold(e fsm.Entry, a *Alarm, c *stateChange) {
	if !s.holdsEvents(a.Account) && s.emit(e, target.Urgent, stateEvent(a, c)) == nil {
		return
	}
	if i := slices.IndexFunc(s.held, func(old *stateChange) bool { return old.Key == c.Key && old.new.Value == c.new.Value }); i >= 0 {
		s.countHeld(s.held[i], -1)
		s.held = slices.Delete(s.held, i, i+1)
		s.history.add(e.Version(), HistoryItem{Key: c.Key, Time: e.Now(), Event: EventDropped, Failure: replaced})
	}
	s.hold(c)
}

func (s *State) hold(c *stateChange) {
	s.held = append(s.held, c)
	s.countHeld(c, 1)
}

// Tick puts held events on their buses, oldest first.
func (s *State) Tick(e fsm.Entry) {
	if len(s.held) == 0 || e.Now() < s.retryAt {
		return
	}
	s.retryAt = e.Now().Add(heldRetryInterval)
	congested := map[string]bool{}
	for i, sent := 0, 0; i < len(s.held); {
		if sent == maxBatchTransitions {
			s.retryAt = e.Now()
			return
		}
		c := s.held[i]
		if congested[c.Account] || s.emit(e, target.Urgent, stateEvent(s.find(c.Key), c)) != nil {
			congested[c.Account] = true
			i++
			continue
		}
		s.countHeld(c, -1)
		s.held = slices.Delete(s.held, i, i+1)
		sent++
	}
}

// NextTick implements fsm.State.
func (s *State) NextTick() (clustertime.Time, bool) { return s.retryAt, len(s.held) > 0 }
