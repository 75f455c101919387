// Package standby holds the names of the members that replicate everything and never vote. Raft's configuration cannot
// tell them from nodes that are joining.
package standby

import (
	"slices"
	"strings"

	"holdfast.internal/pure/fields"
)

// Version is the state version that introduced standbys. A leader of an earlier release would promote them.
const Version = 6

// Names is a sorted list of member names, separated by commas.
type Names string

// All returns the names.
func (n Names) All() []string {
	return strings.FieldsFunc(string(n), func(r rune) bool { return r == ',' })
}

// Has reports whether name is in the list.
func (n Names) Has(name string) bool { return slices.Contains(n.All(), name) }

// Change is the command that adds a name to the list, or removes it. It is idempotent.
type Change struct {
	Name   string
	Listed bool
}

// ChangeFields writes or reads a Change.
func ChangeFields(f *fields.Walk, c Change) Change { return Change{f.Text(c.Name), f.Bool(c.Listed)} }

// ApplyTo returns the changed list.
func (c Change) ApplyTo(n Names) Names {
	names := slices.DeleteFunc(n.All(), func(name string) bool { return name == c.Name })
	if c.Listed {
		names = append(names, c.Name)
		slices.Sort(names)
	}
	return Names(strings.Join(names, ","))
}
