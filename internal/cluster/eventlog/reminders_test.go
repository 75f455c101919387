package eventlog

import (
	"slices"
	"testing"
	"time"
)

// What a node hears before it leads is old, as when it replays its log at a start.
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
