package sns_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/sns"
)

const overshoot = 1000

// consume drains the queues until all fan-outs are finished. It returns the message texts by queue, and the peak number
// of stored messages.
func (b *buses) consume() (texts map[string][]string, most int) {
	texts = map[string][]string{}
	for b.settle(); len(b.copies) > 0; b.settle() {
		for _, c := range b.copies {
			texts[c.Queue.Name] = append(texts[c.Queue.Name], string(b.message(c.Body).Text))
		}
		most, b.copies, b.now = max(most, len(b.copies)), nil, b.now.Add(time.Second)
		b.restore()
	}
	return texts, most
}

func TestAcceptedEventExceedsAQuotaOnlyByTheOvershoot(t *testing.T) {
	const quota, forwards, targets = 10, 60, 60
	for name, limited := range map[string]string{"account": "", "queue": "q"} {
		for _, via := range []string{"bus", "topic"} {
			t.Run(name+" via "+via, func(t *testing.T) {
				b := newBuses(t)
				b.quotas = map[string]int{limited: quota}
				b.subscribe("topic", "q")
				for i := range forwards {
					b.put("first", targetOf(fmt.Sprint("forward", i), toBus("second")))
				}
				for i := range targets {
					b.put("second", targetOf(fmt.Sprint(i), map[string]string{"bus": toQueue("q"), "topic": toTopic("topic")}[via]))
				}
				b.must(eventsFor("first", "e"))
				if texts, most := b.consume(); len(texts["q"]) != forwards*targets || most > quota+overshoot+1 {
					t.Errorf("got %d messages, at most %d at once; want %d, at most %d", len(texts["q"]), most, forwards*targets, quota+overshoot+1)
				}
			})
		}
	}
}

func TestUnfinishedPublishesWaitForTheirAccountsQuota(t *testing.T) {
	const queues = 3000
	b := newBuses(t)
	b.quotas = map[string]int{"": 10}
	for i := range queues {
		b.subscribe("topic", fmt.Sprint(i))
	}
	b.must(publishTo("topic"))
	if texts, most := b.consume(); len(texts) != queues || most > 10+overshoot+sns.MaxSteps {
		t.Errorf("got messages in %d of %d queues, at most %d at once", len(texts), queues, most)
	}
}

func TestEventsForOtherTargetsOvertakeThoseThatWait(t *testing.T) {
	b := newBuses(t)
	b.match = func(source, event string) target.Match {
		return target.Match{Matched: strings.HasPrefix(event, source)}
	}
	b.put("bus", targetOf("full", toQueue("full")))
	b.put("bus", targetOf("other", toQueue("other")))
	b.quotas = map[string]int{"full": -overshoot} // as if an operator had lowered the quota
	b.must(eventsFor("bus", "full1", "other1", "full2", "full3"))
	b.settle()
	b.wantError(sns.OverLimit, eventsFor("bus", "full4"))
	b.must(eventsFor("bus", "other2"))
	b.settle()
	b.wantTexts("other", "other1", "other2")
	b.wantTexts("full")

	b.restore()
	b.asked, b.now = 0, b.now.Add(time.Second)
	if b.settle(); b.asked != 0 {
		t.Errorf("waiting events were matched %d more times", b.asked)
	}
	b.quotas, b.now = nil, b.now.Add(time.Second)
	b.settle()
	b.wantTexts("full", "full1", "full2", "full3")
}

func TestTargetsThatNoLongerMatchDoNotBlockTheirBus(t *testing.T) {
	b := newBuses(t)
	for i := range 40 {
		b.put("bus", targetOf(fmt.Sprint(i), toQueue("full")))
	}
	b.put("bus", targetOf("other", toQueue("other")))
	b.quotas = map[string]int{"full": 1}
	b.must(eventsFor("bus", "first"))
	b.wantError(sns.OverLimit, eventsFor("bus", "rejected"))

	b.match = func(source, _ string) target.Match { return target.Match{Matched: source == "other"} }
	b.quotas["other"] = 2
	b.must(eventsFor("bus", "second"))
	b.wantError(sns.OverLimit, eventsFor("bus", "rejected")) // the bus had space to record "other" as a full target
	b.wantTexts("other", "first", "second")
}

func (b *buses) subscribeFunction(topic sns.TopicKey, attributes ...sns.Attribute) {
	b.t.Helper()
	b.must(sns.CreateTopic{Topic: topic})
	b.must(sns.Subscribe{
		Topic: topic, Subscription: sns.SubscriptionID(target.NewID(topic.Account, topic.Name)), Protocol: sns.Lambda,
		Endpoint: strings.Replace(toFunction("f"), account, topic.Account, 1), Owner: topic.Account, Attributes: attributes,
	})
}

