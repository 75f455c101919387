package sns_test

import (
	"bytes"
	"fmt"
	"testing"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
)

func TestOnlyEventsThatMatchNoTargetAreUnmatched(t *testing.T) {
	b := newBuses(t)
	b.gone["gone"] = true
	b.match = func(_, event string) target.Match {
		return target.Match{Matched: event == "fails", Invalid: event == "undecided"}
	}
	b.must(eventsFor("bus", "before any target"))
	b.put("bus", targetOf("t", toQueue("gone")))
	b.must(eventsFor("bus", "fails", "undecided", "other"))
	b.restore()
	if s := b.stats("bus"); s.Events != 4 || s.Unmatched != 2 || s.Failed != 2 {
		t.Errorf("got %+v", s)
	}
}

func TestDeliverToTargetsIsAllOrNothing(t *testing.T) {
	b := newBuses(t)
	b.jobs, b.full["full"] = [2]int{4, 1}, true
	b.configure()
	b.subscribe("topic", "q")
	busy := targetOf("busy", toFunction("f"))
	b.must(firing("first", busy))
	b.put("bus", targetOf("t", toQueue("q")))
	before := b.encoded()
	for code, last := range map[sns.Code]target.Target{
		sns.Throttling: busy, sns.OverLimit: targetOf("full", toQueue("full")), sns.InvalidParameter: targetOf("bad", "no ARN"),
	} {
		b.wantError(code, firing("rejected",
			targetOf("queue", toQueue("q")), targetOf("topic", toTopic("topic")), targetOf("bus", toBus("bus")), targetOf("function", toFunction("g")), last))
		if !bytes.Equal(before, b.encoded()) || len(b.records) != 1 || len(b.results) > 0 {
			t.Errorf("%s: a rejected command has had an effect", code)
		}
	}
}

// Each event is forwarded four times to a slower bus, which would hold over 200 MiB without a limit.
func TestLargeForwardedEventsWaitWithinTheMemoryLimit(t *testing.T) {
	t.Run("version 5", func(t *testing.T) { forwardLargeEvents(t, 5, 128) })
	t.Run("version 6", func(t *testing.T) { forwardLargeEvents(t, 6, 65) })
}

// forwardLargeEvents forwards 1 MiB events between buses, and expects up to limit of them to be waiting at once.
func forwardLargeEvents(t *testing.T, version uint32, limit int) {
	t.Helper()
	b := newBuses(t)
	b.version, b.steps = version, 2
	b.configure()
	for i := range 4 {
		b.put("a", targetOf(fmt.Sprint("forward", i), toBus("b")))
	}
	for i := range 20 {
		b.put("b", targetOf(fmt.Sprint("queue", i), toQueue("q")))
	}
	event, accepted, most := sns.PublishEvents{Topic: busKey("a"), Events: []sns.EventEntry{{JSON: make([]byte, 1<<20)}}}, 0, 0
	for b.try(event) == nil {
		accepted++
	}
	for b.tick() {
		most = max(most, b.stats("a").Waiting+b.stats("b").Waiting)
		clear(b.records)
	}
	if most != limit || len(b.copies) != accepted*4*20 {
		t.Errorf("up to %d events waited, want %d; got %d copies of %d events", most, limit, len(b.copies), accepted)
	}
}

// panicking is an Outlet that panics on every delivery.
type panicking struct{ *buses }

func (panicking) Deliver(*sns.Copy) (sns.Outcome, int) { panic("planted") }

func TestPanicInADestinationTopicDoesNotCostTheBusItsWork(t *testing.T) {
	for _, c := range []sns.Command{eventsFor("bus", "e"), firing("e", targetOf("schedule", toTopic("topic")))} {
		b := newBuses(t)
		b.put("bus", targetOf("function", toFunction("f")))
		b.must(eventsFor("bus", "pending"))
		b.subscribe("topic", "q")
		b.put("bus", targetOf("topic", toTopic("topic")))
		func() {
			defer func() { _ = recover() }()
			at := b.entry()
			at.Outlet = panicking{b}
			_, _, _ = b.state.Apply(at, c)
		}()
		if got := b.state.Concerned(c); got != key("topic") {
			t.Fatalf("%T: the panic is blamed on %v", c, got)
		}
		b.state.Recover(b.entry(), key("topic"))
		b.must(eventsFor("bus", "later"))
		b.wantFailure("topic", target.Lost, "damaged")
		if jobs := b.pending(); len(jobs) < 2 || jobs[0].Number != 1 {
			t.Errorf("%T: got %+v", c, jobs)
		}
	}
}
