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

// endOverdue ends a pending invocation whose function has the failure topic "failed", and returns the outcome.
func (b *buses) endOverdue(key sns.SubscriptionKey, job uint64) sns.Event {
	at := b.entry()
	at.Failures = allowingOutlet{}
	_, events, _ := b.state.Apply(at, sns.EndInvocation{
		Report:   sns.Report{Subscription: key, Job: job, Verdict: sns.Overdue},
		Messages: []sns.FailureMessage{{Destination: toTopic("failed"), Content: sns.AppendMessage(nil, &sns.Message{Text: []byte("x")})}},
	})
	return events[len(events)-1]
}

func TestFailureTopicObeysTheLimitOnPendingDeliveries(t *testing.T) {
	const limit, subscribers = 100, 20
	b := newBuses(t)
	b.state.SetJobLimits(limit, limit)
	to := target.ParseDestination(toTopic("failed"))
	failed := sns.TopicKey{Account: to.Account, Name: to.Name}
	b.must(sns.CreateTopic{Topic: failed})
	for i := range subscribers {
		b.must(sns.Subscribe{Topic: failed, Subscription: sns.SubscriptionID{1, byte(i)}, Protocol: sns.Lambda, Endpoint: toFunction(fmt.Sprint("g", i))})
	}
	b.put("bus", targetOf("t", toFunction("f")))
	for range limit / 2 {
		b.must(eventsFor("bus", "e"))
	}
	key, rejected := b.pending()[0].Subscription, 0
	for job := range uint64(limit / 2) {
		if e := b.endOverdue(key, job+1); e.Kind == sns.DeliveryFailed && strings.Contains(e.DeadLettering.String(), "is full") {
			rejected++
		}
	}
	if got := b.state.JobCount(); got > 2*limit+subscribers || got != (limit/2-rejected)*subscribers {
		t.Errorf("got %d pending deliveries and %d rejections, want about %d, and the other events rejected", got, rejected, 2*limit)
	}
}

func TestOverdueEventOfATargetIsRecordedAsTooOld(t *testing.T) {
	b := newBuses(t)
	b.put("bus", targetOf("t", toFunction("f")))
	b.must(eventsFor("bus", "e"))
	b.must(eventsFor("bus", "e"))
	key := b.pending()[0].Subscription
	lost := b.endOverdue(key, 1)
	b.subscribe("failed", "q")
	if sent := b.endOverdue(key, 2); sent.Kind != sns.FailureSent || sent.Outcome != lost.Outcome {
		t.Errorf("got %+v, want it sent with the cause %q", sent, lost.Outcome)
	}
}
