package sqs_test

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"holdfast.internal/sqs"
)

// activePlayer returns a player at state version 4, which records queue activity. Its clock is on a minute boundary.
func activePlayer(t *testing.T) *player {
	t.Helper()
	p := newPlayer(t)
	p.at.Version, p.at.Now = 4, (p.at.Now/60_000+1)*60_000
	return p
}

func (p *player) described(name string) *sqs.QueueDescription {
	d, _ := p.state.Describe(key(name), p.at.Now)
	return &d
}

// restore replaces the state with one restored from its snapshot, in the active state version.
func (p *player) restore() {
	p.t.Helper()
	var data []byte
	p.state.Freeze().Encode(p.at.Version, func(part []byte) { data = append(data, part...) })
	var err error
	if p.state, err = sqs.Thaw(data, p.at.Version); err != nil {
		p.t.Fatal(err)
	}
}

// witness computes a queue's expected activity statistics by inspecting every message at every step.
type witness struct {
	*player
	*rand.Rand
	name     string
	want     sqs.Activity
	receipts []sqs.Receipt
}

// wait advances the clock by ms, and counts the visibility timeouts that expire in that time.
func (w *witness) wait(ms int) {
	inFlight := func() (n uint64) {
		for m := range w.state.PeekAll(key(w.name), w.at.Now) {
			n += uint64(btoi(m.State == sqs.InFlight))
		}
		return n
	}
	before := inFlight()
	w.at.Now += sqs.Time(ms)
	w.want.LapsedLeases += before - inFlight()
}

// receipt returns a random recent receipt, and increments *outdated if that receipt is stale.
func (w *witness) receipt(outdated *uint64) sqs.Receipt {
	r := w.receipts[max(0, len(w.receipts)-1-w.IntN(12))]
	for m := range w.state.PeekAll(key(w.name), w.at.Now) {
		if m.Sequence == r.Sequence && (m.State != sqs.InFlight || m.ReceiveCount != int(r.ReceiveNumber)) {
			*outdated++
		}
	}
	return r
}

func (w *witness) act() {
	q, timeout := key(w.name), seconds(w.IntN(4))
	switch n := w.IntN(100); {
	case n < 1:
		w.do(sqs.PurgeQueue{Queue: q})
	case n < 4:
		w.restore()
	case n < 25:
		w.do(sqs.SendMessageBatch{Queue: q, Entries: []sqs.SendEntry{{GroupID: strconv.Itoa(w.IntN(5)), DeduplicationID: "d"}}})
	case n < 55, len(w.receipts) == 0:
		for _, m := range w.do(sqs.ReceiveMessage{Queue: q, MaxMessages: 3, VisibilityTimeout: timeout}).(sqs.ReceiveMessageResult).Messages {
			w.receipts, w.want.LastReceiveAt = append(w.receipts, m.Receipt), w.at.Now
		}
	case n < 80:
		w.do(sqs.DeleteMessageBatch{Queue: q, Receipts: []sqs.Receipt{w.receipt(&w.want.OutdatedDeletes)}})
	default:
		w.do(sqs.ChangeMessageVisibilityBatch{Queue: q, Entries: []sqs.VisibilityEntry{{Receipt: w.receipt(&w.want.OutdatedChanges), Timeout: timeout}}})
	}
}

func TestActivityAgainstAWalk(t *testing.T) {
	for _, name := range []string{"q", "q.fifo"} {
		t.Run(name, func(t *testing.T) {
			w := &witness{player: activePlayer(t), Rand: rand.New(rand.NewPCG(1, 2)), name: name}
			w.fifoFlood(0, 1)
			w.do(sqs.PurgeQueue{Queue: key(name)})
			w.want.Since = w.at.Now
			for i := range 5000 {
				w.act()
				w.wait([]int{0, 0, 1, 500, 1001}[w.IntN(5)]) // a 1 s visibility timeout expires after 1,002 ms
				got := w.described(name).Activity
				got.Processing, got.Rates = sqs.ProcessingTime{}, sqs.Rates{}
				if got != w.want {
					t.Fatalf("step %d:\n got %+v\nwant %+v", i, got, w.want)
				}
			}
			if min(w.want.LapsedLeases, w.want.OutdatedDeletes, w.want.OutdatedChanges) < 50 {
				t.Errorf("too little happened: %+v", w.want)
			}
		})
	}
}

