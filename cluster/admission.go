package cluster

import (
	"container/list"
	"context"
	"sync"
	"time"
)

const (
	// maxHeld is how many bytes of growing commands may be between admission
	// and their answer.
	maxHeld = 16 << 20

	// maxPendingBodies is how many bytes of bodies may be in no snapshot yet.
	maxPendingBodies = 192 << 20

	// commandOverhead is counted for a command beside its bodies.
	commandOverhead = 256
)

// shortage is what the cluster lacks, as the gauges last saw it.
type shortage struct {
	disk, memory bool // for new work
	// acceptedPending is how many bytes of bodies may await a snapshot before accepted work waits too.
	// They grow too fast to be compared only at each look of the gauges.
	acceptedPending int64
}

// admission decides, before the log, when a growing command may go on. New work waits first come,
// first served. Accepted work does not wait behind it, because it can free what new work waits for.
type admission struct {
	pending func() int64 // bytes of bodies in no snapshot

	mu      sync.Mutex
	held    int64
	waiting list.List // of *hold
	short   shortage
	closed  bool
	refused uint64
}

// hold is a growing command that stands in line.
type hold struct {
	size    int64
	decided chan struct{} // closed when admitted, or when admission is closed
}

// admit returns when a command of that size may go on; release gives the bytes
// back. The error is ErrOverloaded when ctx is done or expired fires before, and
// ErrNoLeader when the node closes.
func (a *admission) admit(ctx context.Context, expired <-chan time.Time, size int64) error {
	a.mu.Lock()
	if a.closed {
		a.mu.Unlock()
		return ErrNoLeader
	}
	if a.waiting.Len() == 0 && a.fits(size) {
		a.held += size
		a.mu.Unlock()
		return nil
	}
	h := &hold{size: size, decided: make(chan struct{})}
	place := a.waiting.PushBack(h)
	a.mu.Unlock()

	select {
	case <-h.decided:
	case <-ctx.Done():
	case <-expired:
	}
	return a.decide(place)
}

// holdsAccepted reports whether accepted work must wait.
func (a *admission) holdsAccepted() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.pending() >= a.short.acceptedPending
}

// admitAccepted is admit for accepted work. It holds no bytes, because each of the leader's workers
// proposes one command at a time.
func (a *admission) admitAccepted(ctx context.Context, expired <-chan time.Time) error {
	for a.holdsAccepted() {
		select {
		case <-time.After(gaugeEvery):
		case <-ctx.Done():
			return a.reject()
		case <-expired:
			return a.reject()
		}
	}
	return nil
}

// reject counts a command that is throttled, and returns its error.
func (a *admission) reject() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.refused++
	return ErrOverloaded
}

// decide is the end of the wait of the command at place.
func (a *admission) decide(place *list.Element) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	select {
	case <-place.Value.(*hold).decided:
		if a.closed {
			return ErrNoLeader
		}
		return nil
	default:
	}
	a.waiting.Remove(place)
	a.refused++
	a.letIn() // a smaller one behind it may fit
	return ErrOverloaded
}

// release gives back the bytes of commands that were answered.
func (a *admission) release(size int64) {
	if size == 0 {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.held -= size
	a.letIn()
}

// observe tells what the node is short of. It is called at least once a second,
// so it also notices a snapshot that made pending smaller.
func (a *admission) observe(short shortage) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.short = short
	a.letIn()
}

// close refuses whoever waits and whoever comes.
func (a *admission) close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.closed = true
	for e := a.waiting.Front(); e != nil; e = e.Next() {
		close(e.Value.(*hold).decided)
	}
	a.waiting.Init()
}

// letIn admits from the head of the line as long as it fits. The caller holds mu.
func (a *admission) letIn() {
	for e := a.waiting.Front(); e != nil; e = a.waiting.Front() {
		h := e.Value.(*hold)
		if !a.fits(h.size) {
			return
		}
		a.held += h.size
		a.waiting.Remove(e)
		close(h.decided)
	}
}

// fits reports whether a command of that size may go on now. One that is larger
// than the limit goes alone. The caller holds mu.
func (a *admission) fits(size int64) bool {
	return !a.short.disk && !a.short.memory &&
		(a.held == 0 || a.held+size <= maxHeld) &&
		a.pending() < maxPendingBodies
}

// The reasons for which growing commands are held back, in the order in which they are
// told. A burst, which waits for answers to those before, is none.
const (
	HeldForDisk   = "disk"   // the disks of a majority are below their reserve
	HeldForMemory = "memory" // the live heap is above its limit
	HeldForBodies = "bodies" // as many bodies as may be are in no snapshot yet
)

// HoldReasons are all of them.
func HoldReasons() []string { return []string{HeldForDisk, HeldForMemory, HeldForBodies} }

// reasons is why growing commands are held back now; empty if they are not.
func (a *admission) reasons() (why []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.short.disk {
		why = append(why, HeldForDisk)
	}
	if a.short.memory {
		why = append(why, HeldForMemory)
	}
	if a.pending() >= maxPendingBodies {
		why = append(why, HeldForBodies)
	}
	return why
}

// refusals is the number of commands that were refused so far.
func (a *admission) refusals() uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.refused
}
