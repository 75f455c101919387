package signingkey

import (
	"math"
	"runtime"
	"sync"
	"time"

	"holdfast.internal/internal/lib/semaphore"
	"holdfast.internal/internal/pure/arns"
)

// shareWindow is the time constant of the moving average behind Scheduler.Share.
const shareWindow = 30 * time.Second

// Scheduler decides when a node computes the signatures of SNS messages.
//
// A signature takes over a millisecond, as long as dozens of requests. The Go scheduler has no priorities, so every
// step of every other request would wait behind all runnable signatures. The Scheduler lets only one per core be
// runnable, and each yields before it starts. Accounts and their topics take turns.
type Scheduler struct {
	cores   semaphore.Fair
	elapsed func() time.Duration

	mu      sync.Mutex
	share   float64       // moving average of the fraction of the cores that were signing
	updated time.Duration // when share was last updated
}

// NewScheduler returns a Scheduler for a number of cores. elapsed is a monotonic clock.
func NewScheduler(cores int, elapsed func() time.Duration) *Scheduler {
	return &Scheduler{cores: semaphore.Fair{Limit: cores}, elapsed: elapsed}
}

// Run calls sign, which signs a message of a topic, when it is that topic's turn.
func (s *Scheduler) Run(topicARN string, sign func()) {
	topic, _ := arns.Parse(topicARN)
	s.cores.Do(topic.Account, topic.Resource, func() {
		runtime.Gosched()
		start := s.elapsed()
		sign()
		s.add(s.elapsed() - start)
	})
}

// Share returns the fraction of the cores' time that signing has recently taken, from 0 to 1.
func (s *Scheduler) Share() float64 { return min(1, s.add(0)) }

func (s *Scheduler) add(busy time.Duration) (share float64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.elapsed()
	s.share *= math.Exp(-float64(now-s.updated) / float64(shareWindow))
	s.share += float64(busy) / float64(shareWindow) / float64(s.cores.Limit)
	s.updated = now
	return s.share
}
