package sqs_test

import (
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sqs"
)

// removals lists the commands that make a queue lose all its messages.
var removals = map[string]sqs.Command{
	"purge":  sqs.PurgeQueue{Queue: key("q")},
	"delete": sqs.DeleteQueue{Queue: key("q")},
	"expiry": sqs.SetQueueAttributes{Queue: key("q"), Attributes: []sqs.Attribute{{Name: sqs.MessageRetentionPeriod, Value: "60"}}},
}

// halfReceived returns a player whose queue has two-minute-old messages, half of which were received.
func halfReceived(tb testing.TB, messages int) *player {
	tb.Helper()
	p := newPlayer(tb)
	p.flood(messages, 10)
	p.receive(messages/2, time.Second)
	p.at.Now = p.at.Now.Add(2 * time.Minute)
	return p
}

// letGo applies a command that removes all messages, and the ticks that follow. Each call is wrapped in measure.
func (p *player) letGo(c sqs.Command, measure func(call func())) {
	p.t.Helper()
	measure(func() { p.do(c) })
	for at, due := p.state.NextTick(); due && at <= p.at.Now; at, due = p.state.NextTick() {
		measure(func() { p.state.Tick(p.at) })
	}
	if n := p.state.Messages(); n != 0 {
		p.t.Errorf("%d messages are left", n)
	}
}

// Purging, deleting or expiring a queue blocks calls to other queues. No call may therefore allocate per message, and
// received messages must expire over many ticks. BenchmarkLettingGo measures the durations.
func TestLettingGoKeepsNobodyWaiting(t *testing.T) {
	const perTick, maxBytes = 1000, 32 << 10
	messages := testenv.Size(t, 100_000, 1_000_000, 1_000_000)
	for name, command := range removals {
		t.Run(name, func(t *testing.T) {
			calls, largest := 0, uint64(0)
			halfReceived(t, messages).letGo(command, func(call func()) {
				calls++
				largest = max(largest, testenv.AllocatedBytes(call))
			})
			t.Logf("%d calls of at most %d bytes", calls, largest)
			if largest > maxBytes {
				t.Errorf("one call allocated %d bytes, want at most %d", largest, maxBytes)
			}
			least := 1
			if name == "expiry" {
				least += messages / 2 / perTick
			}
			if calls < least || calls > least+1 {
				t.Errorf("got %d calls, want %d or one more", calls, least)
			}
		})
	}
}

// BenchmarkLettingGo reports the longest single call while a million messages are removed.
func BenchmarkLettingGo(b *testing.B) {
	for name, command := range removals {
		b.Run(name, func(b *testing.B) {
			var longest time.Duration
			for b.Loop() {
				halfReceived(b, 1_000_000).letGo(command, func(call func()) {
					began := time.Now()
					call()
					longest = max(longest, time.Since(began))
				})
			}
			b.ReportMetric(longest.Seconds()*1000, "longest-ms")
		})
	}
}

// A snapshot shares the messages with the queue: neither Freeze nor the next receive copies them.
func TestFreezeKeepsNobodyWaiting(t *testing.T) {
	messages := testenv.Size(t, 200_000, 1_000_000, 1_000_000)
	p := newPlayer(t)
	p.flood(messages, 10)
	p.receive(messages/2, time.Hour)
	freeze := testenv.AllocatedBytes(func() { p.state.Freeze() })
	receive := testenv.AllocatedBytes(func() { p.receive(10, time.Hour) })
	t.Logf("%d bytes to freeze, %d to receive", freeze, receive)
	if max(freeze, receive) > uint64(messages) {
		t.Errorf("Freeze allocated %d bytes and the next receive %d, want at most one for each of %d messages", freeze, receive, messages)
	}
}
