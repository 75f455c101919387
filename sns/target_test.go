package sns_test

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
)

func busKey(name string) sns.TopicKey { return key(target.TopicName(target.Events, name)) }

var groupKey = key(target.TopicName(target.Scheduler, "default"))

func arnOf(service, resource string) string {
	return "arn:aws:" + service + ":" + region + ":" + account + ":" + resource
}

func toQueue(name string) string    { return arnOf("sqs", name) }
func toTopic(name string) string    { return arnOf("sns", name) }
func toBus(name string) string      { return arnOf("events", "event-bus/"+name) }
func toFunction(name string) string { return arnOf("lambda", "function:"+name) }

// targetOf returns a target whose ID is derived from name and whose SourceARN is name.
func targetOf(name, destination string) target.Target {
	spec := target.Spec{ARN: destination, MaxRetries: target.MaxRetries, MaxAgeSeconds: target.MaxAgeSeconds}
	return target.Target{ID: target.NewID(name), SourceARN: name, Spec: spec}
}

func withDeadLetters(t target.Target) target.Target {
	t.DeadLetterARN = toQueue("dead")
	return t
}

// buses is a test fixture that drives a State and acts as its target owner, Outlet and storage quotas. Every bus except
// "missing" exists.
type buses struct {
	queues
	t     *testing.T
	state *sns.State
	index uint64
	now   sns.Time
	steps int // step budget per log entry; 0 for the default
	jobs  [2]int
	// version is the state version, or 0 for the newest.
	version uint32

	match    func(source, event string) target.Match // if nil, every event matches
	asked    int
	results  map[string][]target.Result // delivery results by SourceARN
	drained  []string
	remove   bool            // the value that TargetDrained returns
	full     map[string]bool // names of the queues that are full
	quotas   map[string]int  // limits on delivered copies by queue name; key "" is the account's limit
	observed []sns.Event
}

func newBuses(t *testing.T) *buses {
	t.Helper()
	return &buses{
		queues: queues{gone: map[string]bool{}}, t: t, state: sns.New(), now: start,
		results: map[string][]target.Result{}, full: map[string]bool{},
	}
}

func (*buses) DeniesRole(*target.Target, []byte) (bool, int) { return false, 0 }

func (*buses) DeniesPublish(target.Sender, string, string) (bool, int) { return false, 0 }
func (*buses) Exists(g target.Group) bool                              { return g.Name != "missing" }
func (*buses) ValidText(body []byte) bool                              { return utf8.Valid(body) }

func (b *buses) excess(queue string) int {
	quota, limited := b.quotas[queue]
	if !limited {
		return -1
	}
	for i := range b.copies {
		if queue == "" || b.copies[i].Queue.Name == queue {
			quota--
		}
	}
	return -quota
}

func (b *buses) AccountExcess(string) int        { return b.excess("") }
func (b *buses) QueueExcess(_, queue string) int { return max(b.excess(""), b.excess(queue)) }

func (b *buses) AccountFull(string) (quota int, full bool) { return b.quotas[""], b.excess("") >= 0 }

func (b *buses) AtQueueQuota(q sns.QueueARN) bool { return b.full[q.Name] || b.excess(q.Name) >= 0 }

func (b *buses) QueueFull(_ sns.TopicKey, q sns.QueueARN) bool {
	return b.AtQueueQuota(q) || b.excess("") >= 0
}

func (b *buses) Match(r target.Ref, e *target.Event) target.Match {
	b.asked++
	if b.match == nil {
		return target.Match{Matched: true}
	}
	return b.match(r.SourceARN, string(e.JSON))
}

func (b *buses) Finished(r target.Ref, result target.Result) {
	b.results[r.SourceARN] = append(b.results[r.SourceARN], result)
}

func (b *buses) Drained(r target.Ref) bool {
	b.drained = append(b.drained, r.SourceARN)
	return b.remove
}

func (b *buses) entry() sns.Moment {
	b.index++
	return sns.Moment{Index: b.index, Now: b.now, Version: cmp.Or(b.version, 6), Partition: "aws", Outlet: b, Owner: b, Quotas: b, Excess: b}
}

func (b *buses) try(c sns.Command) *sns.Error {
	_, events, err := b.state.Apply(b.entry(), c)
	b.observed = append(b.observed, events...)
	return err
}

func (b *buses) must(c sns.Command) {
	b.t.Helper()
	if err := b.try(c); err != nil {
		b.t.Fatalf("%T: %v", c, err)
	}
}