func TestFullSubscriptionBehindATopicTargetLosesNoEvent(t *testing.T) {
	const limit, targets, events = 100, 300, 10
	b := newBuses(t)
	b.jobs = [2]int{1_000_000, limit}
	b.configure()
	b.subscribeFunction(key("topic"), sns.Attribute{Name: sns.FilterPolicyScope, Value: "MessageBody"}, sns.Attribute{Name: sns.FilterPolicyAttribute, Value: `{"a":[1]}`})
	for i := range targets {
		b.put("bus", targetOf(fmt.Sprint(i), toTopic("topic")))
	}
	b.must(eventsFor("bus", slices.Repeat([]string{`{"a":1}`}, events)...))
	b.settle()
	if got := b.state.JobCount(); got < limit || got > limit+overshoot+1 {
		t.Errorf("got %d pending deliveries, with a limit of %d", got, limit)
	}
	b.restore()
	b.wantError(sns.Throttling, eventsFor("bus", `{"a":1}`))
	b.wantError(sns.Throttling, firing(`{"a":1}`, targetOf("schedule", toTopic("topic"))))
	b.must(firing(`{"a":2}`, targetOf("schedule", toTopic("topic"))))

	delivered := 0
	for ; len(b.pending()) > 0; b.settle() {
		delivered += len(b.pending())
		b.report(sns.Succeeded, b.pending()...)
		b.now = b.now.Add(time.Second)
	}
	if lost := slices.ContainsFunc(b.observed, func(e sns.Event) bool { return e.Kind == sns.DeliveryFailed }); lost || delivered != targets*events {
		t.Errorf("got %d of %d deliveries; failures: %t", delivered, targets*events, lost)
	}
}

func TestPendingDeliveriesOfOneAccountDoNotThrottleAnother(t *testing.T) {
	const total, share = 100, 5
	b := newBuses(t)
	b.jobs = [2]int{total, 1_000_000}
	b.configure()
	large, small := publishTo("topic"), publishTo("topic")
	small.Topic.Account = "222222222222"
	accepted := func(c sns.PublishBatch) (n int) {
		for b.subscribeFunction(c.Topic); b.try(c) == nil; {
			n++
		}
		return n
	}
	if first, second := accepted(large), accepted(small); first != total || second != share {
		t.Errorf("the accounts could publish %d and %d messages, want %d and %d", first, second, total, share)
	}
}

func TestUnfinishedPublishesOfOneAccountDoNotThrottleAnother(t *testing.T) {
	b := newBuses(t)
	b.steps = 1
	b.configure()
	entry := sns.PublishEntry{Size: 1, Content: sns.AppendMessage(nil, &sns.Message{Text: make([]byte, 50<<20)})}
	for i := range 4 {
		b.subscribe(fmt.Sprint(i), "one")
		b.subscribe(fmt.Sprint(i), "two")
		b.must(sns.PublishBatch{Topic: key(fmt.Sprint(i)), Entries: []sns.PublishEntry{entry}})
	}
	c := publishTo("idle")
	b.must(sns.CreateTopic{Topic: c.Topic})
	b.wantError(sns.Throttling, c)
	c.Topic.Account = "222222222222"
	b.must(sns.CreateTopic{Topic: c.Topic})
	b.must(c)
}

func TestEventsOvertakeNoneAtAFIFOQueueOrABus(t *testing.T) {
	b := newBuses(t)
	b.match = func(source, event string) target.Match { return target.Match{Matched: strings.Contains(event, source)} }
	fifo := targetOf("B", toQueue("ordered.fifo"))
	fifo.GroupID = "g"
	b.put("bus", targetOf("A", toQueue("full")))
	b.put("bus", fifo)
	b.put("bus", targetOf("C", toBus("second")))
	b.put("second", targetOf("C", toQueue("behind")))
	b.quotas = map[string]int{"full": -overshoot}
	for _, event := range []string{"1:ABC", "2:B", "3:C"} {
		b.must(eventsFor("bus", event))
		b.settle()
		b.restore()
	}
	b.quotas, b.now = nil, b.now.Add(time.Second)
	b.settle()
	b.wantTexts("ordered.fifo", "1:ABC", "2:B")
	b.wantTexts("behind", "1:ABC", "3:C")
}

func TestUrgentPublishOvertakesThoseThatWaitForAQuota(t *testing.T) {
	b := newBuses(t)
	b.quotas = map[string]int{"": 10}
	for i := range 3 * overshoot {
		b.subscribe("topic", fmt.Sprint(i))
	}
	b.must(publishTo("topic"))
	b.settle()
	alarm := publishTo("topic")
	alarm.Urgent = true
	b.must(alarm)
	b.restore()
	b.settle()
	if first, last := len(b.texts("0")), len(b.texts(fmt.Sprint(3*overshoot-1))); first != 2 || last != 1 {
		t.Errorf("the first queue has %d messages and the last %d, want 2 and 1", first, last)
	}
}

