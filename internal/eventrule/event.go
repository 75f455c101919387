// Package eventrule is what an EventBridge rule does with an event: it matches the rule's pattern, and builds
// the input of each target. It is pure, and runs during apply.
//
// Operations return their cost in the steps of sns.MaxSteps. The cost never depends on what is cached,
// so a fan-out that continues after a restart gets as far on every replica. For that reason parsing the
// event, which happens once, is not counted here. Package sns charges for it by the size of the event.
package eventrule

import (
	"holdfast.internal/internal/target"
	"holdfast.internal/sns"
)

// What takes about as long as one step.
const (
	valuesPerStep = 64   // values compared, path segments followed, or placeholders replaced
	bytesPerStep  = 1024 // of an input, which is stored as a record of its own
)

// Failure is the permanent failure of one delivery.
type Failure struct {
	Problem target.Problem
	Message string // for the user of a dry run
}

// The failures.
var (
	ErrPatternTooExpensive = &Failure{target.PatternUndecided, "Matching the event against the rule's pattern exceeds the limit of 4,194,304 steps."}
	ErrInputTooLarge       = &Failure{target.InputTooLarge, "The input for the target exceeds the limit of 1,048,576 bytes."}
	ErrInvalidJSON         = &Failure{target.InvalidJSON, "Invalid input for target. The placeholder of an object or an array must not be inside quotes."}
)

// Event is one event as all rules and targets see it. It is parsed when the first of them needs that,
// and is not safe for concurrent use.
type Event struct {
	json    string
	payload sns.Payload // for patterns
	index   *index      // for paths
	summary string      // <aws.events.event>

	last match // the targets of a rule ask one after another
}

// match is the result of one pattern.
type match struct {
	pattern *sns.EventPattern
	matched bool
	steps   int
	failure *Failure
}

// NewEvent returns the event with a JSON text.
func NewEvent(json string) *Event { return &Event{json: json, payload: *sns.NewPayload(nil, json)} }

// JSON returns the text of the event.
func (e *Event) JSON() string { return e.json }

// Match reports whether the event matches a pattern. If that cannot be decided, the delivery to each of the
// rule's targets fails: a match could disclose an event to the wrong target, and a mismatch could lose it.
func (e *Event) Match(p *sns.EventPattern) (matched bool, steps int, failure *Failure) {
	if e.last.pattern != p {
		before := e.payload.Work()
		matched, decided := p.Match(&e.payload)
		e.last = match{pattern: p, matched: matched, steps: (e.payload.Work() - before) / valuesPerStep}
		if !decided {
			e.last.failure = ErrPatternTooExpensive
		}
	}
	return e.last.matched, e.last.steps, e.last.failure
}

// Explain lays out the text of a pattern, and marks the lines that keep the event from matching.
func (e *Event) Explain(p *sns.EventPattern, text string) []sns.FilterLine {
	return p.Explain(text, &e.payload)
}
