package eventsadmin

import "holdfast.internal/internal/services/eventbridge/targetadmin"

// BusList is the response of GET /buses.
type BusList = targetadmin.Page[Bus]

// Bus is an event bus. If the caller may not read it, it has only its account and name.
type Bus struct {
	Account  string `json:"account"`
	Name     string `json:"name"`
	Withheld bool   `json:"withheld,omitempty"`
	Rules    int    `json:"rules"`
	Targets  int    `json:"targets"`
	Pending  int    `json:"pending"` // deliveries
	// Unfinished counts the accepted events that have not reached all targets yet.
	Unfinished int `json:"unfinished"`

	Put          uint64 `json:"put"`       // events
	Unmatched    uint64 `json:"unmatched"` // events that matched no target
	Delivered    uint64 `json:"delivered"`
	Failed       uint64 `json:"failed"`
	DeadLettered uint64 `json:"dead_lettered"` // of Failed
}

// RuleList is the response of GET /rules/{account}.
type RuleList struct {
	Bus Bus `json:"bus"`
	targetadmin.Page[Rule]
}

// Rule is a rule of a bus. If the caller may not read it, it has only its name.
type Rule struct {
	Name     string `json:"name"`
	Withheld bool   `json:"withheld,omitempty"`
	ARN      string `json:"arn,omitempty"`
	Enabled  bool   `json:"enabled"`
	Pattern  string `json:"pattern,omitempty"`
	Schedule string `json:"schedule,omitempty"`
	NextMS   int64  `json:"next_ms,omitempty"` // of a scheduled rule

	Invocations       uint64   `json:"invocations"`
	FailedInvocations uint64   `json:"failed_invocations"`
	Targets           []Target `json:"targets"`
}

// Target is a target of a rule.
type Target struct {
	ID string `json:"id"` // within the rule
	targetadmin.Target
}

// Event is the body of POST /rules/{account}/match. Its members are those of a PutEvents entry.
type Event struct {
	Source     string   `json:"source"`
	DetailType string   `json:"detail_type"`
	Detail     string   `json:"detail"` // a JSON object
	Resources  []string `json:"resources,omitempty"`
}

// Matches is the response of POST /rules/{account}/match.
type Matches struct {
	Event string `json:"event"` // as patterns see it
	targetadmin.Page[RuleMatch]
}

// RuleMatch is what a rule would do with an event.
type RuleMatch struct {
	Rule    string        `json:"rule"`
	Matched bool          `json:"matched"`
	Reason  string        `json:"reason,omitempty"`  // why it reaches no target
	Pattern []PatternLine `json:"pattern,omitempty"` // if the event does not match it
	Targets []TargetMatch `json:"targets,omitempty"`
}

// PatternLine is a line of a pattern that is formatted with one field on each.
type PatternLine struct {
	Text     string `json:"text"`
	Mismatch string `json:"mismatch,omitempty"` // why the event does not match this line
}

// TargetMatch is what a target would get.
type TargetMatch struct {
	ID      string  `json:"id"`
	ARN     string  `json:"arn"`
	Outcome string  `json:"outcome"` // delivered, held (delivered later) or failed
	Reason  string  `json:"reason,omitempty"`
	Body    *string `json:"body,omitempty"` // if the target has an input; otherwise it gets the event
}

// Receivers counts the targets that would get the event.
func (m *Matches) Receivers() (n int) {
	for _, rule := range m.Items {
		for _, t := range rule.Targets {
			if t.Outcome != failed {
				n++
			}
		}
	}
	return n
}
