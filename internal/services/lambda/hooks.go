package lambda

import "holdfast.internal/internal/raftfsm/fsm"

var (
	_ fsm.Pauser   = (*State)(nil)
	_ fsm.Enforcer = (*State)(nil)
)

func (s *State) selectIDs(match func(*Mapping) bool) (ids []fsm.ResourceID) {
	for i := range s.mappings {
		if m := &s.mappings[i]; match(m) {
			ids = append(ids, m.ResourceID())
		}
	}
	return ids
}

// Pause implements fsm.Pauser.
func (s *State) Pause() {
	for i := range s.mappings {
		if m := &s.mappings[i]; m.Active() {
			m.Revision++
			m.Paused, m.Reason = true, PausedAfterRestore
		}
	}
}

// Paused implements fsm.Pauser.
func (s *State) Paused() (ids []fsm.ResourceID, resume any) {
	return s.selectIDs(func(m *Mapping) bool { return m.Paused }), ResumeMappings{}
}

func (s *State) resume() {
	for i := range s.mappings {
		if m := &s.mappings[i]; m.Paused {
			m.Revision++
			m.Paused, m.Reason = false, UserInitiated
		}
	}
}

// Unauthorized implements fsm.Enforcer. While access is enforced, an account may invoke only its own functions.
func (s *State) Unauthorized(ownAccount string, hasURL func(account, function string) bool) []fsm.ResourceID {
	return s.selectIDs(func(m *Mapping) bool {
		return m.Account != ownAccount && m.Enabled && m.Status != Deleting && !hasURL(m.Account, m.Function)
	})
}

// Disable implements fsm.Enforcer.
func (s *State) Disable(e fsm.Entry, id fsm.ResourceID) {
	m := s.find(Key{id.Account, id.Name})
	m.Enabled = false
	m.begin(Disabling, AccessEnforced, e.Now())
	s.updateDeadline()
}
