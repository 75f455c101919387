package eventsadmin

import (
	"holdfast.internal/internal/targetadmin"
	"holdfast.internal/internal/targetfacts"
	"holdfast.internal/trouble"
)

func (s *service) addFacts(facts *trouble.Facts) {
	buses, in := allBuses(s.node), s.inspector()
	share := targetadmin.Share(buses, func(b bus) int { return b.rules })
	for _, b := range buses {
		group := targetfacts.Group{Topic: b.Topic(), Incomplete: b.rules > share}
		left, overdue := share, false
		for rule := range s.inspectRules(in, b.BusKey, "", "") {
			for _, c := range rule.conditions {
				c.Idle = !rule.Enabled()
				group.Targets = append(group.Targets, c.Target)
			}
			if !overdue && rule.TimerRunning() && targetadmin.IsOverdue(rule.Due, facts.Now) {
				facts.Problems, overdue = append(facts.Problems, targetadmin.Overdue(ruleSubject(rule.RuleKey), rule.Due)), true
			}
			if left--; left == 0 {
				break
			}
		}
		facts.Targets = append(facts.Targets, group)
	}
}
