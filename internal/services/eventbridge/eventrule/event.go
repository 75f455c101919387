// Package eventrule is what an EventBridge rule does with an event: it matches the rule's pattern, and builds
// the input of each target. It is pure, and runs during apply.
//
// Operations return their cost in the steps of sns.MaxSteps. The cost never depends on what is cached,
// so a fan-out that continues after a restart gets as far on every replica. For that reason parsing the
// event for patterns is not counted here. Package sns charges for it by the size of the event.
package eventrule

import (
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
)

// What takes about as long as one step.
const (
	valuesPerStep       = 64   // values compared, path segments followed, or placeholders replaced
	bytesPerStep        = 1024 // examined by a pattern, or of an input, which is stored as a record of its own
	scannedBytesPerStep = 4096 // of an event in which paths are looked up
)

// byteCostVersion is the state version from which patterns and paths are charged for the bytes that they read.
const byteCostVersion = 6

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

// Event is one event as all rules and targets see it. It is parsed when the first pattern needs that.
// Its text must be valid JSON. It is not safe for concurrent use.
type Event struct {
	// StateVersion decides the steps of the next operation. Results do not depend on it.
	StateVersion uint32

	json    string
	payload sns.Payload       // for patterns
	values  map[string]string // the JSON at recently used paths, or "" if there is none
	summary string            // <aws.events.event>

	last match // the targets of a rule ask one after another
}

// match is the result of one pattern.
type match struct {
	pattern        *sns.EventPattern
	matched        bool
	work, examined int
	failure        *Failure
}

// NewEvent returns the event with a JSON text.
func NewEvent(json string) *Event { return &Event{json: json, payload: *sns.NewPayload(nil, json)} }

// JSON returns the text of the event.
func (e *Event) JSON() string { return e.json }

// Match reports whether the event matches a pattern. If that cannot be decided, the delivery to each of the
// rule's targets fails: a match could disclose an event to the wrong target, and a mismatch could lose it.
func (e *Event) Match(p *sns.EventPattern) (matched bool, steps int, failure *Failure) {
	if e.last.pattern != p {
		work, examined := e.payload.Work(), e.payload.Examined()
		matched, decided := p.Match(&e.payload)
		e.last = match{pattern: p, matched: matched, work: e.payload.Work() - work, examined: e.payload.Examined() - examined}
		if !decided {
			e.last.failure = ErrPatternTooExpensive
		}
	}
	if e.StateVersion < byteCostVersion {
		return e.last.matched, e.last.work / valuesPerStep, e.last.failure
	}
	return e.last.matched, e.last.examined / bytesPerStep, e.last.failure
}

// Explain lays out the text of a pattern, and marks the lines that keep the event from matching.
func (e *Event) Explain(p *sns.EventPattern, text string) []sns.FilterLine {
	return p.Explain(text, &e.payload)
}
