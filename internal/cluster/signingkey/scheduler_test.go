package signingkey

import (
	"math"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

const busyTopic = "arn:aws:sns:us-east-1:111111111111:busy"

func newTestScheduler(cores int) *Scheduler {
	start := time.Now()
	return NewScheduler(cores, func() time.Duration { return time.Since(start) })
}

func slowSignature() { time.Sleep(10 * time.Millisecond) }

func TestSchedulerLetsTopicsTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestScheduler(2)
		var signers sync.WaitGroup
		for range 100 {
			signers.Go(func() { s.Run(busyTopic, slowSignature) })
		}
		synctest.Wait()
		if s.Run("arn:aws:sns:us-east-1:111111111111:quiet", slowSignature); s.elapsed() != 20*time.Millisecond {
			t.Errorf("a quiet topic's signature took %v, want two turns", s.elapsed())
		}
		signers.Wait()
	})
}

func TestSchedulerShareFollowsTheLoad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestScheduler(4)
		for s.elapsed() < 5*shareWindow {
			s.Run(busyTopic, slowSignature)
		}
		if got := s.Share(); math.Abs(got-0.25) > 0.01 {
			t.Errorf("one of four cores is signing: got the share %v", got)
		}
		time.Sleep(5 * shareWindow)
		if got := s.Share(); got > 0.01 {
			t.Errorf("after a pause: got the share %v", got)
		}
	})
}
