package trouble_test

import (
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

func TestEveryCauseOfADropHasAFinding(t *testing.T) {
	for cause := range (loss.Totals{}).All {
		if cause == loss.NoSuchBus { // this cause concerns an account, not a single resource
			continue
		}
		w, subject := newWorld(), trouble.Subject{Type: trouble.TopicSubject, Account: own, Name: "t"}
		if cause == loss.Expired || cause == loss.DamagedBody {
			subject.Type, subject.Name = trouble.QueueSubject, "q"
		}
		w.Drops = []loss.Record{{
			Key: loss.Key{Cause: cause, Account: own, Name: subject.Name}, Count: 3, First: now.Add(-2 * time.Hour), Last: now.Add(-5 * time.Minute),
		}}
		found := w.findings()
		if len(found) != 1 {
			t.Fatalf("%v: got %+v, want one finding", cause, found)
		}
		f := found[0]
		if f.Subject != subject || (f.Severity == trouble.Critical) != cause.IsLoss() || f.SinceMS != int64(w.Drops[0].First) ||
			!strings.Contains(f.Text, "3 messages, most recently 5 minutes ago") || !strings.HasSuffix(f.Command, " "+subject.Name) {
			t.Errorf("%v: got %+v", cause, f)
		}
		w.Queues, w.Topics = nil, nil
		if found := w.findings(); len(found) != 1 || found[0].Command != "" {
			t.Errorf("%v, after its subject was deleted: got %+v, want the finding without a command", cause, found)
		}
	}
}

func TestEventsForAMissingBusAreAFindingOfTheAccount(t *testing.T) {
	w := newWorld()
	w.Drops = []loss.Record{{Key: loss.Key{Cause: loss.NoSuchBus, Account: own}, Count: 3, First: now, Last: now}}
	want := trouble.Subject{Type: trouble.AccountSubject, Account: own, Name: own}
	if found := w.findings(); len(found) != 1 || found[0].Subject != want || !strings.Contains(found[0].Text, "event bus that does not exist") {
		t.Errorf("got %+v", found)
	}
}

func TestLostDeliveryNamesBothFailures(t *testing.T) {
	w := newWorld()
	w.Drops = []loss.Record{{
		Key:    loss.Key{Cause: loss.Undeliverable, Account: own, Name: "t"},
		Latest: loss.Delivery{Subscription: sns.SubscriptionID{1}, Outcome: sns.RetriesExhausted, DeadLettering: sns.QueueDenied},
	}}
	for _, part := range []string{":t:01000000-", sns.RetriesExhausted.String(), sns.QueueDenied.String()} {
		if text := w.findings()[0].Text; !strings.Contains(text, part) {
			t.Errorf("got %q, want %q in it", text, part)
		}
	}
}