func (b *buses) wantError(code sns.Code, c sns.Command) {
	b.t.Helper()
	if err := b.try(c); err == nil || err.Code != code {
		b.t.Fatalf("%T: got %v, want %s", c, err, code)
	}
}

func (b *buses) put(bus string, t target.Target) {
	b.t.Helper()
	b.must(sns.PutTarget{Topic: busKey(bus), Config: t})
}

func (b *buses) subscribe(topic, queue string) {
	b.t.Helper()
	b.must(sns.CreateTopic{Topic: key(topic)})
	b.must(sns.Subscribe{
		Topic: key(topic), Subscription: sns.SubscriptionID(target.NewID(topic, queue)), Protocol: sns.SQS, Endpoint: toQueue(queue), Owner: account,
	})
}

func eventsFor(bus string, texts ...string) sns.PublishEvents {
	c := sns.PublishEvents{Topic: busKey(bus)}
	for _, text := range texts {
		c.Events = append(c.Events, sns.EventEntry{JSON: []byte(text)})
	}
	return c
}

func firing(text string, targets ...target.Target) sns.DeliverToTargets {
	c := sns.DeliverToTargets{Topic: groupKey}
	for _, t := range targets {
		c.Entries = append(c.Entries, sns.TargetEntry{Target: t, Body: []byte(text)})
	}
	return c
}

// tick applies one tick if one is due now.
func (b *buses) tick() bool {
	if at, ok := b.state.NextTick(); !ok || at > b.now {
		return false
	}
	b.observed = append(b.observed, b.state.Tick(b.entry())...)
	return true
}

func (b *buses) settle() {
	b.t.Helper()
	for n := 0; b.tick(); n++ {
		if n == 1_000_000 {
			b.t.Fatal("ticks never end")
		}
	}
}

func (b *buses) configure() {
	if b.steps > 0 {
		b.state.SetSteps(b.steps)
	}
	if b.jobs[0] > 0 {
		b.state.SetJobLimits(b.jobs[0], b.jobs[1])
	}
}

func (b *buses) encoded() []byte { return b.state.Freeze().AppendTo(nil) }

// restore replaces the state with one restored from its snapshot.
func (b *buses) restore() {
	b.t.Helper()
	before := b.encoded()
	var err error
	if b.state, err = sns.Thaw(before, 0); err != nil {
		b.t.Fatal(err)
	}
	if b.configure(); !bytes.Equal(before, b.encoded()) {
		b.t.Fatal("a restored state has another encoding")
	}
}

func (b *buses) message(body uint64) sns.Message {
	b.t.Helper()
	stored, err := sns.ParseStored(b.records[body-1])
	if err != nil {
		b.t.Fatal(err)
	}
	return stored.Message
}

func (b *buses) texts(queue string) (texts []string) {
	for i := range b.copies {
		if c := &b.copies[i]; c.Queue.Name == queue {
			texts = append(texts, string(b.message(c.Body).Text))
		}
	}
	return texts
}

func (b *buses) wantTexts(queue string, want ...string) {
	b.t.Helper()
	if got := b.texts(queue); !slices.Equal(got, want) {
		b.t.Errorf("queue %s has %.100q, want %q", queue, got, want)
	}
}

func (b *buses) wantFailure(source string, status target.Status, cause string) {
	b.t.Helper()
	got := b.results[source]
	if len(got) != 1 || got[0].Status != status || !strings.Contains(sns.Outcome(got[0].Cause).String(), cause) {
		b.t.Errorf("%s: got %+v, want status %d because of %q", source, got, status, cause)
	}
}

func (b *buses) stats(bus string) target.Stats {
	b.t.Helper()
	all := b.state.InternalTopics(target.Events)
	i := slices.IndexFunc(all, func(s target.Stats) bool { return s.Name == bus })
	if i < 0 {
		b.t.Fatalf("no bus %s", bus)
	}
	return all[i]
}

func (b *buses) pending() []sns.ListedJob {
	return b.state.Jobs(b.now, sns.JobQuery{Limit: sns.MaxReports}, nil).Jobs
}

func (b *buses) report(verdict sns.Verdict, jobs ...sns.ListedJob) {
	b.t.Helper()
	for i := range jobs {
		j := &jobs[i]
		b.must(sns.ReportAttempts{Reports: []sns.Report{{Subscription: j.Subscription, Job: j.Number, Attempt: j.Attempts, Verdict: verdict}}})
	}
}

