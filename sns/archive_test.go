package sns_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"holdfast.internal/sns"
)

const day = 24 * time.Hour

// archiveRig is a test fixture: a State with one topic whose archive retains messages for a day.
type archiveRig struct {
	t         *testing.T
	state     *sns.State
	outlet    *queues
	topic     sns.TopicKey
	now       sns.Time
	published int
}

func newArchiveRig(t *testing.T) *archiveRig {
	g := &archiveRig{t: t, state: sns.New(), outlet: &queues{gone: map[string]bool{}}, now: start}
	g.create("t.fifo")
	return g
}

func archivePolicy(days int) sns.Attribute {
	if days == 0 {
		return sns.Attribute{Name: sns.ArchivePolicy}
	}
	return sns.Attribute{Name: sns.ArchivePolicy, Value: fmt.Sprintf(`{"MessageRetentionPeriod":%d}`, days)}
}

// replayPolicy returns a ReplayPolicy attribute for the given time range, without an EndingPoint if to is 0.
func replayPolicy(from, to sns.Time) sns.Attribute {
	point := func(t sns.Time) string { return time.UnixMilli(int64(t)).UTC().Format(time.RFC3339Nano) }
	text := `{"PointType":"Timestamp","StartingPoint":"` + point(from)
	if to != 0 {
		text += `","EndingPoint":"` + point(to)
	}
	return sns.Attribute{Name: sns.ReplayPolicy, Value: text + `"}`}
}

func (g *archiveRig) moment() sns.Moment { return sns.Moment{Now: g.now, Outlet: g.outlet} }

func (g *archiveRig) try(c sns.Command) *sns.Error {
	_, _, err := g.state.Apply(g.moment(), c)
	return err
}

func (g *archiveRig) do(c sns.Command) {
	g.t.Helper()
	if err := g.try(c); err != nil {
		g.t.Fatalf("%+v: %v", c, err)
	}
}

func (g *archiveRig) create(name string) {
	g.topic = key(name)
	g.do(sns.CreateTopic{Topic: g.topic, Attributes: []sns.Attribute{archivePolicy(1), {Name: sns.FifoTopic, Value: "true"}}})
}

// subscriber returns a command that subscribes the queue q<n>.fifo.
func (g *archiveRig) subscriber(n int, attributes ...sns.Attribute) sns.Subscribe {
	return sns.Subscribe{
		Topic: g.topic, Subscription: sns.SubscriptionID{byte(n)}, Protocol: sns.SQS, Owner: account,
		Endpoint: fmt.Sprintf("arn:aws:sqs:us-east-1:000000000000:q%d.fifo", n), Attributes: attributes,
	}
}

func (g *archiveRig) set(n int, a sns.Attribute) sns.SetSubscriptionAttributes {
	return sns.SetSubscriptionAttributes{Topic: g.topic, Subscription: sns.SubscriptionID{byte(n)}, Attribute: a}
}

// publish publishes n messages. The group ID and the attribute "rest" of each are its number modulo 3.
func (g *archiveRig) publish(n int) {
	for range n {
		g.published++
		m := sns.Message{Text: []byte("text"), GroupID: fmt.Sprint(g.published % 3), DeduplicationID: "same"}
		m.Attributes = []sns.MessageAttribute{{Name: "rest", DataType: "String", Value: []byte(m.GroupID)}}
		e := sns.PublishEntry{Size: len(m.Text), GroupID: m.GroupID, DeduplicationID: m.DeduplicationID, Content: sns.AppendMessage(nil, &m)}
		g.do(sns.PublishBatch{Topic: g.topic, Entries: []sns.PublishEntry{e}})
	}
}

// tick applies ticks until none is due, and returns how many it applied.
func (g *archiveRig) tick() (ticks int) {
	for at, ever := g.state.NextTick(); ever && at <= g.now; at, ever = g.state.NextTick() {
		if ticks++; ticks > 10_000 {
			g.t.Fatal("ticks do not end")
		}
		g.state.Tick(g.moment())
	}
	return ticks
}

// readStep builds a ReplayStep of at most n messages, as the leader does.
func readStep(t *testing.T, s *sns.State, outlet *queues, replay sns.ReplayKey, n int) sns.ReplayStep {
	t.Helper()
	plan := s.PlanReplay(replay)
	if plan == nil {
		t.Fatal("the replay does not run")
	}
	for _, body := range plan.Bodies[:min(n, len(plan.Bodies))] {
		if err := plan.Add(outlet.records[body-1]); err != nil {
			t.Fatal(err)
		}
	}
	return plan.Step
}

// step returns the next ReplayStep of the first active replay.
func (g *archiveRig) step() sns.ReplayStep {
	return readStep(g.t, g.state, g.outlet, g.state.Replays()[0], sns.MaxReplayStep)
}

