package sns_test

import (
	"fmt"
	"strings"
	"testing"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
)

type allowingOutlet struct{ sns.FailureOutlet }

func (allowingOutlet) Allows(sns.FailureSender, target.Destination) (bool, int) { return true, 0 }
func (allowingOutlet) Region() string                                           { return target.ParseDestination(toTopic("t")).Region }

func TestFailureMessagesCannotFillMemoryWithUnfinishedFanOuts(t *testing.T) {
	const limit = 2000
	b := newBuses(t)
	for i := range sns.MaxSteps + 1 { // more than one entry can serve
		b.subscribe("failed", fmt.Sprint(i))
	}
	b.put("bus", targetOf("t", toFunction("f")))
	for range limit + 1 {
		b.must(eventsFor("bus", "e"))
	}
	key, content := b.pending()[0].Subscription, sns.AppendMessage(nil, &sns.Message{Text: []byte(strings.Repeat("x", 4096))})
	for job := range uint64(limit + 1) {
		at := b.entry()
		at.Failures = allowingOutlet{}
		_, events, _ := b.state.Apply(at, sns.EndInvocation{
			Report:   sns.Report{Subscription: key, Job: job + 1, Verdict: sns.HandlerError},
			Messages: []sns.FailureMessage{{Destination: toTopic("failed"), Content: content}},
		})
		if e := events[len(events)-1]; (e.Kind == sns.FailureSent) != (job < limit) {
			t.Fatalf("event %d: got %+v, want only the first %d to be accepted", job+1, e, limit)
		}
	}
}
