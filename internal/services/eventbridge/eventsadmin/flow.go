package eventsadmin

import (
	"strings"

	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/trouble"
)

// addFlow adds the buses, and those of their rules that addFacts examines.
func (s *service) addFlow(b *flow.Builder, facts *trouble.Facts) {
	buses, targets := allBuses(s.node), targetadmin.Examined(b, facts, trouble.RuleSubject)
	share := targetadmin.Share(buses, func(b bus) int { return b.Rules })
	addUnusedDefaultBuses(b, facts)
	for _, bus := range buses {
		from := busSubject(bus.BusKey)
		box := flow.Box{Subject: from, Traffic: flow.Traffic{Name: "events", Total: bus.stats.Events}}
		if bus.stats.Waiting > 0 {
			box.Depths = []flow.Depth{{Name: "unfinished", Messages: bus.stats.Waiting}}
		}
		b.AddBox(box)
		left := share
		for rule := range scanRules(s.node, bus.BusKey, "", "", targetadmin.Keep) {
			box := ruleBox(&rule)
			targetadmin.AddSource(b, box, targets[box.Subject])
			if rule.Pattern != "" {
				b.AddArrow(flow.Arrow{From: from, To: box.Subject, Inbound: true, Off: !rule.Enabled()})
			}
			if left--; left == 0 {
				break
			}
		}
	}
}

// addUnusedDefaultBuses adds the default buses that targets name. They exist although allBuses omits them until their
// first use.
func addUnusedDefaultBuses(b *flow.Builder, facts *trouble.Facts) {
	for _, g := range facts.Targets {
		for i := range g.Targets {
			if arn := g.Targets[i].ARN; strings.HasSuffix(arn, ":event-bus/"+events.DefaultBus) {
				b.AddBox(flow.Box{Subject: b.Destination(arn)})
			}
		}
	}
}

func ruleBox(r *events.Rule) flow.Box {
	box := flow.Box{Subject: ruleSubject(r.RuleKey), Note: r.Schedule, Traffic: flow.Traffic{Name: "invocations", Total: r.Counters.Invocations}}
	if r.Bus.Name == events.DefaultBus {
		box.Title = r.Name
	}
	switch {
	case !r.Enabled():
		box.Note = "disabled"
	case len(r.Targets) == 0:
		box.Note = "no targets"
	}
	return box
}
