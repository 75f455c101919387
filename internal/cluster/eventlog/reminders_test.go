package eventlog

import (
	"slices"
	"testing"
	"time"
)

// Events that a node sees before it becomes leader, such as during log replay at startup, are old and cause no
// reminders.
func TestRemindersOnlyOfWhatTheLeaderHears(t *testing.T) {
	leads := false
	r := reminders[string]{elapsed: func() time.Duration { return 0 }, leads: func() bool { return leads }}
	r.add("replayed")
	leads = true
	r.add("new")
	if got := r.due(); !slices.Equal(got, []string{"new"}) {
		t.Errorf("got %q, want the new one alone", got)
	}
}
