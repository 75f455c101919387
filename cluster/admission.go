package cluster

import (
	"container/list"
	"context"
	"sync"
	"time"
)

const (
	// maxHeld limits the total bytes of state-growing commands that are admitted but not yet completed.
	maxHeld = 16 << 20

	// commandOverhead is the number of bytes that admission adds to the encoded size of each command.
	commandOverhead = 256
)

// shortage describes which resources the cluster lacks, as of the latest gauge reading.
type shortage struct {
	disk, memory bool // new work must wait for disk space, or for memory
	// acceptedPending is the size of unsaved bodies, in bytes, at which already accepted work must wait too. It is a
	// threshold rather than a flag because bodies grow too fast to be checked only at each gauge reading.
	acceptedPending int64
	// bodyLimit is the corresponding threshold for new work. It is 0 before the first reading.
	bodyLimit int64
	// room is the reading.room that a majority of the disks have, and unsaved the size of unsaved bodies that it includes.
	// Admission updates both between readings, for the same reason.
	room, unsaved int64
}

// admission applies backpressure to state-growing commands before they are proposed. New work waits in FIFO order.
// Already accepted work, such as a fan-out, bypasses that queue, because it can free what new work is waiting for.
type admission struct {
	pending func() int64 // returns the bytes of bodies not yet in a snapshot

	mu       sync.Mutex
	held     int64
	accepted int64     // bytes of already accepted work that are admitted but not yet completed
	waiting  list.List // of *hold
	short    shortage
	closed   bool
	refused  uint64
}

// hold is a state-growing command that is waiting for admission.
type hold struct {
	size    int64
	decided chan struct{} // closed when admitted, or when admission is closed
}

// admit blocks until a command of size bytes may be proposed; release returns the bytes afterward. The error is
// ErrOverloaded if ctx ends or expired fires first, and ErrNoLeader if the node is closing.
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

// holdsAccepted reports whether backpressure applies even to already accepted work, such as a fan-out.
func (a *admission) holdsAccepted() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return !a.fitsAccepted()
}

// fitsAccepted reports whether already accepted work may continue. Each byte of a body needs two on disk, one in the log
// and one in a snapshot. The caller holds mu.
func (a *admission) fitsAccepted() bool {
	pending := a.pending()
	a.short.room -= 2 * max(pending-a.short.unsaved, 0)
	a.short.unsaved = pending
	return pending < a.short.acceptedPending && a.short.room >= 2*a.accepted
}

func (a *admission) reserveAccepted(size int64) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.fitsAccepted() {
		return false
	}
	a.accepted += size
	return true
}

func (a *admission) releaseAccepted(size int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.accepted -= size
}

// admitAccepted is like admit, for already accepted work; releaseAccepted returns the bytes afterward. They do not count
// toward maxHeld, because the leader's workers bound their own proposals.
func (a *admission) admitAccepted(ctx context.Context, expired <-chan time.Time, size int64) error {
	for !a.reserveAccepted(size) {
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

// decide ends the wait of the command queued at place. It returns nil if the command was admitted.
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
	a.letIn() // a smaller command behind this one may fit
	return ErrOverloaded
}

// release returns the bytes that admit reserved for commands that have completed.
func (a *admission) release(size int64) {
	if size == 0 {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.held -= size
	a.letIn()
}

// observe records the current shortage and admits waiting commands. It is called at least once a second, so it also
// notices when a snapshot has reduced the unsaved bodies.
func (a *admission) observe(short shortage) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.short = short
	a.letIn()
}

// close rejects all waiting and future commands.
func (a *admission) close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.closed = true
	for e := a.waiting.Front(); e != nil; e = e.Next() {
		close(e.Value.(*hold).decided)
	}
	a.waiting.Init()
}

// letIn admits waiting commands in FIFO order until one does not fit. The caller holds mu.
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

// fits reports whether a command of size bytes may be admitted now. A command larger than maxHeld is admitted when no
// other is in flight. The caller holds mu.
func (a *admission) fits(size int64) bool {
	return !a.short.disk && !a.short.memory &&
		(a.held == 0 || a.held+size <= maxHeld) &&
		!a.isAtBodyLimit()
}

// isAtBodyLimit reports whether the unsaved bodies have reached their limit. The caller holds mu.
func (a *admission) isAtBodyLimit() bool {
	return a.pending() >= max(a.short.bodyLimit, minPendingBodies)
}

// waitsForSnapshot reports whether new work is throttled until a snapshot has saved the bodies.
func (a *admission) waitsForSnapshot() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.isAtBodyLimit()
}

// Reasons for backpressure, in the order in which they are reported. A burst that only waits for earlier commands to
// complete is not reported.
const (
	HeldForDisk   = "disk"   // the disks of a majority are below their reserve
	HeldForMemory = "memory" // the live heap is above its limit
	HeldForBodies = "bodies" // bodies not yet in a snapshot have reached their limit
)

// HoldReasons returns all possible reasons for backpressure.
func HoldReasons() []string { return []string{HeldForDisk, HeldForMemory, HeldForBodies} }

// reasons returns the current reasons for backpressure, if any.
func (a *admission) reasons() (why []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.short.disk {
		why = append(why, HeldForDisk)
	}
	if a.short.memory {
		why = append(why, HeldForMemory)
	}
	if a.isAtBodyLimit() {
		why = append(why, HeldForBodies)
	}
	return why
}

// refusals returns the number of commands rejected with ErrOverloaded so far.
func (a *admission) refusals() uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.refused
}
