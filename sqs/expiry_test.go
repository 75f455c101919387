package sqs

import (
	"strconv"
	"testing"
	"time"
)

// TestDelaysEndInTicks ends the delays of thousands of groups at once, without any receive. Ticks must process them,
// 1,000 at a time, so that counting messages has few lists left to visit individually.
func TestDelaysEndInTicks(t *testing.T) {
	s, at, q := New(), Moment{Now: 1000, NextBody: 1}, QueueKey{Name: "q"}
	do := func(c Command) Result {
		r, _, err := s.Apply(at, c)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	do(CreateQueue{Queue: q})
	const groups = 4 * maxSteps
	for i := range groups {
		do(SendMessageBatch{Queue: q, Entries: []SendEntry{{GroupID: strconv.Itoa(i), Delay: time.Minute}}})
		at.NextBody++
	}
	if due, ok := s.NextTick(); !ok || due < at.Now.Add(time.Minute) || due > at.Now.Add(2*time.Minute) {
		t.Errorf("next tick at %d, %t", due, ok)
	}
	at.Now = at.Now.Add(2 * time.Minute)
	for ticks := 0; ; ticks++ {
		if due, ok := s.NextTick(); !ok || due > at.Now {
			break
		}
		if ticks == 10 {
			t.Fatal("there are ticks without end")
		}
		s.Tick(at)
	}
	m := &s.queues[q].messageStore.(*standardQueue).messages
	if late := m.waiting.below(upTo(at.Now), m.byNext); late > lateDelays {
		t.Errorf("%d lists are left, want at most %d", late, lateDelays)
	}
	found := do(GetQueueAttributes{Queue: q}).(GetQueueAttributesResult)
	if found.Visible != groups || found.Delayed != 0 {
		t.Errorf("got %d visible, %d delayed, want %d, 0", found.Visible, found.Delayed, groups)
	}
}
