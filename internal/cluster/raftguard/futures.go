package raftguard

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// Outstanding counts what raft was asked and has not answered. Raft v1.8.0 that is
// shut down drops what it has queued for the machine and never answers it, and who
// waits for that would wait for ever. So nobody asks a raft that is about to end,
// and it ends when it has answered all.
type Outstanding struct {
	// Elapsed is a monotonic clock.
	Elapsed func() time.Duration

	mu     sync.Mutex
	ending bool
	asked  sync.WaitGroup
	since  []time.Duration // when each was asked, oldest first
}

// Ask reports whether raft may be asked; then Track has to follow, with the time returned.
func (o *Outstanding) Ask() (began time.Duration, ok bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.ending {
		return 0, false
	}
	o.asked.Add(1)
	began = o.Elapsed()
	o.since = append(o.since, began)
	return began, true
}

func (o *Outstanding) responded(began time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	i := slices.Index(o.since, began)
	o.since = slices.Delete(o.since, i, i+1)
	o.asked.Done()
}

// LongestWait is for how long the oldest request has been unanswered.
func (o *Outstanding) LongestWait() time.Duration {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.since) == 0 {
		return 0
	}
	return o.Elapsed() - o.since[0]
}

// End refuses what is asked from now on, and waits for the answers to the rest.
// Raft gives them in the time of an election at most, since a leader that reaches
// nobody steps down.
func (o *Outstanding) End() {
	o.mu.Lock()
	o.ending = true
	o.mu.Unlock()
	o.asked.Wait()
}

// Begin is for a raft that was opened anew.
func (o *Outstanding) Begin() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.ending = false
}

// Await asks raft, and waits for the answer.
func (o *Outstanding) Await(ask func() raft.Future) error {
	began, ok := o.Ask()
	if !ok {
		return raft.ErrRaftShutdown
	}
	defer o.responded(began)
	return ask().Error()
}

// Track wraps the future of an entry for which Ask returned began. Its Error must be called exactly once.
func (o *Outstanding) Track(future raft.ApplyFuture, began time.Duration) raft.ApplyFuture {
	return &entryFuture{future, o, began}
}

// entryFuture is the answer to an entry, of which Error is called once.
type entryFuture struct {
	raft.ApplyFuture
	outstanding *Outstanding
	began       time.Duration
}

// Error implements raft.Future.
func (f *entryFuture) Error() error {
	defer f.outstanding.responded(f.began)
	return f.ApplyFuture.Error()
}
