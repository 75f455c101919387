package eventsadmin

import (
	"fmt"
	"sync"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/internal/services/eventbridge/eventformat"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
	"holdfast.internal/internal/trouble/targetfacts"
	"holdfast.internal/raftfsm"
	"holdfast.internal/trouble"
)

func (s *service) addFacts(facts *trouble.Facts) {
	buses, in := allBuses(s.node), s.inspector()
	share := targetadmin.Share(buses, func(b bus) int { return b.Rules })
	settings := s.node.Settings()
	relayed := eventformat.RelayedSources(settings.RelayedSources)
	fed := sync.OnceValue(func() map[events.BusKey]bool { return s.fedByDefaultBuses(buses) })
	for _, b := range buses {
		arriving := busEvents{BusKey: b.BusKey, settings: &settings, relayed: relayed, fedByDefaultBus: func() bool { return fed()[b.BusKey] }}
		group := targetfacts.Group{Topic: b.Topic(), Incomplete: b.Rules > share}
		left, overdue, expectsRoles := share, false, targetadmin.ExpectsRoles(s.node, b.Account)
		for rule := range s.inspectRules(in, b.BusKey, "", "") {
			var arns []string
			for i, c := range rule.conditions {
				if c.Idle = !rule.Enabled(); expectsRoles && c.RoleARN == "" {
					c.Placeholder = rule.Targets[i].GivenRoleARN
				}
				group.Targets, arns = append(group.Targets, c.Target), append(arns, c.ARN)
			}
			if !overdue && rule.TimerRunning() && targetadmin.IsOverdue(rule.Due, facts.Now) {
				facts.Problems, overdue = append(facts.Problems, targetadmin.Overdue(s.node, ruleSubject(rule.RuleKey), rule.Due, arns...)), true
			}
			if pattern := rule.CompiledPattern(); pattern != nil && rule.Enabled() {
				if reason := arriving.obstacle(pattern); reason != "" {
					facts.Problems = append(facts.Problems, neverMatches(rule.RuleKey, reason))
				}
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

// fedByDefaultBuses returns the buses that a rule of a default bus targets.
func (s *service) fedByDefaultBuses(buses []bus) map[events.BusKey]bool {
	fed := map[events.BusKey]bool{}
	for _, b := range buses {
		if b.Name != events.DefaultBus {
			continue
		}
		for targets := range scanRules(s.node, b.BusKey, "", "", func(_ raftfsm.View, r events.Rule) []events.Target { return r.Targets }) {
			for _, t := range targets {
				if to := target.ParseDestination(t.ARN); to.Kind == target.Bus {
					fed[events.BusKey{Account: to.Account, Name: to.Name}] = true
				}
			}
		}
	}
	return fed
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
