package scheduleradmin

import (
	"cmp"
	"maps"
	"slices"

	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/raftfsm"
	"holdfast.internal/trouble"
)

// addFlow adds the schedules that addFacts has examined.
func (s *service) addFlow(b *flow.Builder, facts *trouble.Facts) {
	targets := targetadmin.Examined(b, facts, trouble.ScheduleSubject)
	byName := func(a, b trouble.Subject) int {
		return cmp.Or(cmp.Compare(a.Account, b.Account), cmp.Compare(a.Name, b.Name))
	}
	for _, subject := range slices.SortedFunc(maps.Keys(targets), byName) {
		var sc scheduler.Schedule
		var exists bool
		s.node.View(func(v raftfsm.View) { sc, exists = scheduler.Lookup(v, scheduleKey(subject.Account, subject.Name)) })
		box := flow.Box{Subject: subject, Note: sc.Expression}
		switch {
		case !exists:
			continue
		case !sc.Enabled:
			box.Note = "disabled"
		case sc.Completed:
			box.Note = "completed"
		}
		if sc.Group.Name == scheduler.DefaultGroup {
			box.Title = sc.Name
		}
		targetadmin.AddSource(b, box, targets[subject])
	}
}
