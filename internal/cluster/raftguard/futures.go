package raftguard

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// Outstanding tracks unresolved Raft futures. On shutdown, Raft v1.8.0 drops the entries queued for the state machine
// without resolving their futures, so callers would block forever. The node therefore stops submitting requests, and
// waits for the outstanding ones, before it shuts Raft down.
type Outstanding struct {
	// Elapsed is a monotonic clock.
	Elapsed func() time.Duration

	mu     sync.Mutex
	ending bool
	asked  sync.WaitGroup
	since  []time.Duration // start times of the outstanding requests, oldest first
}

// Ask registers a new Raft request, or returns false after End. On success, the caller must pass began to Track.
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

// LongestWait returns the age of the oldest outstanding request, or 0 if there is none.
func (o *Outstanding) LongestWait() time.Duration {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.since) == 0 {
		return 0
	}
	return o.Elapsed() - o.since[0]
}

// End rejects new requests and waits for the outstanding ones. That takes at most an election timeout, because a leader
// that cannot reach a quorum steps down.
func (o *Outstanding) End() {
	o.mu.Lock()
	o.ending = true
	o.mu.Unlock()
	o.asked.Wait()
}

// Begin accepts requests again after End, once Raft has been restarted.
func (o *Outstanding) Begin() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.ending = false
}

// Await calls ask and waits for the returned future. After End, it returns raft.ErrRaftShutdown instead.
func (o *Outstanding) Await(ask func() raft.Future) error {
	began, ok := o.Ask()
	if !ok {
		return raft.ErrRaftShutdown
	}
	defer o.responded(began)
	return ask().Error()
}

// Track wraps the future of a request registered by Ask. The caller must call the result's Error method exactly once.
func (o *Outstanding) Track(future raft.ApplyFuture, began time.Duration) raft.ApplyFuture {
	return &entryFuture{future, o, began}
}

// entryFuture is an ApplyFuture whose Error method, which must be called once, marks the request as resolved.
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
