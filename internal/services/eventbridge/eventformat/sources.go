package eventformat

import (
	"slices"
	"strings"
)

// The sources and detail types of the events that Holdfast puts on a bus.
const (
	RuleSource     = "aws.events"
	ScheduledEvent = "Scheduled Event"

	// DefaultBus is the name of the bus that every account has, which receives the events of services.
	DefaultBus = "default"

	AlarmSource              = "aws.cloudwatch"
	AlarmStateChange         = "CloudWatch Alarm State Change"
	AlarmConfigurationChange = "CloudWatch Alarm Configuration Change"
)

// AlarmEventsVersion is the state version from which alarms emit events.
const AlarmEventsVersion = 6

// IsReserved reports whether a source belongs to an AWS service.
func IsReserved(source string) bool { return strings.HasPrefix(source, "aws.") }

// RelayedSources splits the value of the setting relayed-sources.
func RelayedSources(setting string) []string {
	if setting == "" {
		return nil
	}
	return strings.Split(setting, ",")
}

// MayPut reports whether clients may put events from a source, given the setting relayed-sources.
func MayPut(source, setting string) bool {
	return !IsReserved(source) || slices.Contains(RelayedSources(setting), source)
}
