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
		_, _, err := b.state.Apply(at, sns.EndInvocation{
			Report:   sns.Report{Subscription: key, Job: job + 1, Verdict: sns.HandlerError},
			Messages: []sns.FailureMessage{{Destination: toTopic("failed"), Content: content}},
		})
		if (err == nil) != (job < limit) {
			t.Fatalf("event %d: got %v, want only the first %d to be accepted", job+1, err, limit)
		}
	}
	if got := len(b.pending()); got != 1 {
		t.Errorf("got %d pending deliveries, want the one that was throttled", got)
	}
}

// endOverdue ends a pending invocation whose function has the failure topic "failed", and returns the outcome, which is zero if
// the delivery stays pending.
func (b *buses) endOverdue(key sns.SubscriptionKey, job uint64) sns.Event {
	at := b.entry()
	at.Failures = allowingOutlet{}
	_, events, err := b.state.Apply(at, sns.EndInvocation{
		Report:   sns.Report{Subscription: key, Job: job, Verdict: sns.Overdue},
		Messages: []sns.FailureMessage{{Destination: toTopic("failed"), Content: sns.AppendMessage(nil, &sns.Message{Text: []byte("x")})}},
	})
	if err != nil {
		return sns.Event{}
	}
	return events[len(events)-1]
}

// The invocations alone exceed the limit here, so waiting until the cluster is below it would never end.
func TestEventsWaitForAFailureTopicAtTheLimitOnPendingDeliveries(t *testing.T) {
	const limit, subscribers, events = 10, 5, 40
	b := newBuses(t)
	to := target.ParseDestination(toTopic("failed"))
	failed := sns.TopicKey{Account: to.Account, Name: to.Name}
	b.must(sns.CreateTopic{Topic: failed})
	for i := range subscribers {
		b.must(sns.Subscribe{Topic: failed, Subscription: sns.SubscriptionID{1, byte(i)}, Protocol: sns.Lambda, Endpoint: toFunction(fmt.Sprint("g", i))})
	}
	b.put("bus", targetOf("t", toFunction("f")))
	for range events {
		b.must(eventsFor("bus", "e"))
	}
	b.state.SetJobLimits(limit, limit)
	key, delivered := b.pending()[0].Subscription, 0
	for next := uint64(1); next <= events; {
		first := next
		for next <= events && b.endOverdue(key, next).Kind == sns.FailureSent {
			next++
		}
		if got := b.state.JobCount(); next == first || got > events+subscribers {
			t.Fatalf("event %d: got %d sent and %d pending deliveries, want some, and at most %d", first, next-first, got, events+subscribers)
		}
		for _, c := range b.pending() {
			if c.Subscription.Topic == failed {
				b.must(sns.ReportAttempts{Reports: []sns.Report{{Subscription: c.Subscription, Job: c.Number, Verdict: sns.Succeeded}}})
				delivered++
			}
		}
	}
	if delivered != events*subscribers {
		t.Errorf("got %d deliveries from the failure topic, want %d", delivered, events*subscribers)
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
