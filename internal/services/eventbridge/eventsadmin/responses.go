package eventsadmin

import "holdfast.internal/internal/services/eventbridge/targetadmin"

// BusList is the response of GET /buses.
type BusList = targetadmin.Page[Bus]

// Bus describes an event bus. If the caller may not read the bus, only Account, Name and Withheld are set.
type Bus struct {
	Account  string `json:"account"`
	Name     string `json:"name"`
	Withheld bool   `json:"withheld,omitempty"`
	Rules    int    `json:"rules"`
	Targets  int    `json:"targets"`
	Pending  int    `json:"pending"` // pending deliveries
	// Unfinished counts the accepted events that have not reached all targets yet.
	Unfinished int `json:"unfinished"`

	Put          uint64 `json:"put"`       // events that the bus accepted
	Unmatched    uint64 `json:"unmatched"` // events that matched no target
	Delivered    uint64 `json:"delivered"`
	Failed       uint64 `json:"failed"`
	DeadLettered uint64 `json:"dead_lettered"` // failed deliveries that went to a dead-letter queue; included in Failed
}

// RuleList is the response of GET /rules/{account}.
type RuleList struct {
	Bus Bus `json:"bus"`
	targetadmin.Page[Rule]
}

// Rule describes a rule on a bus. If the caller may not read the rule, only Name and Withheld are set.
type Rule struct {
	Name     string `json:"name"`
	Withheld bool   `json:"withheld,omitempty"`
	ARN      string `json:"arn,omitempty"`
	Enabled  bool   `json:"enabled"`
	Pattern  string `json:"pattern,omitempty"`
	Schedule string `json:"schedule,omitempty"`
	NextMS   int64  `json:"next_ms,omitempty"` // time of a scheduled rule's next occurrence

	Invocations       uint64   `json:"invocations"`
	FailedInvocations uint64   `json:"failed_invocations"`
	Targets           []Target `json:"targets"`
}

// Target is a target of a rule.
type Target struct {
	ID string `json:"id"` // unique within the rule
	targetadmin.Target
}

// Event is the body of POST /rules/{account}/match. Its fields correspond to a PutEvents entry.
type Event struct {
	Source     string   `json:"source"`
	DetailType string   `json:"detail_type"`
	Detail     string   `json:"detail"` // a JSON object
	Resources  []string `json:"resources,omitempty"`
}

// Matches is the response of POST /rules/{account}/match.
type Matches struct {
	Event string `json:"event"` // the full event JSON that patterns were matched against
	targetadmin.Page[RuleMatch]
}

// RuleMatch describes what a rule would do with an event in a dry run.
type RuleMatch struct {
	Rule    string        `json:"rule"`
	Matched bool          `json:"matched"`
	Reason  string        `json:"reason,omitempty"`  // why the event reaches no target
	Pattern []PatternLine `json:"pattern,omitempty"` // set only if the event does not match the pattern
	Targets []TargetMatch `json:"targets,omitempty"`
}

// PatternLine is one line of an event pattern that is formatted with one field per line.
type PatternLine struct {
	Text     string `json:"text"`
	Mismatch string `json:"mismatch,omitempty"` // why the event does not match this line
}

// TargetMatch describes what a target would receive in a dry run.
type TargetMatch struct {
	ID      string  `json:"id"`
	ARN     string  `json:"arn"`
	Outcome string  `json:"outcome"` // delivered, held (delivered later) or failed
	Reason  string  `json:"reason,omitempty"`
	Body    *string `json:"body,omitempty"` // the transformed input, or nil if the target receives the whole event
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
