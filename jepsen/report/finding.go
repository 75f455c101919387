package report

import (
	"cmp"
	"slices"

	"holdfast.internal/jepsen/checker"
)

// finding is a violated property, represented by its earliest violation.
type finding struct {
	checker.Violation
	Promise checker.Property
	Count   int // number of violations of the property
}

// byTime returns the violations, the earliest first.
func (r *Report) byTime() []checker.Violation {
	return slices.SortedStableFunc(slices.Values(r.Violations), func(a, b checker.Violation) int { return cmp.Compare(a.Time, b.Time) })
}

// findings returns one finding per violated property, earliest first, since later ones often follow from the first.
func (r *Report) findings() []*finding {
	promises := map[string]checker.Property{}
	for _, p := range checker.Properties() {
		promises[p.Name] = p
	}
	var list []*finding
	known := map[string]*finding{}
	for _, v := range r.byTime() {
		if known[v.Property] == nil {
			known[v.Property] = &finding{Violation: v, Promise: promises[v.Property]}
			list = append(list, known[v.Property])
		}
		known[v.Property].Count++
	}
	return list
}

// Place describes on which node and at what time the property was violated.
func (f *finding) Place() string {
	if f.Node == "" {
		return "at " + seconds(f.Time)
	}
	return "on node " + f.Node + " at " + seconds(f.Time)
}

// fact is a labeled line of the report, used in both the text and HTML formats.
type fact struct{ Name, Text string }

// stated removes the facts whose Text is empty.
func stated(facts []fact) []fact {
	return slices.DeleteFunc(facts, func(f fact) bool { return f.Text == "" })
}

func (f *finding) facts(h *record) []fact {
	last, next := h.faultsAround(f.Time)
	if last == "" {
		last = "none so far"
	}
	return stated([]fact{
		{"guarantee", f.Promise.Text},
		{"what happened", f.Text},
		{"queue", f.Queue},
		{"topic", f.Topic},
		{"message", f.Message},
		{"node roles", h.rolesAt(f.Time)},
		{"last fault", last},
		{"next fault", next},
		{"violations", Number(f.Count) + " of this property"},
	})
}
