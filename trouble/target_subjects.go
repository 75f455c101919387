package trouble

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/trouble/targetfacts"
	"holdfast.internal/sns"
)

// Subject types for the EventBridge and Scheduler resources that have targets.
const (
	BusSubject           SubjectType = "bus"
	RuleSubject          SubjectType = "rule" // named BUS/RULE
	ScheduleGroupSubject SubjectType = "schedule-group"
	ScheduleSubject      SubjectType = "schedule" // named GROUP/SCHEDULE
)

// SubjectOfTopic returns the Subject for a topic. For an internal topic, it returns the event bus or schedule group
// that the topic implements.
func SubjectOfTopic(key sns.TopicKey) Subject {
	switch service, name, internal := target.ParseTopicName(key.Name); {
	case !internal:
		return Subject{TopicSubject, key.Account, key.Name}
	case service == target.Events:
		return Subject{BusSubject, key.Account, name}
	default:
		return Subject{ScheduleGroupSubject, key.Account, name}
	}
}

// SubjectOfSource returns the Subject for the ARN of a rule or schedule.
func SubjectOfSource(text string) Subject {
	arn, _ := arns.Parse(text)
	kind, name, _ := strings.Cut(arn.Resource, "/")
	if !strings.Contains(name, "/") { // the ARN of a rule omits the default bus
		name = "default/" + name
	}
	return Subject{SubjectType(kind), arn.Account, name}
}

// onTarget returns the command "holdfast bus VERB" or "holdfast schedule VERB" for t.
func onTarget(verb string, t *targetfacts.Target, flags ...string) string {
	source := SubjectOfSource(t.SourceARN)
	group, name, _ := strings.Cut(source.Name, "/")
	command, operands := []string{"holdfast", "bus", verb, "--account", source.Account}, []string{group, name, t.Name}
	if source.Type == ScheduleSubject {
		command, operands = []string{"holdfast", "schedule", verb, "--account", source.Account, "--group=" + group}, []string{name}
	}
	if slices.ContainsFunc(operands, func(o string) bool { return strings.HasPrefix(o, "-") }) {
		operands = slices.Insert(operands, 0, "--")
	}
	return CommandLine(slices.Concat(command, flags, operands)...)
}

// listTargets returns the command that shows the targets of a bus, rule, schedule group or schedule.
func (sh shell) listTargets(s Subject) string {
	group, name, single := strings.Cut(s.Name, "/")
	var flags []string
	if single {
		flags = append(flags, "--prefix="+name)
	}
	if s.Type == BusSubject || s.Type == RuleSubject {
		return sh.on("bus", "rules", group, flags...)
	}
	return sh.holdfast(append([]string{"schedule", "list", "--account", sh.account, "--group=" + group}, flags...)...)
}
