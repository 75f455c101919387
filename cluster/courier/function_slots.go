package courier

import "context"

// takeSlot takes a slot of the concurrency limit that a function shares with other workers. If none is free, it returns
// false, and a goroutine waits for a slot and then requeues the endpoint's lines. No job is chosen until then, so a
// pause or an unsubscribe in the meantime takes effect.
func (d *dispatcher) takeSlot(ctx context.Context, e *endpoint) (release func(), ok bool) {
	if e.function == "" {
		return func() {}, true
	}
	if release, ok = d.granted[e]; ok {
		delete(d.granted, e)
		return release, true
	}
	key, limit := e.function, e.concurrency
	if release, ok = d.FunctionSlots.TryAcquire(key, limit); ok || e.awaitsSlot {
		return release, ok
	}
	e.awaitsSlot = true
	d.workers.Go(func() {
		release, err := d.FunctionSlots.Acquire(ctx, key, limit)
		if err != nil {
			return
		}
		d.mu.Lock()
		defer d.mu.Unlock()
		e.awaitsSlot, d.granted[e] = false, release
		e.lineUp()
		d.awaken()
	})
	return nil, false
}

// releaseUnusedSlots releases the function slots that were granted but that no attempt could use.
func (d *dispatcher) releaseUnusedSlots() {
	for e, release := range d.granted {
		release()
		delete(d.granted, e)
	}
}