// A replay must catch up even if new publishes arrive between reading each step and applying it.
func TestReplayReachesTheEndOfABusyTopic(t *testing.T) {
	g := newArchiveRig(t)
	g.publish(2000)
	g.do(g.subscriber(0, replayPolicy(start, 0)))
	for steps := 0; len(g.state.Replays()) > 0; steps++ {
		step, before := g.step(), len(g.outlet.copies)
		g.publish(200)
		g.do(step)
		if n := len(g.outlet.copies) - before; n > sns.MaxReplayStep || steps > 10 {
			t.Fatalf("step %d made %d copies", steps, n)
		}
	}
	g.publish(1)
	for i, c := range g.outlet.copies {
		if c.Body != uint64(i+1) || c.GroupID != fmt.Sprint((i+1)%3) {
			t.Fatalf("copy %d: got %+v", i, c)
		}
	}
	if len(g.outlet.copies) != g.published {
		t.Errorf("got %d copies, want %d", len(g.outlet.copies), g.published)
	}
}

func TestReplayFollowsANewFilterPolicy(t *testing.T) {
	g := newArchiveRig(t)
	g.publish(3)
	g.do(g.subscriber(0, replayPolicy(start, 0)))
	g.publish(3)
	stale := g.step()
	g.do(g.set(0, sns.Attribute{Name: sns.FilterPolicyAttribute, Value: `{"rest":["2"]}`}))
	g.do(stale)
	g.do(g.step())
	if got := g.outlet.copies; len(got) != 2 || got[0].Body != 2 || got[1].Body != 5 {
		t.Errorf("got %+v, want messages 2 and 5", got)
	}
}

func TestArchiveIsTrimmedInBoundedTicks(t *testing.T) {
	g := newArchiveRig(t)
	g.state.SetSteps(10)
	g.publish(40_000)
	g.now = g.now.Add(day)
	g.publish(1)
	if ticks := g.tick(); ticks != 0 {
		t.Errorf("got %d ticks before anything has expired", ticks)
	}
	g.now = g.now.Add(6 * time.Minute)
	if ticks := g.tick(); ticks < 2 || g.state.Archived() != 1 {
		t.Errorf("got %d messages after %d ticks, want 1 after several", g.state.Archived(), ticks)
	}
}

func TestReplayLimit(t *testing.T) {
	g := newArchiveRig(t)
	g.publish(1)
	for n := range sns.MaxReplays {
		g.do(g.subscriber(n, replayPolicy(start, 0)))
	}
	g.do(g.set(0, replayPolicy(start, 0))) // replacing an active replay is allowed at the limit
	g.create("u.fifo")
	if err := g.try(g.subscriber(0, replayPolicy(start, 0))); err == nil || err.Code != sns.ReplayLimitExceeded {
		t.Fatalf("got %v, want ReplayLimitExceeded", err)
	}
	g.do(g.step())
	g.do(g.subscriber(0, replayPolicy(start, 0)))
}

func TestAccountKeepsItsShareOfReplays(t *testing.T) {
	g := newArchiveRig(t)
	g.publish(1)
	for n := range sns.MaxReplays {
		g.do(g.subscriber(n, replayPolicy(start, 0)))
	}
	g.topic.Account = "222222222222"
	g.do(sns.CreateTopic{Topic: g.topic, Attributes: []sns.Attribute{archivePolicy(1), {Name: sns.FifoTopic, Value: "true"}}})
	g.publish(1)
	at := g.moment()
	at.Version = 6
	for n := range 6 {
		if _, _, err := g.state.Apply(at, g.subscriber(n, replayPolicy(start, 0))); (err == nil) != (n < 5) {
			t.Errorf("replay %d: got %v, want five to start", n, err)
		}
	}
}

func TestReplayDeduplicationIDFitsAQueue(t *testing.T) {
	long := strings.Repeat("x", sns.MaxIDLength)
	if a, b := sns.ReplayDeduplicationID(long, 1, 1), sns.ReplayDeduplicationID(long, 1, 2); a == b || len(a) > sns.MaxIDLength {
		t.Errorf("got %q and %q", a, b)
	}
}

// A damaged topic's ArchivePolicy cannot be removed, so the policy must not prevent deleting the topic.
func TestDamagedTopicWithArchiveCanBeDeleted(t *testing.T) {
	g := newArchiveRig(t)
	g.publish(1)
	g.do(g.subscriber(0, replayPolicy(start, 0)))
	g.state.Damage(g.topic)
	if got := g.state.Replays(); len(got) != 0 {
		t.Errorf("got replays %v", got)
	}
	g.do(sns.DeleteTopic{Topic: g.topic})
}

// Thaw must either reject a snapshot with one corrupted byte or return a state whose replays terminate.
func TestThawRefusesBrokenArchives(t *testing.T) {
	g := newArchiveRig(t)
	g.publish(3)
	g.do(g.subscriber(0, replayPolicy(start, 0)))
	g.publish(2)
	encoded := g.state.Freeze().AppendTo(nil)
	for i := range 3 * len(encoded) {
		changed := bytes.Clone(encoded)
		changed[i/3] ^= []byte{1, 8, 0x80}[i%3]
		var err error
		if g.state, err = sns.Thaw(changed, 0); err != nil {
			continue
		}
		for _, replay := range g.state.Replays() {
			plan := g.state.PlanReplay(replay)
			for range plan.Bodies {
				plan.Skip()
			}
			g.do(plan.Step)
		}
		if _, err := sns.Thaw(g.state.Freeze().AppendTo(nil), 0); err != nil || len(g.state.Replays()) > 0 {
			t.Fatalf("byte %d changed: got replays %v, error %v", i/3, g.state.Replays(), err)
		}
	}
}
