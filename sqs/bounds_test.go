package sqs_test

import (
	"fmt"
	"testing"
	"time"

	"holdfast.internal/httpapi/words"
	"holdfast.internal/sqs"
)

// liveBodies counts the bodies that the state still refers to.
func (p *player) liveBodies() (n uint64) {
	for _, count := range p.state.Freeze().Bodies() {
		n += count
	}
	return n
}

// TestExpiryIsBounded expires thousands of received messages at once. They immediately stop being counted or received,
// but are dropped at most 1,000 at a time.
func TestExpiryIsBounded(t *testing.T) {
	p := newPlayer(t)
	p.send(2500)
	p.receive(2500, time.Second)
	p.at.Now = p.at.Now.Add(4 * 24 * time.Hour)

	if got := p.state.Totals(p.at.Now); got != (sqs.Totals{Queues: 1}) {
		t.Errorf("got %+v, want no messages", got)
	}
	if got := p.receive(10, 0); len(got) != 0 {
		t.Errorf("received %v", got)
	}
	for _, want := range []uint64{1500, 501, 0} { // a tick spends one of its 1,000 steps on the queue itself
		if got := p.liveBodies(); got != want {
			t.Errorf("got %d messages left, want %d", got, want)
		}
		if at, ok := p.state.NextTick(); ok != (want > 0) || ok && at > p.at.Now {
			t.Errorf("with %d left: next tick %v %t", want, at, ok)
		}
		p.state.Tick(p.at)
	}
}

// The age of the oldest message ignores poison messages (received three times), however many there are. It includes
// messages in flight.
func TestAgeBehindPoison(t *testing.T) {
	const poison = 1500
	p := newPlayer(t)
	age := func() sqs.Time {
		described, _ := p.state.Describe(key("q"), p.at.Now)
		if described.Quiet.OldestSentAt != described.OldestSentAt {
			t.Errorf("the oldest of quiet groups is of %d, that of all of %d", described.Quiet.OldestSentAt, described.OldestSentAt)
		}
		return described.OldestSentAt
	}
	p.send(poison)
	p.receive(3*poison, 0)
	if got := age(); got != 0 {
		t.Errorf("of nothing but poison: got %d, want 0", got)
	}
	p.send(10)
	sentAt := p.at.Now
	p.receive(10, time.Hour)
	if got := age(); got != sentAt {
		t.Errorf("of messages in flight: got %d, want %d", got, sentAt)
	}
	p.state = thaw(t, p.state)
	if got := age(); got != sentAt {
		t.Errorf("after a restore: got %d, want %d", got, sentAt)
	}
}

// TestExpiredIsNeverReceived expires more messages than one receive can drop, in each part of the index. The receive
// must return none of them, but must find a newer message unless it is queued behind them.
func TestExpiredIsNeverReceived(t *testing.T) {
	for _, test := range []struct {
		name   string
		fill   func(p *player)
		behind int // messages that the receive should find after the expired ones
	}{
		{"never received, by groups", func(p *player) {
			for i := range 1500 {
				p.do(sqs.SendMessageBatch{Queue: key("q"), Entries: []sqs.SendEntry{{GroupID: fmt.Sprint(i)}}})
			}
		}, 0},
		{"came back", func(p *player) {
			p.send(1500)
			p.receive(1500, time.Second)
			p.at.Now = p.at.Now.Add(time.Minute)
			p.receive(20, 0) // each receive processes 1,000 expired visibility timeouts
		}, 1},
		{"received three times", func(p *player) {
			p.send(1500)
			p.receive(3*1500, 0)
		}, 1},
	} {
		t.Run(test.name, func(t *testing.T) {
			p := newPlayer(t)
			test.fill(p)
			p.at.Now = p.at.Now.Add(4 * 24 * time.Hour)
			p.do(sqs.SendMessageBatch{Queue: key("q"), Entries: make([]sqs.SendEntry, 1)})
			if got := len(p.receive(10, 0)); got != test.behind {
				t.Errorf("the first receive found %d messages, want %d", got, test.behind)
			}
			if got := p.liveBodies(); got != 501 {
				t.Errorf("got %d messages left, want 501", got)
			}
			if got := p.receive(10, 0); len(got) != 1 {
				t.Errorf("the second receive found %v, want one message", got)
			}
		})
	}
}

