// Package semaphore limits concurrency by key. Unlike in golang.org/x/sync/semaphore, a limit can change while slots
// are held.
package semaphore

import (
	"context"
	"slices"
	"sync"
)

// Keyed is a first-come, first-served counting semaphore for each key. The limit of a key is the
// one most recently passed for it; lowering it does not revoke slots. Idle keys take no memory.
// The zero value is ready to use, and it is safe for concurrent use.
type Keyed struct {
	mu    sync.Mutex
	byKey map[string]*semaphore
}

// semaphore has waiters only while held is at or above the limit.
type semaphore struct {
	key         string
	limit, held int
	waiters     []chan struct{} // each is closed when it is granted a slot
}

// TryAcquire takes a slot if one is free. Calling release more than once has no effect.
func (k *Keyed) TryAcquire(key string, limit int) (release func(), ok bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	s := k.semaphore(key, limit)
	if s.held >= s.limit {
		return nil, false
	}
	s.held++
	return k.releaser(s), true
}

// Acquire waits for a slot until ctx is done. Calling release more than once has no effect.
func (k *Keyed) Acquire(ctx context.Context, key string, limit int) (release func(), err error) {
	granted := make(chan struct{})
	k.mu.Lock()
	s := k.semaphore(key, limit)
	s.waiters = append(s.waiters, granted)
	s.grant()
	k.mu.Unlock()

	select {
	case <-granted:
	case <-ctx.Done():
	}
	if ctx.Err() == nil {
		return k.releaser(s), nil
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if i := slices.Index(s.waiters, granted); i >= 0 {
		s.waiters = slices.Delete(s.waiters, i, i+1)
	} else {
		k.release(s)
	}
	return nil, ctx.Err()
}

// HasWaiters reports whether a call of Acquire is waiting for a slot of a key.
func (k *Keyed) HasWaiters(key string) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	s := k.byKey[key]
	return s != nil && len(s.waiters) > 0
}

// semaphore returns the key's semaphore, creating it if needed, and sets its limit. A limit below 1 counts as 1.
func (k *Keyed) semaphore(key string, limit int) *semaphore {
	s := k.byKey[key]
	if s == nil {
		if k.byKey == nil {
			k.byKey = map[string]*semaphore{}
		}
		s = &semaphore{key: key}
		k.byKey[key] = s
	}
	s.limit = max(limit, 1)
	s.grant()
	return s
}

func (k *Keyed) releaser(s *semaphore) func() {
	return sync.OnceFunc(func() {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.release(s)
	})
}

func (k *Keyed) release(s *semaphore) {
	s.held--
	if s.grant(); s.held == 0 {
		delete(k.byKey, s.key)
	}
}

// grant gives the free slots to the oldest waiters.
func (s *semaphore) grant() {
	for len(s.waiters) > 0 && s.held < s.limit {
		close(s.waiters[0])
		s.waiters = s.waiters[1:]
		s.held++
	}
}