func (b *buses) targetCount() int {
	return len(maps.Collect(b.state.Targets(sns.SubscriptionKey{})))
}

func TestTwoTargetsOnOneQueueShareTheEventsRecord(t *testing.T) {
	b := newBuses(t)
	b.subscribe("orders", "of-topic")
	b.put("orders", targetOf("one", toQueue("q")))
	b.put("orders", targetOf("two", toQueue("q")))
	b.restore()
	b.must(eventsFor("orders", "e"))
	b.wantTexts("q", "e", "e")
	b.wantTexts("of-topic")
	if len(b.records) != 1 || b.copies[0].Shape != sns.Raw || b.copies[0].Subscription == b.copies[1].Subscription {
		t.Errorf("got %d records and the copies %+v", len(b.records), b.copies)
	}
	b.must(sns.DeleteTopic{Topic: key("orders")})
	want := target.Stats{Group: target.Group{Service: target.Events, Account: account, Name: "orders"}, Targets: 2, Events: 1, Delivered: 2}
	if got := b.stats("orders"); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestBadBodyFailsOnlyItsTarget(t *testing.T) {
	b := newBuses(t)
	matches := map[string]target.Match{
		"invalid": {Invalid: true},
		"empty":   {Matched: true, Transformed: true},
		"large":   {Matched: true, Transformed: true, Body: make([]byte, target.MaxBodySize+1)},
		"binary":  {Matched: true, Transformed: true, Body: []byte("\xff")},
		"good":    {Matched: true, Transformed: true, Body: []byte("transformed")},
	}
	b.match = func(source, _ string) target.Match { return matches[source] }
	for _, name := range []string{"invalid", "empty", "large", "good"} {
		b.put("bus", withDeadLetters(targetOf(name, toQueue("q"))))
	}
	b.put("bus", targetOf("binary", toQueue("q")))
	b.must(eventsFor("bus", "event"))
	b.wantTexts("q") // the large body used up the entry's step budget
	b.settle()
	b.wantTexts("q", "transformed")
	b.wantTexts("dead", "event", "event", "event")
	b.wantFailure("large", target.DeadLettered, "too large")
	b.wantFailure("binary", target.Lost, "cannot accept")
}

func TestTopicTargetPublishesWithDistinctIDs(t *testing.T) {
	b := newBuses(t)
	b.subscribe("topic", "q")
	b.must(sns.CreateTopic{Topic: key("t.fifo"), Attributes: []sns.Attribute{{Name: sns.FifoTopic, Value: "true"}}})
	for name, topic := range map[string]string{"one": "topic", "two": "topic", "gone": "gone", "fifo": "t.fifo", "internal": busKey("bus").Name} {
		b.put("bus", targetOf(name, toTopic(topic)))
	}
	b.must(eventsFor("bus", "e", "e"))
	b.wantTexts("q", "e", "e", "e", "e")
	ids := map[sns.MessageID]bool{}
	for _, c := range b.copies {
		m := b.message(c.Body)
		if ids[m.ID] = true; m.TopicARN != toTopic("topic") || c.Shape != sns.Enveloped {
			t.Errorf("got a copy of shape %d from %s", c.Shape, m.TopicARN)
		}
	}
	if s := b.stats("bus"); len(ids) != 4 || s.Delivered != 4 || s.Failed != 6 {
		t.Errorf("got %d IDs and %+v", len(ids), s)
	}
}

func TestEventPassesBetweenBusesOnce(t *testing.T) {
	b := newBuses(t)
	b.put("a", targetOf("a-to-b", toBus("b")))
	b.put("a", targetOf("a-to-missing", toBus("missing")))
	b.put("b", withDeadLetters(targetOf("b-to-a", toBus("a"))))
	b.put("b", targetOf("b-to-queue", toQueue("q")))
	b.must(eventsFor("a", "e"))
	b.wantTexts("q", "e")
	b.wantTexts("dead", "e")
	b.wantFailure("b-to-a", target.DeadLettered, "another event bus")
	b.wantFailure("a-to-missing", target.Lost, "does not exist")

	b.must(firing("scheduled", targetOf("schedule", toBus("a")))) // a schedule's delivery is not a bus-to-bus hop
	b.wantTexts("q", "e", "scheduled")
	b.wantError(sns.NotFound, sns.PutTarget{Topic: busKey("missing"), Config: targetOf("t", toQueue("q"))})
}

func TestTenThousandTargetsAreServedOnceWithinTheStepBudget(t *testing.T) {
	const targets = 10_000
	b := newBuses(t)
	b.match = func(source, event string) target.Match {
		return target.Match{Matched: event == "all" || event == "first" && source == "0", Steps: 1}
	}
	for i := range targets {
		b.put("bus", targetOf(fmt.Sprint(i), toQueue("q")))
	}
	b.must(eventsFor("bus", "first", "none", "all"))
	for n := 0; n == 0 || b.tick(); n++ {
		if b.asked > sns.MaxSteps/2 {
			t.Fatalf("entry %d served %d targets at two steps each", n, b.asked)
		}
		if b.asked = 0; n%20 == 5 {
			b.restore()
		}
	}
	if s := b.stats("bus"); s.Unmatched != 1 || s.Delivered != targets+1 || len(b.copies) != targets+1 || len(b.results) != targets {
		t.Errorf("got %d copies for %d targets, and %+v", len(b.copies), len(b.results), s)
	}
}

// Each event is forwarded four times, so each bus reaches the limit at which the other bus must wait for it.
func TestCongestedBusesThatTargetEachOtherDrain(t *testing.T) {
	b := newBuses(t)
	b.steps = 8
	b.configure()
	b.subscribe("topic", "q")
	for i := range 30 {
		b.subscribe("topic", fmt.Sprint("other", i))
	}
	for bus, other := range map[string]string{"a": "b", "b": "a"} {
		for i := range 4 {
			b.put(bus, targetOf(fmt.Sprint(bus, i), toBus(other)))
		}
		b.put(bus, targetOf(bus+"-topic", toTopic("topic")))
	}
	accepted := 0
	for _, bus := range []string{"a", "b"} {
		for b.try(eventsFor(bus, "e")) == nil {
			accepted++
		}
	}
	most := [2]int{}
	for n := 0; b.tick(); n++ {
		most = [2]int{max(most[0], min(b.stats("a").Waiting, b.stats("b").Waiting)), max(most[1], b.state.Totals().Waiting)}
		if n%20_000 == 0 {
			b.restore()
		}
		if n > 500_000 {
			t.Fatal("the buses are deadlocked")
		}
	}
	if most != [2]int{2000, 2000} {
		t.Errorf("at most %v fan-outs waited in both buses and in the topic, want the limit", most)
	}
	if got := len(b.texts("q")); got != 5*accepted {
		t.Errorf("got %d messages for %d events, want five each", got, accepted)
	}
}

func TestFullQueueRejectsTheEventsThatWouldReachIt(t *testing.T) {
	for name, destination := range map[string]string{"queue": toQueue("q"), "topic": toTopic("topic"), "bus": toBus("next")} {
		t.Run(name, func(t *testing.T) {
			b := newBuses(t)
			b.match = func(_, event string) target.Match { return target.Match{Matched: event != "other"} }
			b.subscribe("topic", "q")
			b.put("next", targetOf("next", toTopic("topic")))
			b.put("bus", targetOf("t", destination))
			b.full["q"] = true
			b.must(eventsFor("bus", "fills"))
			b.restore()
			b.wantError(sns.OverLimit, eventsFor("bus", "other", "rejected"))
			b.wantError(sns.OverLimit, firing("rejected", targetOf("s1", toQueue("free")), targetOf("s2", destination)))
			b.must(eventsFor("bus", "other"))
			b.full["q"] = false
			b.must(eventsFor("bus", "later"))
			b.wantTexts("q", "fills", "later")
			b.wantTexts("free")
		})
	}
}

func TestFunctionTargetsWaitAtTheLimitWithoutBusyTicks(t *testing.T) {
	b := newBuses(t)
	b.jobs = [2]int{4, 2}
	b.configure()
	b.put("bus", targetOf("f", toFunction("f")))
	b.must(eventsFor("bus", "1", "2"))
	b.wantError(sns.Throttling, eventsFor("bus", "rejected"))
	b.report(sns.Succeeded, b.pending()...)

	b.must(eventsFor("bus", strings.Split("0123456789", "")...))
	b.settle()
	if s := b.stats("bus"); s.Pending != 8 || s.Waiting != 2 {
		t.Fatalf("got %+v", s)
	}
	b.wantError(sns.Throttling, firing("rejected", targetOf("s", toFunction("f"))))
	b.report(sns.Succeeded, b.pending()...)
	b.now = b.now.Add(time.Second)
	b.settle()
	b.report(sns.Succeeded, b.pending()...)
	if s := b.stats("bus"); s.Delivered != 12 || s.Failed != 0 || len(b.results["f"]) != 12 {
		t.Errorf("got %+v", s)
	}
}

func TestPendingDeliveriesStayWithTheirFunctionWhenATargetChanges(t *testing.T) {
	b := newBuses(t)
	b.put("bus", targetOf("t", toFunction("f")))
	b.must(eventsFor("bus", "before"))
	b.put("bus", targetOf("t", toQueue("q")))
	b.restore()
	b.must(eventsFor("bus", "after"))
	b.wantTexts("q", "after")
	jobs := b.pending()
	if len(jobs) != 1 || jobs[0].Protocol != sns.Lambda || jobs[0].Endpoint != toFunction("f") {
		t.Fatalf("got %+v", jobs)
	}
	b.report(sns.Succeeded, jobs...)
	b.restore()
	b.wantError(sns.InvalidParameter, sns.PauseSubscription{Subscription: jobs[0].Subscription, Paused: true})
}

func TestLateReportDoesNotEndADeliveryOfARecreatedBus(t *testing.T) {
	b := newBuses(t)
	b.put("bus", targetOf("t", toFunction("f")))
	b.must(eventsFor("bus", "old"))
	old := b.pending()
	b.must(sns.DeleteInternalTopic{Topic: busKey("bus")})
	if len(b.observed) != 1 || b.observed[0].Kind != sns.JobsDropped || b.state.StoredBy(account) != 0 {
		t.Errorf("got %+v", b.observed)
	}
	b.restore()
	b.put("bus", targetOf("t", toFunction("f")))
	b.must(eventsFor("bus", "new"))
	if b.report(sns.Succeeded, old...); len(b.pending()) != 1 {
		t.Error("the new delivery has ended")
	}
}

func TestScheduleHasASubscriptionOnlyWhileItIsNeeded(t *testing.T) {
	b := newBuses(t)
	want := func(targets, drained int) {
		t.Helper()
		if b.restore(); b.targetCount() != targets || len(b.drained) != drained {
			t.Fatalf("got %d targets and %d drained, want %d and %d", b.targetCount(), len(b.drained), targets, drained)
		}
	}
	b.gone["gone"] = true
	function := withDeadLetters(targetOf("function", toFunction("f")))
	b.must(firing("x", targetOf("queue", toQueue("q")), targetOf("lost", toQueue("gone"))))
	b.must(sns.PutTarget{Topic: groupKey, Config: function, Transient: true})
	want(0, 0)
	b.wantTexts("q", "x")
	b.wantFailure("lost", target.Lost, sns.QueueGone.String())

	b.must(firing("x", function, function))
	jobs := b.pending()
	b.report(sns.Succeeded, jobs[0])
	want(1, 0)
	b.must(sns.PauseSubscription{Subscription: jobs[1].Subscription, Paused: true})
	b.must(sns.DropJob{Subscription: jobs[1].Subscription, Job: jobs[1].Number})
	want(1, 1)
	b.must(sns.PauseSubscription{Subscription: jobs[1].Subscription})
	want(0, 1)

	b.must(firing("failed", function))
	b.report(sns.Permanent, b.pending()...)
	want(1, 2) // the subscription remains because it has a dead letter
	b.wantTexts("dead", "failed")
	b.remove = true
	b.must(firing("x", function))
	b.report(sns.Succeeded, b.pending()...)
	want(0, 3)

	b.must(firing("x", withDeadLetters(targetOf("dead", toQueue("gone")))))
	want(1, 3)
	b.must(sns.RemoveTarget{Topic: groupKey, ID: target.NewID("dead")})
	want(0, 3)
}

func TestInternalTopicServesAgainAfterAPanic(t *testing.T) {
	b := newBuses(t)
	b.put("default", targetOf("function", toFunction("f")))
	b.put("default", targetOf("queue", toQueue("q")))
	b.must(eventsFor("default", "dropped"))
	old := b.pending()
	b.must(sns.PauseSubscription{Subscription: old[0].Subscription, Paused: true})
	b.must(firing("dropped", targetOf("schedule", toFunction("f"))))
	for _, k := range []sns.TopicKey{busKey("default"), groupKey} {
		if events := b.state.Recover(b.entry(), k); len(events) != 1 || events[0].Jobs != 1 {
			t.Errorf("%s: got %+v", k.Name, events)
		}
	}
	b.restore()
	b.must(eventsFor("default", "served"))
	b.report(sns.Succeeded, old...)
	b.wantTexts("q", "dropped", "served")
	if jobs := b.pending(); len(jobs) != 1 || !jobs[0].Paused || !slices.Equal(b.drained, []string{"schedule"}) || b.targetCount() != 2 {
		t.Errorf("got %+v, and %q drained", jobs, b.drained)
	}
}

func TestSNSCommandsTreatAnInternalTopicAsMissing(t *testing.T) {
	b, empty := newBuses(t), newBuses(t)
	b.put("bus", targetOf("t", toFunction("f")))
	b.must(eventsFor("bus", "e"))
	k, id, before := busKey("bus"), sns.SubscriptionID(target.NewID("t")), b.encoded()
	for _, c := range []sns.Command{
		sns.CreateTopic{Topic: k},
		sns.DeleteTopic{Topic: k},
		sns.ListTopics{Account: account, Limit: 10},
		sns.GetTopicAttributes{Topic: k},
		sns.SetTopicAttributes{Topic: k},
		sns.ReplaceTopicPolicy{Topic: k},
		sns.TagResource{Topic: k},
		sns.UntagResource{Topic: k},
		sns.ListTagsForResource{Topic: k},
		sns.PutDataProtectionPolicy{Topic: k},
		sns.GetDataProtectionPolicy{Topic: k},
		sns.PublishBatch{Topic: k, Entries: make([]sns.PublishEntry, 1), Urgent: true},
		sns.Subscribe{Topic: k, Protocol: sns.SQS, Endpoint: toQueue("q"), Owner: account},
		sns.ConfirmSubscription{Topic: k},
		sns.Unsubscribe{Topic: k, Subscription: id, Signed: true},
		sns.UnsubscribeByLink{Topic: k, Subscription: id},
		sns.GetSubscriptionAttributes{Topic: k, Subscription: id},
		sns.SetSubscriptionAttributes{Topic: k, Subscription: id},
		sns.ListSubscriptions{Account: account, Limit: 10},
		sns.ListSubscriptions{Limit: 10},
		sns.ListSubscriptionsByTopic{Topic: k, Limit: 10},
	} {
		got, _, gotErr := b.state.Apply(b.entry(), c)
		want, _, wantErr := empty.state.Apply(empty.entry(), c)
		if !reflect.DeepEqual(got, want) || !reflect.DeepEqual(gotErr, wantErr) || !bytes.Equal(before, b.encoded()) {
			t.Errorf("%T: got %+v, %v; want %+v, %v, and no change", c, got, gotErr, want, wantErr)
		}
	}
	s := b.state
	_, _, described := s.Describe(k, sns.SubscriptionPlace{}, 10)
	_, hasPolicy := s.Policy(k)
	listed := len(s.Census()) + len(s.JobCensus()) + len(s.Checkups(sns.TopicKey{}, 10, 10)) + s.Totals().Topics + s.Totals().Confirmed + s.Receivers(k)
	if s.HasTopics() || s.Has(k) || described || hasPolicy || listed > 0 {
		t.Error("a read method sees the internal topic")
	}
	at := b.entry()
	at.MaxTopics = 1
	if _, _, err := s.Apply(at, sns.CreateTopic{Topic: key("first")}); err != nil {
		t.Errorf("the internal topic counts against the quota: %v", err)
	}
}

func TestTargetCommandsDoNotReachSNSTopics(t *testing.T) {
	b := newBuses(t)
	b.subscribe("topic", "q")
	k, before := key("topic"), b.encoded()
	b.must(sns.DeleteInternalTopic{Topic: k})
	b.must(sns.RemoveTarget{Topic: k, ID: target.NewID("topic", "q")})
	b.wantError(sns.NotFound, sns.PutTarget{Topic: k, Config: targetOf("t", toQueue("q"))})
	b.wantError(sns.NotFound, sns.DeliverToTargets{Topic: k})
	b.wantError(sns.InvalidParameter, sns.PutTarget{Topic: busKey("bus"), Config: targetOf("t", arnOf("kinesis", "stream/s"))})
	if !bytes.Equal(before, b.encoded()) {
		t.Error("the state has changed")
	}
}