// A receive that cannot drop all messages expiring in the current millisecond must not return any of the rest,
// whichever part of the index holds them.
func TestExpiresToTheMillisecond(t *testing.T) {
	for name, fill := range map[string]func(p *player){
		"never received": func(p *player) { // each copy has its own receiver, and so its own list
			p.at.Now++
			for i := range 1500 {
				c := sqs.Copy{Receiver: [16]byte{byte(i), byte(i >> 8)}, Shape: 1}
				if err := p.state.SendCopy(p.at, sqs.CopyEntry{Queue: key("q"), Copy: c, Body: 1}); err != nil {
					p.t.Fatal(err)
				}
			}
		},
		"came back": func(p *player) {
			p.flood(1500, 1500)
			p.receive(1500, time.Second)
			p.at.Now = p.at.Now.Add(time.Minute)
			p.receive(20, 0) // each receive processes 1,000 expired visibility timeouts
		},
		"received three times": func(p *player) {
			p.flood(1500, 1500)
			p.receive(3*1500, 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayer(t)
			fill(p)
			p.at.Now = scriptStart.Add(4*24*time.Hour) + 1
			if got := p.receive(10, 0); len(got) != 0 {
				t.Errorf("received %v", got)
			}
			if got := p.state.Messages(); got != 500 {
				t.Errorf("got %d messages left, want 500", got)
			}
		})
	}
}

// Expired in-flight messages immediately stop counting toward the in-flight limit, however many there are.
func TestExpiredMakeRoom(t *testing.T) {
	p := newPlayer(t)
	p.do(sqs.SetQueueAttributes{Queue: key("q"), Attributes: []sqs.Attribute{attribute(t, sqs.MessageRetentionPeriod, "60")}})
	p.send(2500)
	p.receive(2500, time.Hour)
	p.at.Now = p.at.Now.Add(time.Minute)
	p.do(sqs.SendMessageBatch{Queue: key("q"), Entries: make([]sqs.SendEntry, 1)})
	p.at.Rules.InFlightLimit = 1000
	got := p.do(sqs.ReceiveMessage{Queue: key("q"), MaxMessages: 10, VisibilityTimeout: time.Minute, Short: true})
	if n := len(got.(sqs.ReceiveMessageResult).Messages); n != 1 {
		t.Errorf("received %d messages, want 1", n)
	}
}

// minutePlayer returns a player with a FIFO queue whose retention period is one minute.
func minutePlayer(t *testing.T) *player {
	t.Helper()
	p := fifoPlayer(t)
	p.t = t
	p.do(sqs.SetQueueAttributes{Queue: key("q.fifo"), Attributes: []sqs.Attribute{attribute(t, sqs.MessageRetentionPeriod, "60")}})
	return p
}

// TestExpiredAttemptIsNotRepeated retries a receive attempt whose messages have expired, but are queued behind more
// expired messages than one receive can drop.
func TestExpiredAttemptIsNotRepeated(t *testing.T) {
	p := minutePlayer(t)
	for i := range 1010 {
		p.sendFIFO(fmt.Sprint(i))
	}
	for range 100 {
		p.receiveFIFO(10, time.Hour)
	}
	again := sqs.ReceiveMessage{Queue: key("q.fifo"), MaxMessages: 10, VisibilityTimeout: time.Hour, AttemptID: "a"}
	if got := len(p.do(again).(sqs.ReceiveMessageResult).Messages); got != 10 {
		t.Fatalf("received %d messages, want 10", got)
	}
	p.at.Now = p.at.Now.Add(time.Minute)
	if got := len(p.do(again).(sqs.ReceiveMessageResult).Messages); got != 0 {
		t.Errorf("received %d expired messages once more", got)
	}
}

// TestDeletedExpiredIsGone deletes FIFO messages that have expired but are not dropped yet. Raising the retention
// period must not bring them back.
func TestDeletedExpiredIsGone(t *testing.T) {
	p := minutePlayer(t)
	p.sendFIFO("g")
	received := p.receiveFIFO(1, time.Hour)
	p.at.Now = p.at.Now.Add(time.Minute)
	p.deleteFIFO(received)
	if n := p.state.Messages(); n != 0 {
		t.Errorf("%d messages are left", n)
	}
}

