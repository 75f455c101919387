package sns_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"holdfast.internal/sns"
)

// expectedCopy is a message that a subscription should receive.
type expectedCopy struct {
	sequence int
	at       sns.Time
	replayed bool
}

// modelReader models a subscription as the list of messages it should receive next, without a replay cursor.
type modelReader struct {
	todo     []expectedCopy
	end      sns.Time // the replay's EndingPoint; 0 for none
	filtered bool     // the filter passes only every third message
}

func (r *modelReader) wants(m expectedCopy) bool { return !r.filtered || m.sequence%3 == 0 }

// stop ends the replay: it drops the replayed copies from todo, but keeps the first-time deliveries.
func (r *modelReader) stop() {
	r.todo, r.end = slices.DeleteFunc(r.todo, func(m expectedCopy) bool { return m.replayed }), 0
}

// replayModel applies random commands to a State, and checks each delivered copy against readers.
type replayModel struct {
	*archiveRig
	*rand.Rand
	crowded bool // use so small a step budget that fan-outs continue in ticks
	days    int
	begins  sns.Time
	archive []expectedCopy
	readers [4]modelReader
	steps   []sns.ReplayStep // recent replay steps, to be applied late, twice or never
	ids     map[string]bool  // deduplication IDs that replays have used
}

// TestReplayModel checks that each subscription gets exactly its messages, in order, in its
// queue or its dead-letter queue, whatever happens during a replay.
func TestReplayModel(t *testing.T) {
	for seed := range uint64(20) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			g := &replayModel{
				archiveRig: newArchiveRig(t), Rand: rand.New(rand.NewPCG(seed, 0)), crowded: seed%2 == 0, days: 1, begins: start, ids: map[string]bool{},
			}
			for n := range g.readers {
				g.subscribeAnew(n)
			}
			for range 40 {
				g.thaw()
				frozen := g.state.Freeze()
				before := frozen.AppendTo(nil)
				for range 25 {
					g.act()
					g.check()
				}
				if !bytes.Equal(before, frozen.AppendTo(nil)) {
					t.Fatal("a frozen state has changed")
				}
			}
			g.finish()
		})
	}
}

func (g *replayModel) thaw() {
	var err error
	if g.state, err = sns.Thaw(g.state.Freeze().AppendTo(nil), 0); err != nil {
		g.t.Fatal(err)
	}
	if g.crowded {
		g.state.SetSteps(3)
	}
}

func (g *replayModel) act() {
	g.now = g.now.Add(time.Duration(g.IntN(2)) * time.Hour)
	switch n, dice := g.IntN(len(g.readers)), g.IntN(100); {
	case dice < 25:
		g.publishOne()
	case dice < 55:
		g.state.Tick(g.moment())
	case dice < 85:
		g.stepSome()
	case dice < 93:
		g.replay(n)
	case dice < 95:
		g.do(g.set(n, sns.Attribute{Name: sns.ReplayPolicy, Value: "{}"}))
		g.readers[n].stop()
	case dice < 98:
		g.retain(g.IntN(4))
	case dice < 99:
		g.outlet.gone[fmt.Sprintf("q%d.fifo", n)] = g.IntN(2) == 0
	default:
		g.subscribeAnew(n)
	}
}

func (g *replayModel) subscribeAnew(n int) {
	g.do(sns.Unsubscribe{Topic: g.topic, Subscription: sns.SubscriptionID{byte(n)}, Signed: true})
	g.do(g.subscriber(n, sns.Attribute{Name: sns.RedrivePolicy, Value: `{"deadLetterTargetArn":"arn:aws:sqs:us-east-1:000000000000:d.fifo"}`}))
	if g.readers[n] = (modelReader{filtered: g.IntN(3) == 0}); g.readers[n].filtered {
		g.do(g.set(n, sns.Attribute{Name: sns.FilterPolicyAttribute, Value: `{"rest":["0"]}`}))
	}
}

