package queuecmd

import (
	"strings"
	"testing"

	"holdfast.internal/httpapi/admin"
)

// This test covers the statistics that vary too much between runs for the scripts of TestQueueCommand.
func TestQueueShowFigures(t *testing.T) {
	for _, test := range []struct {
		figures admin.QueueFigures
		want    string
	}{
		{admin.QueueFigures{Poison: 2, PoisonOldestMS: 90_000}, "oldest 1m30s poison 2 received at least three times, oldest 1m30s"},
		{admin.QueueFigures{SentPerSecond: 0.02, ReceivedPerSecond: 25000, DeletedPerSecond: 2.5}, "per second 0.02 sent, 25000 received, 2.5 deleted"},
		{admin.QueueFigures{DrainMS: new(int64(61_500))}, "time to drain 1m1s"},
		{admin.QueueFigures{GrowthPerSecond: 21}, "time to drain never (the backlog grows by 21 per second)"},
		{admin.QueueFigures{ProcessingSamples: 5, ProcessingP50MS: 20, ProcessingP99MS: 40_000}, "processing time p50 20ms, p99 40s"},
		{admin.QueueFigures{NoisyGroups: 3}, "noisy group loud with 7 messages other noisy groups 2"},
		{admin.QueueFigures{LockedGroups: 3}, "other locked groups 3"},
	} {
		q := admin.QueueDetails{Queue: admin.Queue{OldestMS: 1000, QueueFigures: test.figures}, Noisy: []admin.NoisyGroup{{Name: "loud", Messages: 7}}}
		q.ActivitySinceMS = 1
		var out strings.Builder
		if err := writeQueue(&out, &q); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), test.want) {
			t.Errorf("got\n%swant in it %q", &out, test.want)
		}
	}
}

func TestQueueWithOnlyMessagesInFlightHasNoDrainEstimate(t *testing.T) {
	if got := drainText(&admin.Queue{InFlight: 3}); !strings.HasPrefix(got, "unknown") {
		t.Errorf("got %q, want unknown", got)
	}
}
