package worker

import (
	"context"
	"sync"
	"time"
)

// Tasks are goroutines that outlive the term in which a worker started them, such as a call whose
// result must still be recorded after a leadership transfer. The zero value is ready to use.
type Tasks struct {
	mu      sync.Mutex
	ctx     context.Context // created on first use
	cancel  context.CancelFunc
	running sync.WaitGroup
}

// Go runs f in a goroutine, unless the node is draining, and reports whether it did. The context is canceled when the
// node drains, after which f has a short grace period in which Node.Do still works.
func (t *Tasks) Go(f func(context.Context)) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	ctx := t.context()
	if ctx.Err() != nil {
		return false
	}
	t.running.Go(func() { f(ctx) })
	return true
}

// Drain cancels all tasks, and rejects new ones.
func (t *Tasks) Drain() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.context()
	t.cancel()
}

// Wait waits until all tasks have returned, or until the timeout. Call Drain first.
func (t *Tasks) Wait(timeout time.Duration) {
	done := make(chan struct{})
	go func() {
		t.running.Wait()
		close(done)
	}()
	select {
	case <-done:
	case <-time.After(timeout):
	}
}

func (t *Tasks) context() context.Context {
	if t.ctx == nil {
		t.ctx, t.cancel = context.WithCancel(context.Background())
	}
	return t.ctx
}
