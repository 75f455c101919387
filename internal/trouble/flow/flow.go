// Package flow describes how messages travel between resources, as boxes and arrows.
//
// Each service adds its own to a Builder (adminapi.Part.Flow). The resulting Graph is the same for all callers, and
// Select returns the part of it that one caller may see and that fits on a page. This package knows no service.
package flow

import (
	"slices"
	"strings"

	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// Map is the response of GET /flow.
type Map struct {
	Boxes  []Box   `json:"boxes"`  // each comes after those that send to it, except in a cycle
	Arrows []Arrow `json:"arrows"` // between Boxes
	// Watches lead from Boxes to the alarms on their metrics. No messages take them.
	Watches []Arrow `json:"watches,omitempty"`
	// Omitted counts the boxes that match the filters but do not fit.
	Omitted int `json:"omitted"`
	// Incomplete means that an account has more subscriptions, rules or schedules than were examined.
	Incomplete bool `json:"incomplete"`
}

// Box is a resource that sends or receives messages.
type Box struct {
	trouble.Subject
	// Owner is set for a box that is not a resource itself. Permissions on Owner then apply to the box.
	Owner trouble.Subject `json:"owner,omitzero"`
	Title string          `json:"title,omitempty"` // shown instead of the name
	Note  string          `json:"note,omitempty"`  // such as "paused", or a schedule expression
	Roles []string        `json:"roles,omitempty"` // the names of the roles that the resource or its targets act as

	Depths  []Depth `json:"depths,omitempty"`
	Traffic Traffic `json:"traffic,omitzero"`

	// Services leave the remaining fields empty.
	Missing  bool             `json:"missing,omitempty"`  // an arrow refers to the resource, but it does not exist
	Withheld bool             `json:"withheld,omitempty"` // the caller may know the name, but nothing else
	Severity trouble.Severity `json:"severity,omitempty"` // of the worst finding, ignoring advice
	Findings []string         `json:"findings,omitempty"` // their kinds, worst first
	More     int              `json:"more,omitempty"`     // neighbors that the map omits for lack of space
}

// AddRole adds the role with an ARN to Roles, unless the ARN is empty.
func (b *Box) AddRole(arn string) {
	if name := arn[strings.LastIndexByte(arn, '/')+1:]; name != "" && !slices.Contains(b.Roles, name) {
		b.Roles = append(b.Roles, name)
	}
}

// Depth is a number of messages that wait in a resource.
type Depth struct {
	Name     string `json:"name"` // follows the number: "available", "in flight"
	Messages int    `json:"messages"`
}

// Traffic is what passes through a resource.
type Traffic struct {
	Name  string `json:"name"` // follows the number: "sent", "invocations"
	Total uint64 `json:"total,omitempty"`
	// At is when Total was read, if that was before the graph was built.
	At sqs.Time `json:"-"`
	// OwnRate is the rate per second that the resource measures itself, if it does. It needs no earlier graph.
	OwnRate float64 `json:"-"`
	// PerSecond is derived from the Total of earlier graphs, so that all rates cover the same period. If there was no
	// recent one, it is OwnRate, or nil if that is 0.
	PerSecond *float64 `json:"per_second,omitempty"`
}

// Arrow is a path that messages take. The definition of From declares it, unless Inbound is set.
type Arrow struct {
	From        trouble.Subject `json:"from"`
	To          trouble.Subject `json:"to"`
	Inbound     bool            `json:"-"`
	Watch       bool            `json:"-"`                      // see Builder.AddWatch
	DeadLetters bool            `json:"dead_letters,omitempty"` // only failed messages take it
	Off         bool            `json:"off,omitempty"`          // it is disabled, so no messages take it
	Problem     string          `json:"problem,omitempty"`      // why messages do not arrive, in a word or two
}

// The problems of arrows that several services have.
const (
	Missing = "missing"
	Denied  = "denied"
	Failing = "failing"
	Paused  = "paused"
)

// FunctionSubject is the type of the boxes of Lambda functions.
const FunctionSubject trouble.SubjectType = "function"
