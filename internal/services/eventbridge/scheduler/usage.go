package scheduler

import (
	"cmp"

	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
)

var (
	kindGroups    = &usage.Kind{Name: "schedule groups", Class: usage.Definitions}
	kindSchedules = &usage.Kind{Name: "schedules", Class: usage.Definitions}
)

// sizeVersion is the state version from which a schedule records the size of its body.
const sizeVersion = 6

// Estimated memory per object in bytes, excluding its strings. A group includes its internal topic.
const (
	groupOverhead    = 1500
	scheduleOverhead = 180
)

// charge is the usage that a group has added to the ledger.
type charge struct{ group, schedules usage.Amount }

// Usage implements fsm.State.
func (s *State) Usage() *usage.Ledger { return &s.ledger }

func (s *schedule) amount() usage.Amount {
	return usage.Amount{Count: 1, Memory: scheduleOverhead + len(s.text), Bodies: 1, BodyBytes: int(s.bodySize)}
}

// Growth implements fsm.Updater.
func (s *State) Growth(command any) (growth usage.Amount, isUpdate bool) {
	c, ok := command.(PutSchedule)
	if !ok || !c.Update {
		return growth, false
	}
	old := s.find(c.Key)
	if old == nil {
		return growth, false
	}
	oldSize := cmp.Or(int(old.bodySize), maxUnthrottledSize) // bodySize is 0 for schedules written before sizeVersion
	return usage.Amount{Memory: len(encodeConfig(c.Config)) - len(old.config()), BodyBytes: c.Size - oldSize}, true
}

// recount updates the usage ledger. Call it after every change to a stored group's tags or schedules. An empty default
// group is not counted, so that it does not block deleting its account or changing the region.
func (s *State) recount(g *group) {
	c := charge{usage.Amount{Memory: groupOverhead + len(g.Name) + fsm.TagsMemory(g.Tags)}, g.held}
	if g.Name != DefaultGroup || g.Schedules > 0 {
		c.group.Count = 1
	}
	s.setUsage(g, c)
}

func (s *State) setUsage(g *group, c charge) {
	s.ledger.Change(g.Account, kindGroups, g.charged.group, c.group)
	s.ledger.Change(g.Account, kindSchedules, g.charged.schedules, c.schedules)
	g.charged = c
}

func (s *State) addGroup(g *group) {
	s.groups.Set(g)
	s.recount(g)
}

func (s *State) removeGroup(g *group) {
	s.groups.Remove(g)
	s.deleting.Remove(g)
	s.setUsage(g, charge{})
}
