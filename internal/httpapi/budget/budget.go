// Package budget bounds the memory that requests in progress use together.
//
// It differs from a weighted semaphore in three ways. A lease can grow while it is held, without
// deadlock. A lease that fits does not wait behind a larger one that does not. And a lease whose
// client has stalled is revoked when another one needs the memory.
package budget

import (
	"cmp"
	"context"
	"slices"
	"sync"
)

// Budget is a number of bytes that leases share. It is safe for concurrent use.
//
// One lease at a time may overdraw the budget, and can then grow without waiting. This prevents deadlock among leases
// that all wait to grow, and permits a lease larger than the limit. Unless Set adds more, the bytes in use are at most
// the limit plus the size of the overdrawing lease.
type Budget struct {
	limit int

	mu        sync.Mutex
	used      int
	overdraft *Lease
	waiters   []*waiter // oldest lease first, so that work in progress finishes first
	leases    uint64    // number of leases created
	shortages uint64    // number of times that a lease did not fit
}

type waiter struct {
	lease   *Lease
	size    int
	granted chan struct{}
}

// New returns a budget of limit bytes.
func New(limit int) *Budget { return &Budget{limit: limit} }

// Used returns the total size of all leases.
func (b *Budget) Used() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.used
}

// Lease is one request's share of a budget. Only one goroutine at a time may use it.
type Lease struct {
	budget *Budget
	number uint64

	// These are guarded by budget.mu.
	size    int
	waiting bool
	watch   *watch
}

// Lease returns an empty lease, which the caller must release.
func (b *Budget) Lease() *Lease {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.leases++
	return &Lease{budget: b, number: b.leases}
}

// Resize sets the size of the lease, and waits until the budget allows it. If ctx ends first, it
// returns ctx.Err() and leaves the size unchanged. Shrinking never waits.
func (l *Lease) Resize(ctx context.Context, size int) error {
	b := l.budget
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.try(l, size) {
		return nil
	}
	w := &waiter{l, size, make(chan struct{})}
	b.waiters = slices.Insert(b.waiters, b.position(l), w)
	l.waiting = true

	b.mu.Unlock()
	select {
	case <-w.granted:
	case <-ctx.Done():
	}
	b.mu.Lock()

	l.waiting = false
	if l.watch != nil {
		l.watch.moved = minProgress // time spent waiting for the budget is not a client stall
	}
	if l.size == size {
		return nil
	}
	i := b.position(l)
	b.waiters = slices.Delete(b.waiters, i, i+1)
	return ctx.Err()
}

// TryResize is Resize without waiting. It reports whether it succeeded.
func (l *Lease) TryResize(size int) bool {
	l.budget.mu.Lock()
	defer l.budget.mu.Unlock()
	return l.budget.try(l, size)
}

// Set sets the size of the lease even if that exceeds the budget. It corrects an estimate once the
// memory is allocated.
func (l *Lease) Set(size int) {
	l.budget.mu.Lock()
	defer l.budget.mu.Unlock()
	l.budget.set(l, size)
}

// Release empties the lease and ends its watch. It is idempotent, and does nothing on a nil lease.
func (l *Lease) Release() {
	if l != nil {
		l.Unwatch()
		l.Set(0)
	}
}

// position returns the index that l has, or would have, in waiters.
func (b *Budget) position(l *Lease) int {
	i, _ := slices.BinarySearchFunc(b.waiters, l.number, func(w *waiter, number uint64) int {
		return cmp.Compare(w.lease.number, number)
	})
	return i
}

func (b *Budget) try(l *Lease, size int) bool {
	if !b.admit(l, size) {
		b.shortages++
		return false
	}
	b.set(l, size)
	return true
}

// admit reports whether l may have the given size. If l must exceed the limit, admit makes it the overdraft lease.
func (b *Budget) admit(l *Lease, size int) bool {
	if size <= l.size || l == b.overdraft {
		return true
	}
	others := b.used - l.size
	if b.overdraft != nil {
		return others-b.overdraft.size+size <= b.limit
	}
	if others > b.limit {
		return false
	}
	if others+size > b.limit {
		b.overdraft = l
	}
	return true
}

func (b *Budget) set(l *Lease, size int) {
	shrinks := size < l.size
	b.used += size - l.size
	l.size = size
	if !shrinks {
		return
	}
	if b.used <= b.limit || b.overdraft == l && size == 0 {
		b.overdraft = nil
	}
	b.waiters = slices.DeleteFunc(b.waiters, func(w *waiter) bool {
		if !b.admit(w.lease, w.size) {
			return false
		}
		b.set(w.lease, w.size)
		close(w.granted)
		return true
	})
}
