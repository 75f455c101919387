package console

import "cmp"

// action is a button that leads to a form.
type action struct {
	Label, Path string
	Primary     bool
	Danger      bool  // the change cannot be undone
	Direct      bool  // the button submits the form at Path, which has no fields, without showing it
	Denied      error // why the button is disabled
}

// actionBar is a row of buttons.
type actionBar []action

// Denied returns why the first disabled button is disabled, or nil.
func (b actionBar) Denied() (err error) {
	for _, button := range b {
		err = cmp.Or(err, button.Denied)
	}
	return err
}

// relabeled returns a button for use away from the page that it belongs to.
func relabeled(button action, label string) action {
	button.Label, button.Primary = label, false
	return button
}
