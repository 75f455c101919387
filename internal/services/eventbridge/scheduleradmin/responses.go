package scheduleradmin

import "holdfast.internal/internal/services/eventbridge/targetadmin"

// ScheduleList is the response of GET /schedules.
type ScheduleList = targetadmin.Page[Schedule]

// Schedule describes a schedule. If the caller may not read it, only Account, Group, Name and Withheld are set.
type Schedule struct {
	Account  string `json:"account"`
	Group    string `json:"group"`
	Name     string `json:"name"`
	Withheld bool   `json:"withheld,omitempty"`

	State      string             `json:"state,omitempty"` // enabled, disabled, paused, completed or never-fires
	Expression string             `json:"expression,omitempty"`
	TimeZone   string             `json:"time_zone,omitempty"`
	StartMS    int64              `json:"start_ms,omitempty"`
	EndMS      int64              `json:"end_ms,omitempty"`
	NextMS     int64              `json:"next_ms,omitempty"`
	Last       *Outcome           `json:"last_outcome,omitempty"`
	Target     targetadmin.Target `json:"target,omitzero"`
}

// Outcome is the result of a schedule's latest occurrence.
type Outcome struct {
	AtMS   int64  `json:"at_ms"`
	Result string `json:"result"`          // see scheduler.Result
	Cause  string `json:"cause,omitempty"` // set if the occurrence was dead-lettered or lost
}

func (o Outcome) String() string {
	if o.Cause == "" {
		return o.Result
	}
	return o.Result + " (" + o.Cause + ")"
}