func TestForwardedEventsThatWaitTakeBoundedMemory(t *testing.T) {
	const buses, size, bound = 100, 250_000, 9 << 20
	b := newBuses(t)
	for i := range buses {
		name := fmt.Sprint("bus", i)
		b.put("first", targetOf(name, toBus(name)))
		b.put(name, targetOf("to "+name, toQueue("full")))
	}
	b.quotas = map[string]int{"full": -overshoot}
	b.must(eventsFor("first", strings.Repeat("x", size)))
	b.settle()
	if held := b.state.Usage().Total()[usage.Unfinished].Memory; held < size || held > bound {
		t.Errorf("one event holds %d bytes, want at most %d", held, bound)
	}
	b.quotas, b.now = nil, b.now.Add(time.Second)
	b.settle()
	if got := len(b.texts("full")); got != buses {
		t.Errorf("got %d of %d copies", got, buses)
	}
}

func TestDeletedBusDoesNotCountTheDropsOfRemovedTargetsAgain(t *testing.T) {
	b := newBuses(t)
	full := targetOf("A", toQueue("full"))
	b.put("bus", full)
	b.quotas = map[string]int{"full": -overshoot}
	b.must(eventsFor("bus", "1", "2"))
	b.must(sns.RemoveTarget{Topic: busKey("bus"), ID: full.ID})
	b.must(sns.DeleteInternalTopic{Topic: busKey("bus")})
	dropped := 0
	for _, e := range b.observed {
		if e.Kind == sns.JobsDropped {
			dropped += e.Jobs
		}
	}
	if dropped != 2 {
		t.Errorf("got %d drops, want 2", dropped)
	}
}

func TestUrgentPublishOvertakesThoseThatWaitForPendingDeliveries(t *testing.T) {
	b := newBuses(t)
	b.steps, b.jobs = 1, [2]int{1, 1_000_000}
	b.configure()
	b.subscribeFunction(key("topic"))
	b.subscribe("topic", "on-call")
	b.must(firing("e", slices.Repeat([]target.Target{targetOf("schedule", toTopic("topic"))}, 5)...))
	b.settle()
	before := len(b.texts("on-call"))
	alarm := publishTo("topic")
	alarm.Urgent = true
	b.must(alarm)
	b.settle()
	if slices.ContainsFunc(b.observed, func(e sns.Event) bool { return e.Kind == sns.DeliveryFailed }) {
		t.Error("the publish has failed for too many pending deliveries")
	}
	if got := len(b.texts("on-call")); before == 5 || got != before+1 {
		t.Errorf("the queue has %d messages after %d, want one more, while other publishes wait", got, before)
	}
}

func TestOneWaitingBusDoesNotStopForwardingToAnother(t *testing.T) {
	b := newBuses(t)
	for i := range 50 {
		b.put("first", targetOf(fmt.Sprint(i), toBus("stuck")))
	}
	b.put("stuck", targetOf("full", toQueue("full")))
	b.put("second", targetOf("forward", toBus("healthy")))
	b.put("healthy", targetOf("free", toQueue("free")))
	b.quotas = map[string]int{"full": -overshoot}
	b.must(eventsFor("first", strings.Repeat("x", 250_000)))
	b.settle()
	b.must(eventsFor("second", "e"))
	b.settle()
	b.wantTexts("free", "e")
}

func TestUrgentEventAndItsCopiesDoNotWaitForQuotas(t *testing.T) {
	for _, limited := range []string{"", "q"} {
		for _, destination := range []string{toQueue("q"), toTopic("topic"), toBus("second")} {
			b := newBuses(t)
			b.subscribe("topic", "q")
			b.put("first", targetOf("A", destination))
			b.put("second", targetOf("B", toQueue("q")))
			b.quotas = map[string]int{limited: -overshoot}
			urgent := eventsFor("first", "1", "2", "3")
			urgent.Admission = target.Urgent
			b.must(urgent)
			b.settle()
			if got := len(b.texts("q")); got != 3 {
				t.Errorf("quota of %q, target %s: got %d messages, want 3", limited, destination, got)
			}
		}
	}
}

func TestEventDroppedWithItsTargetIsNotUnmatched(t *testing.T) {
	b := newBuses(t)
	full := targetOf("A", toQueue("full"))
	b.put("bus", full)
	b.quotas = map[string]int{"full": -overshoot}
	b.must(eventsFor("bus", "1"))
	b.must(sns.RemoveTarget{Topic: busKey("bus"), ID: full.ID})
	b.now = b.now.Add(time.Second)
	b.settle()
	if s := b.stats("bus"); s.Unmatched != 0 || b.state.StoredBy(account) != 0 {
		t.Errorf("got %+v, want no unmatched event and nothing stored", s)
	}
}
