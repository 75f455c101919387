package eventsadmin

import (
	"fmt"

	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
	"holdfast.internal/internal/trouble/targetfacts"
	"holdfast.internal/trouble"
)

func (s *service) addFacts(facts *trouble.Facts) {
	buses, in := allBuses(s.node), s.inspector()
	share := targetadmin.Share(buses, func(b bus) int { return b.Rules })
	for _, b := range buses {
		group := targetfacts.Group{Topic: b.Topic(), Incomplete: b.Rules > share}
		left, overdue := share, false
		for rule := range s.inspectRules(in, b.BusKey, "", "") {
			var arns []string
			for _, c := range rule.conditions {
				c.Idle = !rule.Enabled()
				group.Targets, arns = append(group.Targets, c.Target), append(arns, c.ARN)
			}
			if !overdue && rule.TimerRunning() && targetadmin.IsOverdue(rule.Due, facts.Now) {
				facts.Problems, overdue = append(facts.Problems, targetadmin.Overdue(s.node, ruleSubject(rule.RuleKey), rule.Due, arns...)), true
			}
			if left--; left == 0 {
				break
			}
		}
		facts.Targets = append(facts.Targets, group)
		if b.LastMiss != 0 && facts.Now.Sub(b.LastMiss) < loss.Window {
			facts.Problems = append(facts.Problems, missed(b))
		}
	}
}

func missed(b bus) trouble.Problem {
	return trouble.Problem{
		Kind: "schedules-missed", Severity: trouble.Warning, Subject: busSubject(b.BusKey), Since: b.LastMiss,
		Describe: func(site trouble.Site) (string, string) {
			return fmt.Sprintf("A scheduled rule fired once for several occurrences, after an outage, throttling or a restore. "+
					"Occurrences that the rules of the bus have missed in total: %d.", b.Missed),
				trouble.CommandLine("holdfast", "bus", "rules", b.Name, "--account", b.Account, "--admin", site.Admin)
		},
	}
}