func (g *replayModel) publishOne() {
	g.publish(1)
	m := expectedCopy{sequence: g.published, at: g.now}
	for n := range g.readers {
		if r := &g.readers[n]; r.wants(m) {
			r.todo = append(r.todo, m)
		}
	}
	m.replayed = true
	g.archive = append(g.archive, m)
}

func (g *replayModel) stepSome() {
	if replays := g.state.Replays(); len(replays) > 0 {
		step := readStep(g.t, g.state, g.outlet, replays[g.IntN(len(replays))], 1+g.IntN(5))
		g.steps = append(g.steps[max(0, len(g.steps)-2):], step)
		g.do(g.steps[g.IntN(len(g.steps))])
	}
}

func (g *replayModel) beginning() sns.Time {
	return max(g.begins, g.now.Add(-time.Duration(g.days)*day))
}

func (g *replayModel) replay(n int) {
	from, to := g.now.Add(time.Duration(1-g.IntN(50))*time.Hour), sns.Time(0)
	if !g.crowded && g.IntN(2) == 0 { // the model cannot predict when an unfinished fan-out skips a subscription
		to = from.Add(time.Duration(g.IntN(40)) * time.Hour)
	}
	valid := g.days > 0 && g.beginning() <= from && from <= g.now
	if err := g.try(g.set(n, replayPolicy(from, to))); valid != (err == nil) {
		g.t.Fatalf("replay from %d at %d, archive from %d: got %v", from, g.now, g.beginning(), err)
	}
	if !valid {
		return
	}
	r := &g.readers[n]
	r.stop()
	old := slices.DeleteFunc(slices.Clone(g.archive), func(m expectedCopy) bool {
		return m.at < from || !r.wants(m) || len(r.todo) > 0 && m.sequence >= r.todo[0].sequence
	})
	r.todo, r.end = append(old, r.todo...), to
}

func (g *replayModel) runs(n int) bool {
	return slices.Contains(g.state.Replays(), sns.ReplayKey{Topic: g.topic, Subscription: sns.SubscriptionID{byte(n)}})
}

func (g *replayModel) retain(days int) {
	for n := range g.readers {
		if days == 0 {
			g.readers[n].stop()
		}
	}
	if g.days == 0 {
		g.archive = nil
	}
	g.begins, g.days = g.beginning(), days
	g.do(sns.SetTopicAttributes{Topic: g.topic, Attribute: archivePolicy(days)})
}

// check compares the copies delivered by the latest command with what each reader expects next.
func (g *replayModel) check() {
	for _, c := range g.outlet.copies {
		r := &g.readers[c.Subscription[0]]
		stored, _ := sns.ParseStored(g.outlet.records[c.Body-1])
		got := expectedCopy{int(stored.SequenceNumber), stored.At, c.Replayed}
		if len(r.todo) == 0 || got != r.todo[0] || r.end != 0 && got.at > r.end || c.GroupID != stored.Message.GroupID {
			g.t.Fatalf("got %+v as %+v, want the next of %+v", got, c, *r)
		}
		if g.ids[c.DeduplicationID] {
			g.t.Fatalf("a queue would take %+v for a duplicate", c)
		}
		r.todo, g.ids[c.DeduplicationID] = r.todo[1:], c.Generation != 0
	}
	g.outlet.copies = nil
	for n := range g.readers {
		if r := &g.readers[n]; !g.runs(n) && g.state.Totals().Waiting == 0 {
			if len(r.todo) > 0 && (r.end == 0 || r.todo[0].at <= r.end) {
				g.t.Fatalf("subscription %d never gets %+v", n, *r)
			}
			r.todo = nil
		}
	}
}

// finish runs all replays to completion, then checks that the archive holds exactly what its policy retains.
func (g *replayModel) finish() {
	for g.tick(); len(g.state.Replays()) > 0; {
		g.do(g.step())
	}
	g.check()
	g.now = g.now.Add(30 * time.Minute)
	g.tick()
	want := slices.DeleteFunc(g.archive, func(m expectedCopy) bool { return m.at < g.beginning() })
	if got := g.state.Archived(); got != uint64(len(want)) {
		g.t.Errorf("got %d archived messages, want %d", got, len(want))
	}
}
