package sns_test

import (
	"testing"
	"time"

	"holdfast.internal/sns"
)

func TestEndingPointIsExclusiveFromVersion5(t *testing.T) {
	end := start.Add(time.Second)
	for version, want := range map[uint32]int{4: 2, 5: 1} {
		for _, archived := range []bool{true, false} { // false: published after the replay has caught up
			g := newArchiveRig(t)
			subscribe := func() {
				at := g.moment()
				at.Version = version
				if _, _, err := g.state.Apply(at, g.subscriber(0, replayPolicy(start, end))); err != nil {
					t.Fatal(err)
				}
			}
			if !archived {
				subscribe()
			}
			for _, g.now = range []sns.Time{end - 1, end, end + 1} {
				g.publish(1)
			}
			if archived {
				subscribe()
				g.do(g.step())
			}
			if got := len(g.outlet.copies); got != want {
				t.Errorf("version %d, archived %v: got %d messages, want %d", version, archived, got, want)
			}
		}
	}
}
