// Package eventrule evaluates an EventBridge rule on an event: it matches the rule's pattern and builds each target's
// input. It is deterministic and runs while Raft entries are applied.
//
// Operations return their cost in steps, the unit of the work budget sns.MaxSteps. The cost never depends on what is
// cached, so a fan-out that resumes after a restart makes the same progress on every replica. For the same reason,
// parsing the event for patterns is not counted here; package sns charges for it by event size.
package eventrule

import (
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
)

// Amounts of work that each cost one step of the sns.MaxSteps budget.
const (
	valuesPerStep       = 64   // values compared, path segments followed, or placeholders replaced
	bytesPerStep        = 1024 // bytes examined by a pattern, or bytes of a target's input, which is stored as a separate record
	scannedBytesPerStep = 4096 // event bytes scanned to look up paths
)

// byteCostVersion is the state version from which patterns and paths are charged for the bytes that they read.
const byteCostVersion = 6

// awsInputVersion is the state version from which inputs follow AWS in three cases: a missing InputPath yields {},
// <aws.events.event> has its time in milliseconds, and a template without paths can contain text such as <br>.
const awsInputVersion = 6

// Failure describes why a delivery failed permanently.
type Failure struct {
	Problem target.Problem
	Message string // explanation shown in the result of a dry run
}

// The failures that matching an event or building an input can cause.
var (
	ErrPatternTooExpensive = &Failure{target.PatternUndecided, "Matching the event against the rule's pattern exceeds the limit of 4,194,304 steps."}
	ErrInputTooLarge       = &Failure{target.InputTooLarge, "The input for the target exceeds the limit of 1,048,576 bytes."}
	ErrInvalidJSON         = &Failure{target.InvalidJSON, "Invalid input for target. The placeholder of an object or an array must not be inside quotes."}
)

// Event is an event shared by all the rules and targets that process it. It is parsed lazily, when a pattern first
// needs it. Its text must be valid JSON. It is not safe for concurrent use.
type Event struct {
	// StateVersion selects how inputs are built, and how the cost of an operation is computed.
	StateVersion uint32

	json    string
	payload sns.Payload       // the event in the form that patterns match against
	values  map[string]string // cached JSON value for each recently used path, or "" if the path is absent

	summary        string // cached value of the <aws.events.event> variable
	summaryVersion uint32 // StateVersion of summary, because a fan-out can span an upgrade

	last match // cached, because a rule's pattern is matched once for each of its targets in a row
}

type match struct {
	pattern        *sns.EventPattern
	matched        bool
	work, examined int
	failure        *Failure
}

// NewEvent returns an Event for the given JSON text.
func NewEvent(json string) *Event { return &Event{json: json, payload: *sns.NewPayload(nil, json)} }

// JSON returns the text of the event.
func (e *Event) JSON() string { return e.json }

// Match reports whether the event matches a pattern. If matching is too expensive to finish, it returns a failure for
// all of the rule's targets: assuming a match could leak the event, and assuming a mismatch could lose it.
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

// Explain splits a pattern's text into lines, and marks the lines that prevent the event from matching.
func (e *Event) Explain(p *sns.EventPattern, text string) []sns.FilterLine {
	return p.Explain(text, &e.payload)
}
