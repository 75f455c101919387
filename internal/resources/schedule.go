package resources

import (
	"cmp"
	"maps"
	"time"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/calendar"
)

type scheduleGroup struct {
	resource
	name string
	tags map[string]string
}

// groupRequest is the body of CreateScheduleGroup and of TagResource.
type groupRequest struct {
	Tags []tag `json:",omitempty"`
}

type schedule struct {
	resource
	group, name string
	settings    scheduleSettings
	destination destination
	target      scheduleTarget
}

// scheduleSettings are the members of CreateSchedule that a file can declare, apart from the target.
type scheduleSettings struct {
	ScheduleExpression         string    `json:",omitzero"`
	ScheduleExpressionTimezone string    `json:",omitzero"`
	StartDate, EndDate         timestamp `json:",omitzero"`
	State                      string    `json:",omitzero"`
	Description                string    `json:",omitzero"`
	ActionAfterCompletion      string    `json:",omitzero"`
	KmsKeyArn                  string    `json:",omitzero"`
	FlexibleTimeWindow         struct {
		Mode                   string
		MaximumWindowInMinutes *int `json:",omitzero"`
	}
}

type scheduleTarget struct {
	targetSettings
	EventBridgeParameters struct{ Source, DetailType string } `json:",omitzero"`
}

// scheduleRequest is the body of CreateSchedule and UpdateSchedule, and part of the response to GetSchedule.
type scheduleRequest struct {
	GroupName string
	scheduleSettings
	Target scheduleTarget
}

func (s *schedule) request(scope arns.Scope, account string) scheduleRequest {
	r := scheduleRequest{s.group, s.settings, s.target}
	r.FlexibleTimeWindow.Mode = cmp.Or(r.FlexibleTimeWindow.Mode, "OFF")
	r.Target.targetSettings = r.Target.resolve(s.destination, scope, account)
	return r
}

// attributes returns the members of the schedule and of its target, with their defaults, for comparison.
func (r scheduleRequest) attributes() map[string]string {
	r.ScheduleExpressionTimezone = cmp.Or(r.ScheduleExpressionTimezone, "UTC")
	r.ActionAfterCompletion = cmp.Or(r.ActionAfterCompletion, "NONE")
	retries := &r.Target.RetryPolicy
	retries.MaximumRetryAttempts = cmp.Or(retries.MaximumRetryAttempts, new(target.MaxRetries))
	retries.MaximumEventAgeInSeconds = cmp.Or(retries.MaximumEventAgeInSeconds, new(target.MaxAgeSeconds))
	attributes := memberTexts(r.scheduleSettings)
	maps.Copy(attributes, memberTexts(r.Target))
	for name, date := range map[string]timestamp{"StartDate": r.StartDate, "EndDate": r.EndDate} {
		if date != 0 {
			attributes[name] = date.String()
		}
	}
	return attributes
}

// hasElapsed reports whether the schedule fires once, at a time that has passed.
func (s scheduleSettings) hasElapsed() bool {
	now := time.Now() //nolint:forbidigo // a client of the API has no cluster time
	parsed, err := calendar.Parse(calendar.Scheduler, s.ScheduleExpression, s.ScheduleExpressionTimezone)
	if err != nil || !parsed.OneTime() {
		return false
	}
	at, ok := parsed.Next(now)
	return ok && !at.After(now)
}
