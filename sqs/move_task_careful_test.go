package sqs_test

import (
	"fmt"
	"testing"
	"time"

	"holdfast.internal/sqs"
)

// fail receives from the source queue until all its messages are dead-lettered.
func (l letters) fail() {
	for l.described(l.source).Visible > 0 {
		l.do(sqs.ReceiveMessage{Queue: l.source, MaxMessages: 10})
	}
}

func (l letters) putDead(group string, n int) {
	l.put(l.source, group, n)
	l.fail()
}

// redrive runs a StartCarefulMoveTask to completion. After each tick it restores from a snapshot and calls meanwhile.
func (l letters) redrive(move sqs.StartMessageMoveTask, stopOnReturn uint64, meanwhile func()) {
	l.t.Helper()
	move.Source, move.Task = l.dead, sqs.TaskID{1}
	l.do(sqs.StartCarefulMoveTask{Move: move, StopOnReturn: stopOnReturn})
	for ticks := 0; l.task(l.dead.Name).Status == sqs.TaskRunning; ticks++ {
		if ticks == 100 {
			l.t.Fatal("the task does not end")
		}
		due, _ := l.state.NextTick()
		l.at.Now = max(l.at.Now, due)
		l.state.Tick(l.at)
		l.state = thaw(l.t, l.state)
		meanwhile()
	}
}

func (l letters) wantTask(moved uint64, tally sqs.TaskTally, failure sqs.Code) {
	l.t.Helper()
	if got := l.task(l.dead.Name); got.Moved != moved || got.TaskTally != tally || got.FailureReason != failure {
		l.t.Errorf("got %+v, want %d moved, %+v, failure %q", got, moved, tally, failure)
	}
}

func TestCarefulTask(t *testing.T) {
	withLetters(t, "skips more than a tick can", func(t *testing.T, l letters) {
		l.put(l.dead, "g", 1200)
		l.putDead("g", 3)
		l.put(l.dead, "g", 1)
		ticks := 0
		l.redrive(sqs.StartMessageMoveTask{}, 0, func() { ticks++ })
		l.wantTask(3, sqs.TaskTally{Skipped: 1201}, sqs.CouldNotDetermineMessageSource)
		if left, back := l.described(l.dead).Visible, l.described(l.source).Visible; left != 1201 || back != 3 || ticks != 3 {
			t.Errorf("got %d left and %d back in %d ticks, want 1201 and 3 in 3", left, back, ticks)
		}
	})
	withLetters(t, "rate and limit are of moves", func(t *testing.T, l letters) {
		for range 5 {
			l.put(l.dead, "g", 2)
			l.putDead("g", 1)
		}
		l.redrive(sqs.StartMessageMoveTask{MaxPerSecond: 1, Limit: 3}, 0, func() {})
		l.wantTask(3, sqs.TaskTally{Skipped: 6}, sqs.CouldNotDetermineMessageSource)
		if took := l.at.Now.Sub(scriptStart); took != 2*time.Second {
			t.Errorf("took %s, want 2s", took)
		}
	})
	withLetters(t, "moves nothing twice", func(_ *testing.T, l letters) {
		l.putDead("g", 4)
		l.redrive(sqs.StartMessageMoveTask{MaxPerSecond: 1}, 0, l.fail)
		l.wantTask(4, sqs.TaskTally{Returned: 4}, "")
	})
	withLetters(t, "source is gone", func(_ *testing.T, l letters) {
		l.putDead("g", 2)
		l.redrive(sqs.StartMessageMoveTask{MaxPerSecond: 1}, 0, func() { l.eventsOf(sqs.DeleteQueue{Queue: l.source}) })
		l.wantTask(1, sqs.TaskTally{}, sqs.QueueDoesNotExist)
	})
	withLetters(t, "in flight", func(_ *testing.T, l letters) {
		l.putDead("held", 1)
		l.do(sqs.ReceiveMessage{Queue: l.dead, MaxMessages: 1, VisibilityTimeout: time.Second})
		l.put(l.dead, "free", 1)
		l.putDead("free", 4) // the visibility timeout expires while these are moved
		l.put(l.dead, "held", 1)
		l.putDead("held", 1)
		l.redrive(sqs.StartMessageMoveTask{MaxPerSecond: 1}, 0, func() {})
		if sqs.IsFIFO(l.dead.Name) {
			l.wantTask(4, sqs.TaskTally{Skipped: 2, Busy: 2}, sqs.CouldNotDetermineMessageSource)
		} else {
			l.wantTask(5, sqs.TaskTally{Skipped: 2, Busy: 1}, sqs.CouldNotDetermineMessageSource)
		}
	})
}

func TestStopOnReturn(t *testing.T) {
	for _, directed := range []bool{false, true} {
		withLetters(t, fmt.Sprint("directed=", directed), func(_ *testing.T, l letters) {
			l.putDead("g", 10)
			move := sqs.StartMessageMoveTask{MaxPerSecond: 1}
			if directed {
				move.Destination = &l.source
			}
			l.redrive(move, 3, func() { l.putDead("g", 1) }) // new dead letters must not count as returned messages
			l.wantTask(3, sqs.TaskTally{Returned: 3}, sqs.MessagesCameBack)
		})
	}
	withLetters(t, "fewer messages than that", func(_ *testing.T, l letters) {
		l.putDead("g", 2)
		l.redrive(sqs.StartMessageMoveTask{MaxPerSecond: 1, Destination: &l.source}, 3, l.fail)
		l.wantTask(2, sqs.TaskTally{Returned: 2}, "")
	})
}
