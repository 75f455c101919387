package checker

import (
	"fmt"
	"slices"

	"holdfast.internal/jepsen/history"
)

// verdict collects what the checks find.
type verdict struct {
	property   string // the one being checked
	violations []Violation
	counters   Counters
	undecided  []string
}

func (v *verdict) add(format string, arguments ...any) { v.report(Violation{}, format, arguments...) }

// report adds a violation of the property being checked.
func (v *verdict) report(where Violation, format string, arguments ...any) {
	where.Property, where.Text = v.property, fmt.Sprintf(format, arguments...)
	v.violations = append(v.violations, where)
}

// shownBy places a violation at the answer to o. The others, of which any may be nil,
// complete the proof.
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
