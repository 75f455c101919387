package console

import "path"

// stateChange is a form without fields that enables, disables or deletes a resource. It is the last segment of the
// form's path.
type stateChange string

const (
	toEnable  stateChange = "enable"
	toDisable stateChange = "disable"
	toDelete  stateChange = "delete"
)

// withChanges returns the routes below base of a handler that calls request.stateChange.
func withChanges(base string, serve func(*request) error, changes ...stateChange) (routes []page) {
	for _, change := range changes {
		routes = append(routes, withForm(base+"/"+string(change), serve)...)
	}
	return routes
}

func (v *request) stateChange() stateChange { return stateChange(path.Base(v.path())) }

// toSwitch returns the change that leads to the other state.
func toSwitch(enabled bool) stateChange {
	if enabled {
		return toDisable
	}
	return toEnable
}

func (c stateChange) verb() string { return capitalized(string(c)) }

func (c stateChange) done() string { return string(c) + "d" }

// button returns the button for the change's form below base. Only a deletion asks for confirmation.
func (c stateChange) button(base, query string, denied error) action {
	button := action{Label: c.verb(), Path: base + "/" + string(c) + query, Direct: c != toDelete, Danger: c == toDelete, Denied: denied}
	if button.Danger {
		button.Label += "…"
	}
	return button
}