// TestDeletedExpiredTellsWaiters deletes an expired message that made its group count as available. Long polls must be
// notified, so that they learn when the group's next message becomes available.
func TestDeletedExpiredTellsWaiters(t *testing.T) {
	p := minutePlayer(t)
	p.sendFIFO("g")
	p.at.Now = p.at.Now.Add(30 * time.Second)
	p.sendFIFO("g")
	first := p.receiveFIFO(2, 40*time.Second)[0].Receipt
	p.do(sqs.ChangeMessageVisibilityBatch{Queue: key("q.fifo"), Entries: []sqs.VisibilityEntry{{Receipt: first}}})
	p.at.Now = p.at.Now.Add(30 * time.Second)
	if next, ok := p.state.NextAvailable(key("q.fifo"), p.at.Now); ok {
		t.Fatalf("got %d as the next time, want none while the first message counts as available", next)
	}
	_, events, err := p.state.Apply(p.at, sqs.DeleteMessageBatch{Queue: key("q.fifo"), Receipts: []sqs.Receipt{first}})
	if err != nil || len(events) != 1 || events[0].Kind != sqs.MessagesAvailable {
		t.Errorf("got %+v, %v", events, err)
	}
	if _, ok := p.state.NextAvailable(key("q.fifo"), p.at.Now); !ok {
		t.Error("the second message is not waited for")
	}
}

// Any number of never-received messages in one list must expire in a single step.
func TestRunsExpireAtOnce(t *testing.T) {
	p := newPlayer(t)
	p.send(20_000)
	p.at.Now = p.at.Now.Add(2 * 24 * time.Hour)
	p.send(10)
	p.at.Now = p.at.Now.Add(2 * 24 * time.Hour)
	p.state.Tick(p.at)
	if got := p.liveBodies(); got != 10 {
		t.Errorf("got %d messages left, want 10", got)
	}
	if got := len(p.receive(20, 0)); got != 20 {
		t.Errorf("received %d times, want the ten left twice", got)
	}
}

// TestVisibilityTimeoutsEndInSteps expires thousands of visibility timeouts at once. All messages must count as
// visible, although one receive processes only 1,000 of the timeouts.
func TestVisibilityTimeoutsEndInSteps(t *testing.T) {
	p := newPlayer(t)
	p.send(2500)
	p.receive(2500, time.Minute)
	p.at.Now = p.at.Now.Add(time.Hour)
	if got := p.state.Totals(p.at.Now); got.Visible != 2500 || got.InFlight != 0 {
		t.Errorf("got %+v, want all visible", got)
	}
	if got := p.state.Available(key("q"), p.at.Now, 5000); got != 2500 {
		t.Errorf("got %d available, want 2500", got)
	}
	seen := map[uint64]bool{}
	for _, r := range p.receive(2500, time.Minute) {
		seen[r.Sequence] = true
	}
	if len(seen) != 2500 {
		t.Errorf("received %d different messages, want 2500", len(seen))
	}
}

// A queue can have at most 50 tags. A call that would exceed the limit changes no tag (SQS API reference, TagQueue).
func TestTagLimit(t *testing.T) {
	tags := func(from, n int) (all []sqs.Tag) {
		for i := range n {
			all = append(all, sqs.Tag{Key: fmt.Sprintf("k%03d", from+i), Value: "v"})
		}
		return all
	}
	p := newPlayer(t)
	p.do(sqs.TagQueue{Queue: key("q"), Tags: tags(0, 49)})
	for _, c := range []sqs.Command{
		sqs.TagQueue{Queue: key("q"), Tags: tags(49, 2)},
		sqs.CreateQueue{Queue: key("other"), Tags: tags(0, 51)},
	} {
		_, _, err := p.state.Apply(p.at, c)
		want := "Too many tags added for queue " + c.Target().Name + "."
		if err == nil || err.Code != sqs.InvalidParameterValue || words.SQS(err) != want {
			t.Errorf("%T: got %v, want %q", c, err, want)
		}
	}
	p.do(sqs.TagQueue{Queue: key("q"), Tags: tags(48, 2)}) // one of the two tags already exists
	if got := p.do(sqs.ListQueueTags{Queue: key("q")}).(sqs.ListQueueTagsResult); len(got.Tags) != 50 {
		t.Errorf("got %d tags, want 50", len(got.Tags))
	}
}
