package cloudwatchadmin

import "holdfast.internal/internal/services/cloudwatch"

// AlarmList is the response of GET /alarms.
type AlarmList struct {
	Alarms []Alarm                       `json:"alarms"`
	Counts map[cloudwatch.StateValue]int `json:"counts"`         // alarms per state across all pages, ignoring the ?state= filter
	Next   string                        `json:"next,omitempty"` // value of ?after= that fetches the next page
}

// Alarm is a metric alarm in a list.
type Alarm struct {
	Account        string                `json:"account"`
	Name           string                `json:"name"`
	State          cloudwatch.StateValue `json:"state"`
	SinceMS        int64                 `json:"since_ms"`
	Condition      string                `json:"condition"` // human-readable description of when the alarm fires
	ActionsEnabled bool                  `json:"actions_enabled"`
}

// AlarmDetails is the response of GET /alarm.
type AlarmDetails struct {
	Alarm
	ARN              string                 `json:"arn"`
	Description      string                 `json:"description"`
	Reason           string                 `json:"reason"`
	Queries          []Query                `json:"queries"`
	TreatMissingData cloudwatch.MissingData `json:"treat_missing_data"`
	Actions          []Action               `json:"actions"`
	Tags             map[string]string      `json:"tags"`
	UpdatedMS        int64                  `json:"updated_ms"` // time of the last configuration change
	History          []Event                `json:"history"`    // newest first
}

// Query is a metric or an expression of an alarm with metric math.
type Query struct {
	ID   string `json:"id"`
	Text string `json:"text"`
}

// Action is a topic that an alarm notifies when it enters a state.
type Action struct {
	State cloudwatch.StateValue `json:"state"`
	Topic string                `json:"topic"` // name of a topic in the alarm's account
}

// Event is an item of an alarm's history.
type Event struct {
	AtMS    int64            `json:"at_ms"`
	Kind    cloudwatch.Event `json:"kind"`
	Summary string           `json:"summary"`
	Reason  string           `json:"reason,omitempty"` // set only for a state change
}
