package scheduler

import (
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
)

var (
	_ fsm.AccountCleaner = (*State)(nil)
	_ fsm.Pauser         = (*State)(nil)
	_ fsm.Enforcer       = (*State)(nil)
)

// CleanAccount implements fsm.AccountCleaner.
func (s *State) CleanAccount(account string) {
	if g, stored := s.storedGroup(GroupKey{account, DefaultGroup}); stored {
		s.removeGroup(g)
	}
	delete(s.counters, account)
}

func (s *State) selectSchedules(matchGroup func(*group) bool, match func(*schedule) bool) (found []*schedule) {
	for g := range s.groups.All {
		if !matchGroup(g) {
			continue
		}
		for sc := range g.schedules.All {
			if match(sc) {
				found = append(found, sc)
			}
		}
	}
	return found
}

func resourceIDs(schedules []*schedule) (ids []fsm.ResourceID) {
	for _, sc := range schedules {
		ids = append(ids, sc.key().ResourceID())
	}
	return ids
}

// Pause implements fsm.Pauser. It pauses only schedules that target functions, the only targets outside the cluster.
func (s *State) Pause() {
	s.setPaused(true, s.selectSchedules(
		func(g *group) bool { return g.enabledFunctions > 0 },
		func(sc *schedule) bool { return sc.function && sc.active() }))
}

// Paused implements fsm.Pauser.
func (s *State) Paused() (ids []fsm.ResourceID, resume any) {
	return resourceIDs(s.pausedSchedules()), ResumeSchedules{}
}

func (s *State) pausedSchedules() []*schedule {
	return s.selectSchedules(func(g *group) bool { return g.paused > 0 }, func(sc *schedule) bool { return sc.paused })
}

func (s *State) resume() { s.setPaused(false, s.pausedSchedules()) }

func (s *State) setPaused(paused bool, schedules []*schedule) {
	for _, sc := range schedules {
		next := *sc
		next.paused = paused
		s.replace(sc, next)
	}
}

// Unauthorized implements fsm.Enforcer. While access is enforced, an account may invoke only its own functions.
// A target that predates functions is not confined to those; see invocation.Directory.Find.
func (s *State) Unauthorized(ownAccount string, hasURL func(account, function string) bool) []fsm.ResourceID {
	return resourceIDs(s.selectSchedules(
		func(g *group) bool { return g.enabledFunctions > 0 && g.Account != ownAccount },
		func(sc *schedule) bool {
			return sc.function && sc.enabled && (!sc.honorsDeny || !hasURL(sc.group.Account, target.ParseDestination(sc.decodeConfig().Target.ARN).Name))
		}))
}

// Disable implements fsm.Enforcer.
func (s *State) Disable(e fsm.Entry, id fsm.ResourceID) {
	sc := s.find(keyOf(id))
	next := *sc
	next.enabled, next.paused, next.modified = false, false, e.Now()
	s.replace(sc, next)
}
