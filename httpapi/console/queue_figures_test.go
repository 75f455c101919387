package console

import (
	"strings"
	"testing"

	"holdfast.internal/httpapi/admin"
)

func TestTimeToDrainOfBusyAndParkedQueues(t *testing.T) {
	for want, q := range map[string]admin.Queue{
		"1 min, at current rates":                {InFlight: 3, QueueFigures: admin.QueueFigures{DrainMS: new(int64(60_000))}},
		"steady, deletes keep up with arrivals":  {Visible: 2, QueueFigures: admin.QueueFigures{DeletedPerSecond: 5}},
		"not draining, all messages are parked":  {Delayed: 2, ParkedMessages: 2},
		"not draining, some messages are parked": {Delayed: 2, InFlight: 1, ParkedMessages: 2},
	} {
		q.ActivitySinceMS = 1
		if figure, note := timeToDrain(&q); figure+", "+note != want {
			t.Errorf("got %s, %s; want %s", figure, note, want)
		}
	}
}

func TestDeliveryTellsNoResponseFromNoAttempt(t *testing.T) {
	for attempts, want := range map[uint32]string{0: ">–<", 1: ">no response<"} {
		var html strings.Builder
		if err := templatesAt(0).ExecuteTemplate(&html, "deliveries", []admin.Job{{Attempts: attempts}}); err != nil || !strings.Contains(html.String(), want) {
			t.Errorf("%d attempts: got %v, want %q in %s", attempts, err, want, &html)
		}
	}
}
