package eventsadmin

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/eventformat"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

// maxAlternatives bounds the work for one pattern. A pattern with more alternatives is assumed to match something.
const maxAlternatives = 16

var (
	eventFields = []string{"version", "id", "detail-type", "source", "account", "time", "region", "resources", "detail"}
	// fieldSpellings maps a key, in lower case and without separators, to the field that was probably meant.
	fieldSpellings = map[string]string{
		"detailtype": "detail-type", "detailstype": "detail-type", "eventtype": "detail-type", "details": "detail", "sources": "source",
		"eventsource": "source", "resource": "resources", "accountid": "account", "awsregion": "region", "eventid": "id", "timestamp": "time",
	}
	separators = strings.NewReplacer("-", "", "_", "", " ", "")
)

// busEvents describes the events that can reach a bus.
type busEvents struct {
	events.BusKey
	settings *raftfsm.Settings
	relayed  []string
	// fedByDefaultBus reports whether a rule of the default bus targets this bus. It is costly, so it is called lazily.
	fedByDefaultBus func() bool
}

func neverMatches(rule events.RuleKey, reason string) trouble.Problem {
	return trouble.Problem{
		Kind: "rule-never-matches", Severity: trouble.Warning, Subject: ruleSubject(rule),
		Describe: func(site trouble.Site) (string, string) {
			return "No event can match the rule's pattern. " + reason,
				trouble.CommandLine("holdfast", "bus", "rules", "--account", rule.Bus.Account, "--admin", site.Admin) + " " + trouble.Operand(rule.Bus.Name)
		},
	}
}

// obstacle returns why no event on the bus can match a pattern, or "" if one may.
func (b *busEvents) obstacle(p *sns.EventPattern) (first string) {
	examined := 0
	for conditions := range p.Alternatives() {
		reason := b.alternativeObstacle(conditions)
		if examined++; reason == "" || examined > maxAlternatives {
			return ""
		}
		first = cmp.Or(first, reason)
	}
	return first
}

func (b *busEvents) alternativeObstacle(conditions []target.Condition) string {
	var source, detailType *target.Condition
	for i := range conditions {
		c := &conditions[i]
		if reason := b.fieldObstacle(c); reason != "" {
			return reason
		}
		switch {
		case c.Absent:
		case c.Key[0] == "source":
			source = c
		case c.Key[0] == "detail-type":
			detailType = c
		}
	}
	if source == nil {
		return ""
	}
	return b.sourceObstacle(source, detailType)
}

// fieldObstacle compares one condition with the structure that all events share.
func (b *busEvents) fieldObstacle(c *target.Condition) string {
	field, nested := c.Key[0], len(c.Key) > 1
	known := slices.Contains(eventFields, field)
	switch {
	case c.Absent && known && !nested && field != "resources" && field != "detail":
		return fmt.Sprintf("It requires %q to be absent, but every event has it.", field)
	case c.Absent, field == "detail" && nested:
		return ""
	case !known:
		return unknownField(field)
	case field == "detail":
		return `It lists values for "detail", which is an object. Name a field inside it, as in {"detail": {"state": ["new"]}}.`
	case nested:
		return fmt.Sprintf(`It looks for %.80q inside %q, which is not an object. An event's own fields are inside "detail".`, c.Key[1], field)
	}
	if value := b.fixedValue(field); value != "" && !c.Matches(value) {
		return fmt.Sprintf("The %q of every event on this bus is the string %q, which the pattern does not match.", field, value)
	}
	if len(c.Exact)+len(c.Prefixes) == 0 {
		return fmt.Sprintf("It matches no string in %q, which holds only strings. Put the values in quotes.", field)
	}
	return ""
}

// fixedValue returns the value that a field has in every event on the bus, or "" if it varies.
func (b *busEvents) fixedValue(field string) string {
	switch field {
	case "version":
		return "0"
	case "account":
		return b.Account
	case "region":
		return b.settings.Region
	}
	return ""
}

func unknownField(key string) string {
	plain := separators.Replace(strings.ToLower(key))
	if meant := cmp.Or(fieldSpellings[plain], plain); slices.Contains(eventFields, meant) {
		return fmt.Sprintf("Events have no field %.80q. Write %q instead.", key, meant)
	}
	return fmt.Sprintf(`Events have no top-level field %.80q. Move it inside "detail", or use one of %s.`, key, strings.Join(eventFields, ", "))
}

// sourceObstacle examines a condition on the source that only AWS services could meet. detailType may be nil.
func (b *busEvents) sourceObstacle(source, detailType *target.Condition) string {
	isOpen := func(text string) bool { return !eventformat.IsReserved(text) }
	if slices.ContainsFunc(source.Exact, isOpen) || slices.ContainsFunc(source.Prefixes, isOpen) || slices.ContainsFunc(b.relayed, source.Matches) {
		return ""
	}
	hasType := func(types ...string) bool { return detailType == nil || slices.ContainsFunc(types, detailType.Matches) }
	isDefault, scheduled := b.Name == events.DefaultBus, source.Matches(eventformat.RuleSource) && hasType(eventformat.ScheduledEvent)
	switch alarms := source.Matches(eventformat.AlarmSource); {
	case scheduled && !isDefault && b.fedByDefaultBus():
		return ""
	case alarms && !hasType(eventformat.AlarmStateChange, eventformat.AlarmConfigurationChange):
		if i := slices.IndexFunc(source.Exact, func(name string) bool { return name != eventformat.AlarmSource }); i >= 0 {
			return notEmitted(source.Exact[i])
		}
		return fmt.Sprintf(`The "detail-type" of an event from %s is %q or %q.`,
			eventformat.AlarmSource, eventformat.AlarmStateChange, eventformat.AlarmConfigurationChange)
	case alarms && !isDefault && !b.fedByDefaultBus():
		return "Alarms send their events to the default bus. Move the rule there, or add a rule there that targets this bus."
	case alarms && b.settings.Version < eventformat.AlarmEventsVersion:
		return fmt.Sprintf("Alarms emit events only from state version %d. Finish the upgrade of the cluster.", eventformat.AlarmEventsVersion)
	case alarms:
		return ""
	case scheduled:
		return "A scheduled rule sends its event only to its own targets. Add the targets to that rule."
	}
	return notEmitted(slices.Concat(source.Exact, source.Prefixes)[0])
}

func notEmitted(source string) string {
	return fmt.Sprintf("Holdfast emits no such event for the source %.80q. To relay these events from AWS with PutEvents, "+
		"add the source to the relayed-sources setting.", source)
}
