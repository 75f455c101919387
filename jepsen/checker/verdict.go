package checker

import (
	"fmt"
	"slices"

	"holdfast.internal/jepsen/history"
)

// verdict collects what the checks find.
type verdict struct {
	property   string // name of the property being checked
	violations []Violation
	counters   Counters
	undecided  []string
}

// report adds a violation of the property being checked.
func (v *verdict) report(where Violation, format string, arguments ...any) {
	where.Property, where.Text = v.property, fmt.Sprintf(format, arguments...)
	v.violations = append(v.violations, where)
}

// shownBy returns a violation located at the response to o. The other operations complete the evidence and may be nil.
func shownBy(o *history.Operation, others ...*history.Operation) Violation {
	where := Violation{Time: o.Return, Node: o.Node, Queue: o.Queue, Topic: o.Topic, Operations: []int64{o.ID}}
	if o.Return == history.Never {
		where.Time = o.Call
	}
	for _, other := range others {
		if other != nil {
			where.Operations = append(where.Operations, other.ID)
		}
	}
	slices.Sort(where.Operations)
	where.Operations = slices.Compact(where.Operations)
	return where
}

// shownBy is like the function shownBy, but also records m as the affected message.
func (m *message) shownBy(o *history.Operation, others ...*history.Operation) Violation {
	where := shownBy(o, others...)
	where.Queue, where.Message = m.queue, m.id
	return where
}

// when formats the time and node of o's response, such as "at 12.345 s on n2".
func when(o *history.Operation) string {
	text := "at " + seconds(o.Return) + " s"
	if o.Return == history.Never {
		text = "at " + seconds(o.Call) + " s or later"
	}
	if o.Node != "" {
		text += " on " + o.Node
	}
	return text
}
