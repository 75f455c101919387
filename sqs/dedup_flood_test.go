package sqs_test

import (
	"cmp"
	"flag"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sqs"
)

var dedupIDs = flag.Int("dedup.ids", 0, "deduplication ids that TestDedupFlood sends; 0 for the default of the tier")

// TestDedupFlood checks the memory per deduplication ID, that a snapshot shares the IDs instead of copying them, and
// that all IDs eventually expire. The messages themselves are deleted immediately.
func TestDedupFlood(t *testing.T) {
	ids := cmp.Or(*dedupIDs, testenv.Size(t, 100_000, 300_000, 300_000))
	p := fifoPlayer(t)
	p.t = t
	before := heapBytes()
	every := max(1, ids*1000/300_000/1000) // IDs per millisecond, to spread them over five minutes
	for i := range ids {
		if i%every == 0 && p.at.Now < scriptStart+299_000 {
			p.at.Now++
		}
		p.sendFIFO("g")
		p.deleteFIFO(p.receiveFIFO(10, time.Minute))
	}
	each := float64(heapBytes()-before) / float64(ids)
	copied := testenv.AllocatedBytes(func() { p.state.Freeze() })
	t.Logf("%.1f bytes an id, %d bytes to freeze", each, copied)
	if each > 60 {
		t.Errorf("got %.1f bytes an id, want at most 60", each)
	}
	if copied > uint64(ids) {
		t.Errorf("Freeze allocated %d bytes, want at most one for each of %d ids", copied, ids)
	}

	p.at.Now = p.at.Now.Add(6 * time.Minute)
	for ticks := 0; ; ticks++ {
		at, ok := p.state.NextTick()
		if !ok {
			break
		}
		if at > p.at.Now || ticks > ids/1000 {
			t.Fatalf("after %d ticks the next one is due at %v", ticks, at.Sub(p.at.Now))
		}
		p.state.Tick(p.at)
	}
	if left := heapBytes() - before; left > 1<<20 {
		t.Errorf("%d bytes are left when all ids are forgotten", left)
	}
}

// A deduplication window of length V ends exactly V + V/1000 + 1 ms after the send.
func TestDedupWindowEnds(t *testing.T) {
	for after, want := range map[sqs.Time]uint64{300_300: 1, 300_301: 2} {
		p := fifoPlayer(t)
		p.t = t
		send := func() uint64 {
			c := sqs.SendMessageBatch{Queue: key("q.fifo"), Entries: []sqs.SendEntry{{
				Size: 1, Delay: sqs.QueueDefault, GroupID: "g", DeduplicationID: "d",
			}}}
			return p.do(c).(sqs.SendMessageBatchResult).Entries[0].SequenceNumber
		}
		send()
		p.at.Now += after
		if got := send(); got != want {
			t.Errorf("after %d ms: got message %d, want %d", after, got, want)
		}
	}
}
