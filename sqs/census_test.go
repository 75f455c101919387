package sqs_test

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"holdfast.internal/sqs"
)

func TestDescribeNamesTenLockedGroups(t *testing.T) {
	p := activePlayer(t)
	p.fifoFlood(36, 12)
	var want []sqs.LockedGroup
	for i := range 12 {
		p.at.Now++
		p.receiveFIFO(1, seconds(100-i)) // the group locked first is unlocked last
		want = append(want, sqs.LockedGroup{Name: strconv.Itoa(i), Since: p.at.Now, Receives: 1, InFlight: 1, Waiting: 2})
	}
	if got := p.described("q.fifo"); got.LockedGroups != 12 || !slices.Equal(got.Locked, want[:10]) {
		t.Errorf("got %d, %+v, want 12, %+v", got.LockedGroups, got.Locked, want[:10])
	}
}

func TestDescribeNamesTenNoisyGroups(t *testing.T) {
	p := activePlayer(t)
	var want []sqs.NoisyGroup
	for i := range 12 {
		g := sqs.NoisyGroup{Name: strconv.Itoa(i), Messages: 1 + i*5%12}
		p.do(sqs.SendMessageBatch{Queue: key("q"), Entries: slices.Repeat([]sqs.SendEntry{{GroupID: g.Name}}, 30+g.Messages)})
		p.remove(p.receive(30, time.Minute)...)
		want = append(want, g)
	}
	slices.SortFunc(want, func(a, b sqs.NoisyGroup) int { return b.Messages - a.Messages })
	if got := p.described("q"); got.NoisyGroups != 12 || !slices.Equal(got.Noisy, want[:10]) {
		t.Errorf("got %d, %+v, want 12, %+v", got.NoisyGroups, got.Noisy, want[:10])
	}
}

// BenchmarkFigures shows that statistics do not scan messages. It uses 10,000 small queues and a FIFO queue whose
// groups are all locked by poison messages. Half of their visibility timeouts expired after the last command.
func BenchmarkFigures(b *testing.B) {
	for _, groups := range []int{1000, 1_000_000} {
		p := fifoPlayer(b)
		p.at.Version, p.at.Rules.DedupWindow = 4, 0
		for i := range 10_000 {
			q := key(strconv.Itoa(i))
			p.state.Apply(p.at, sqs.CreateQueue{Queue: q})
			p.state.Apply(p.at, sqs.SendMessageBatch{Queue: q, Entries: make([]sqs.SendEntry, 3)})
		}
		for i := range groups {
			p.sendFIFO(strconv.Itoa(i))
		}
		for range 3 {
			p.at.Now += 10_000
			for i := range groups / 10 {
				p.receiveFIFO(10, seconds(1+i*20/groups))
			}
		}
		p.at.Now += 1500
		if d := p.described("q.fifo"); d.LockedGroups != groups || d.Poison.Count != groups || d.Activity.LapsedLeases != uint64(groups*5/2) {
			b.Fatalf("got %+v", d.QueueCensus)
		}
		b.Run(fmt.Sprintf("Describe/groups=%d", groups), func(b *testing.B) {
			for b.Loop() {
				p.described("q.fifo")
			}
		})
		b.Run(fmt.Sprintf("Census/groups=%d", groups), func(b *testing.B) {
			for b.Loop() {
				p.state.Census(p.at.Now)
			}
		})
	}
}
