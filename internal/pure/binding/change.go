// Package binding handles the entries of the lambda setting, which bind functions to URLs. It is pure, and does not
// parse the URLs.
package binding

import (
	"slices"
	"strings"

	"holdfast.internal/pure/fields"
)

// Version is the state version that introduced Change, created functions, handler errors, and targets bound to roles.
const Version = 6

// Operation is what a Change does. The values are stored.
type Operation uint8

// The operations. Each is idempotent.
const (
	Set     Operation = iota // add the entry, or change its URL
	Add                      // fail if the entry has another URL
	Replace                  // fail if the entry does not exist
	Remove
)

// The reasons why a Change fails. They are stored as the Reason of a raftfsm.SettingError.
const (
	Exists  = "FunctionExists"
	Missing = "FunctionMissing"
)

// Change is the command that changes one entry. Clients cannot do that by replacing the setting, because they read it
// with its passwords masked, and would overwrite concurrent changes.
type Change struct {
	Operation Operation
	Name, URL string
}

// ChangeFields writes or reads a Change.
func ChangeFields(f *fields.Walk, c Change) Change {
	return Change{fields.UpTo(f, c.Operation, Remove), f.Text(c.Name), f.Text(c.URL)}
}

// ApplyTo returns the changed setting, or the reason why the change fails.
func (c Change) ApplyTo(setting string) (changed, failure string) {
	entries, entry := strings.FieldsFunc(setting, func(r rune) bool { return r == ',' }), c.Name+"="+c.URL
	isNamed := func(e string) bool { name, _, _ := strings.Cut(e, "="); return name == c.Name }
	switch i := slices.IndexFunc(entries, isNamed); {
	case c.Operation == Remove:
		entries = slices.DeleteFunc(entries, isNamed)
	case c.Operation == Replace && i < 0:
		return setting, Missing
	case i < 0:
		entries = append(entries, entry)
	case c.Operation == Add && entries[i] != entry:
		return setting, Exists
	default:
		entries[i] = entry
	}
	return strings.Join(entries, ","), ""
}