func TestExpiredTimeoutsOutliveTheirMessages(t *testing.T) {
	p := activePlayer(t)
	p.send(10)
	p.receive(10, time.Second)
	p.at.Now = p.at.Now.Add(5 * 24 * time.Hour)
	p.state.Tick(p.at)
	if got := p.described("q").Activity.LapsedLeases; got != 10 || p.state.Messages() != 0 {
		t.Errorf("got %d lapsed leases and %d messages, want 10 and none", got, p.state.Messages())
	}
}

// Before state version 4, a queue reports only statistics derived from its messages. It must not record activity,
// because a replica restored from a snapshot would lack it.
func TestFiguresOverAnUpgrade(t *testing.T) {
	for version := uint32(1); version < 4; version++ {
		p := newPlayer(t)
		p.at.Version = version
		p.send(10)
		poison := sqs.PoisonCensus{Count: 10, OldestSentAt: p.at.Now}
		p.fifoFlood(3, 1)
		lock := sqs.LockedGroup{Name: "0", Since: p.at.Now + 2000, Receives: 3, InFlight: 1, Waiting: 2}
		for range 3 {
			p.at.Now += 2000
			p.receive(10, time.Second)
			p.receiveFIFO(1, time.Second)
		}
		before := p.encoding()
		if p.restore(); !bytes.Equal(p.encoding(), before) {
			t.Errorf("version %d: the state holds something that its snapshot does not", version)
		}
		if q, fifo := p.described("q"), p.described("q.fifo"); q.Poison != poison || fifo.Poison.Count != 1 || fifo.LongestLock != lock {
			t.Errorf("version %d: got %+v, %+v, %+v, want %+v, one, %+v", version, q.Poison, fifo.Poison, fifo.LongestLock, poison, lock)
		}
		p.at.Version = 4
		p.send(10)
		want := sqs.Activity{Since: p.at.Now, LapsedLeases: 10, Rates: sqs.Rates{Over: seconds(2), Sent: 10, Growth: 10}}
		p.at.Now += 2000
		if got := p.described("q").Activity; got != want {
			t.Errorf("from version %d: got %+v, want %+v", version, got, want)
		}
	}
}

func TestFrozenActivityStays(t *testing.T) {
	p := activePlayer(t)
	p.send(10)
	receipts := p.receive(10, time.Minute)
	p.remove(receipts[0])
	frozen, want := p.state.Freeze(), p.encoding()
	p.remove(receipts[1])
	p.send(10)
	if !bytes.Equal(frozen.AppendTo(nil), want) {
		t.Error("later commands changed a frozen state")
	}
}

