package flow

import (
	"slices"

	"holdfast.internal/trouble"
)

// Groups divides the boxes into those that arrows connect. Groups with a problem come first.
func (m Map) Groups() (groups [][]trouble.Subject) {
	label, troubled := map[trouble.Subject]int{}, map[trouble.Subject]bool{}
	for i, b := range m.Boxes {
		label[b.Subject], troubled[b.Subject] = i, b.Severity != ""
	}
	for _, a := range slices.Concat(m.Arrows, m.Watches) {
		troubled[a.From] = troubled[a.From] || a.Problem != ""
		kept, replaced := min(label[a.From], label[a.To]), max(label[a.From], label[a.To])
		for s, l := range label {
			if l == replaced {
				label[s] = kept
			}
		}
	}
	byLabel := make([][]trouble.Subject, len(m.Boxes))
	for _, b := range m.Boxes {
		byLabel[label[b.Subject]] = append(byLabel[label[b.Subject]], b.Subject)
	}
	for _, wanted := range []bool{true, false} {
		for _, group := range byLabel {
			if group != nil && slices.ContainsFunc(group, func(s trouble.Subject) bool { return troubled[s] }) == wanted {
				groups = append(groups, group)
			}
		}
	}
	return groups
}