func TestRates(t *testing.T) {
	p := activePlayer(t)
	for _, phase := range []struct {
		seconds, sent, done int // sent and done are messages per second
		want                sqs.Rates
		drain               time.Duration // expected time to drain the queue; 0 for never
	}{
		{10, 100, 80, sqs.Rates{Over: seconds(10), Sent: 1000, Received: 800, Deleted: 800, Growth: 200}, 0},
		{80, 100, 80, sqs.Rates{Over: seconds(30), Sent: 3000, Received: 2400, Deleted: 2400, Growth: 600}, 0},
		{45, 10, 20, sqs.Rates{Over: seconds(45), Sent: 450, Received: 900, Deleted: 900, Growth: -450}, 135 * time.Second},
		{15, 0, 0, sqs.Rates{Over: seconds(30), Sent: 150, Received: 300, Deleted: 300, Growth: -150}, 270 * time.Second},
		{30, 0, 0, sqs.Rates{Over: seconds(30)}, 0},
	} {
		for range phase.seconds {
			if phase.sent > 0 {
				p.do(sqs.SendMessageBatch{Queue: key("q"), Entries: make([]sqs.SendEntry, phase.sent)})
				p.remove(p.receive(phase.done, time.Minute)...)
			}
			p.at.Now += 1000
		}
		p.restore()
		d := p.described("q")
		if drain, ok := d.TimeToDrain(); d.Activity.Rates != phase.want || drain != phase.drain || ok != (drain > 0) {
			t.Errorf("%+v: got %+v, drains in %s (%t)", phase, d.Activity.Rates, drain, ok)
		}
	}
	p.do(sqs.PurgeQueue{Queue: key("q")})
	if drain, ok := p.described("q").TimeToDrain(); drain != 0 || !ok {
		t.Errorf("empty: got %s (%t), want it drained", drain, ok)
	}
	p.send(10)
	if drain, ok := p.described("q").TimeToDrain(); ok {
		t.Errorf("filling after a purge: got that it drains in %s", drain)
	}
}

// Growth must include messages that arrive as topic copies or by moves, for which no command targets the queue.
func TestGrowthByCopiesAndMoves(t *testing.T) {
	p := activePlayer(t)
	p.deadLetterQueue(30, "source")
	check := func(name string, want int64) {
		t.Helper()
		if got := p.described(name).Activity.Rates.Growth; got != want {
			t.Errorf("%s: got a growth of %d, want %d", name, got, want)
		}
	}
	p.start("dlq", "source", 0)
	p.at.Now = (p.at.Now/60_000 + 2) * 60_000
	p.state.Tick(p.at)
	check("dlq", -30)
	check("source", 30)
	p.at.Now += 60_000
	for range 6 { // a message's second receive dead-letters it
		p.do(sqs.ReceiveMessage{Queue: key("source"), MaxMessages: 10})
	}
	check("dlq", 30)
	if err := p.state.SendCopy(p.at, sqs.CopyEntry{Queue: key("q"), Body: 1}); err != nil {
		t.Fatal(err)
	}
	check("q", 1)
}

// process records a processing time of took by deleting with a backdated receipt. The clock does not advance.
func (p *player) process(took time.Duration) {
	p.t.Helper()
	p.remove(sqs.Receipt{Incarnation: 1, Sequence: 1, ReceiveNumber: 1, ReceivedAt: p.at.Now.Add(-took)})
}

func TestProcessingTimeAgainstSortedSamples(t *testing.T) {
	p, random := activePlayer(t), rand.New(rand.NewPCG(3, 4))
	var all []time.Duration
	for n := 1; n <= 500; n++ {
		took := time.Duration(random.IntN(1<<random.IntN(25))) * time.Millisecond
		p.process(took)
		if n%50 == 0 {
			p.restore()
		}
		all = append(all, took)
		slices.Sort(all)
		got := p.described("q").Activity.Processing
		for percent, d := range map[int]time.Duration{50: got.P50, 99: got.P99} {
			if exact := all[(n*percent+99)/100-1]; d < exact || d > exact*5/4 || !slices.Contains(all, d) || got.Samples != uint64(n) {
				t.Fatalf("p%d of %d samples: got %+v, exact is %s", percent, n, got, exact)
			}
		}
	}
}

func TestProcessingTimeFades(t *testing.T) {
	p := activePlayer(t)
	for range 20 {
		p.process(40 * time.Second)
		p.at.Now = p.at.Now.Add(time.Hour)
	}
	if got := p.described("q").Activity.Processing; got.Samples != 20 || got.P99 != 40*time.Second {
		t.Errorf("few deletes: got %+v, want all of them kept", got)
	}
	for range 1200 {
		p.process(time.Second)
		p.at.Now += 3000
	}
	p.restore()
	if got := p.described("q").Activity.Processing; got.P99 != time.Second {
		t.Errorf("after an hour of quick deletes: got %+v", got)
	}
}
