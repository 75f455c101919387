package cluster

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/lib/bufpool"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

const (
	// maxEntrySize limits the bytes of commands packed into one entry. A larger command (at most ten messages of 1 MiB)
	// gets an entry of its own.
	maxEntrySize = 256 << 10

	// maxEntriesInFlight is 2 so that one entry's fsync overlaps with the previous entry's apply. More would make
	// entries smaller, which costs throughput.
	maxEntriesInFlight = 2

	// operationOverhead estimates the bytes that an entry needs per command for its length and its origin, including an
	// acknowledgment or two. An underestimate only costs a copy of the entry.
	operationOverhead = 32
	entryOverhead     = 16

	// maxPooledCommand is the largest buffer that a proposal keeps for the next command. Larger ones are borrowed.
	maxPooledCommand = 64 << 10

	// bodyOverhead estimates the bytes that a command needs per body for its other fields. An underestimate only costs a
	// copy of the command.
	bodyOverhead = 1 << 10
)

// proposal is one command waiting to be committed. Proposals and their buffers are pooled, so a proposal must not be
// used after recycle.
type proposal struct {
	command []byte // encoded by raftfsm.Registry.AppendCommand
	steps   int    // number of message copies that the command publishes (raftfsm.Machine.FanOut)
	origin  raftfsm.Origin
	acks    []raftfsm.NumberRange // reusable buffer for origin.Acks
	held    int64                 // bytes reserved in admission
	state   atomic.Int32
	done    chan struct{} // capacity 1; signaled once outcome and err are set
	expired *time.Timer

	borrowed []byte // from bufpool, or nil; command may alias it

	outcome raftfsm.Outcome
	err     error // nil, ErrNoLeader or ErrOutcomeUnknown
}

// bufferFor returns an empty buffer in which to encode a command with the given bodies. It is valid until p is recycled.
func (p *proposal) bufferFor(bodies [][]byte) []byte {
	size := 0
	for _, body := range bodies {
		size += bodyOverhead + len(body)
	}
	if size <= maxPooledCommand {
		return p.command[:0]
	}
	p.borrowed = bufpool.Get(size)
	return p.borrowed
}

// States of a proposal. A lane and the caller race to move it out of proposalWaiting with a compare-and-swap.
const (
	proposalWaiting int32 = iota
	proposalTaken         // packed into an entry, so the command may be executed
	proposalLeft          // withdrawn by its caller, so it must not be packed
)

// groupCommitter implements group commit: it packs the waiting commands into one log entry, so that they share one
// fsync and one pass through Raft.
//
// A caller encodes its own command, queues it with submit, and blocks. Two goroutines, the lanes, take turns: a lane
// takes a batch from the queue, concatenates it, passes the entry to Raft, and then lets the other lane pack while it
// waits for the outcomes and wakes the callers.
//
// Every entry costs an fsync regardless of its size, so isReady lets entries grow. With nothing in flight, an entry is
// proposed at once, unless commitDelay expects recent callers to return. A second entry is proposed only if it is full
// or, with peers, has as many commands as are in flight. On a single node it would merely queue behind the first fsync.
//
// Invariants:
//
//   - A lane holds the packing lock from when it stamps an entry with cluster time until Raft has the entry, so entries
//     reach Raft in queue order.
//   - One compare-and-swap on proposal.state decides whether a command is packed or withdrawn. A caller that withdraws
//     its command gets ErrNoLeader, which proves that the command will never be in the log.
//   - A caller that stops waiting must not touch its proposal again, because a lane may still use it.
//   - Entry buffers are never reused, because Raft, the log and the body store alias them.
//
// Lock order: packing, then mu, then admission.mu (through release), then the body store's lock. mu is never held while
// calling Raft.
type groupCommitter struct {
	apply   func(entry []byte) raft.ApplyFuture
	header  func(dst []byte) []byte  // appends an entry header with the current cluster time
	fanOut  func(command []byte) int // returns the number of message copies that a command publishes
	release func(held int64)         // returns the reserved bytes of finished commands to admission

	alone bool // the node has no peers; set before the first submit

	mu       sync.Mutex
	ready    sync.Cond // uses mu; signaled when isReady becomes true
	waiting  []*proposal
	size     int // total bytes of the waiting commands
	steps    int // total steps of the waiting commands
	inFlight int // number of commands in proposed entries that have no result yet
	closed   bool

	commitDelay commitDelay // guarded by mu
	timeout     *time.Timer // calls stopCommitDelay

	packing chan struct{} // semaphore held by the lane that is building an entry
	lanes   sync.WaitGroup
	pool    sync.Pool // pool of *proposal

	commands, entries, bytes atomic.Uint64

	// occupied grows by one nanosecond per nanosecond while every lane has a full entry in flight, and proportionally
	// slower with fewer or smaller entries.
	occupied atomic.Int64
}

// newGroupCommitter returns a groupCommitter whose lanes run until close.
func newGroupCommitter(
	apply func([]byte) raft.ApplyFuture, header func([]byte) []byte, fanOut func([]byte) int, release func(int64),
) *groupCommitter {
	c := &groupCommitter{apply: apply, header: header, fanOut: fanOut, release: release, packing: make(chan struct{}, 1)}
	c.ready.L = &c.mu
	c.timeout = time.AfterFunc(time.Hour, c.stopCommitDelay)
	c.timeout.Stop()
	c.pool.New = func() any {
		timer := time.NewTimer(time.Hour)
		timer.Stop()
		return &proposal{done: make(chan struct{}, 1), expired: timer}
	}
	for range maxEntriesInFlight {
		c.lanes.Go(c.lane)
	}
	return c
}

// take returns an empty proposal from the pool.
func (c *groupCommitter) take() *proposal {
	return c.pool.Get().(*proposal)
}

// recycle returns p to the pool. p must have completed, or never have been submitted.
func (c *groupCommitter) recycle(p *proposal) {
	p.expired.Stop()
	p.outcome, p.err, p.held, p.origin = raftfsm.Outcome{}, nil, 0, raftfsm.Origin{}
	if p.borrowed != nil || cap(p.command) > maxPooledCommand {
		bufpool.Put(p.borrowed)
		p.command, p.borrowed = nil, nil
	}
	p.state.Store(proposalWaiting)
	c.pool.Put(p)
}

// submit queues p and waits for its result. If it returns nil, the result is in p.outcome and p.err. If ctx ends or p's
// timer fires first, it returns ErrNoLeader or ErrOutcomeUnknown, and the caller must not use or recycle p.
func (c *groupCommitter) submit(ctx context.Context, p *proposal) error {
	p.state.Store(proposalWaiting)
	p.steps = c.fanOut(p.command)
	if !c.enqueue(p) {
		c.release(p.held)
		p.held, p.err = 0, ErrNoLeader
		return nil
	}
	select {
	case <-p.done:
		p.held = 0 // the lane releases the bytes, so a retry must not release them again
		return nil
	case <-ctx.Done():
	case <-p.expired.C:
	}
	if p.state.CompareAndSwap(proposalWaiting, proposalLeft) {
		return ErrNoLeader
	}
	return ErrOutcomeUnknown
}

func (c *groupCommitter) enqueue(p *proposal) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return false
	}
	c.waiting = append(c.waiting, p)
	c.size += len(p.command)
	c.steps += p.steps
	if c.isReady() {
		c.ready.Signal()
	}
	return true
}

// isReady reports whether to propose an entry now. While one entry is in flight, a second is worth its fsync only if it
// is full, or if it is as large as the first and can overlap a round trip to the peers. The caller holds mu.
func (c *groupCommitter) isReady() bool {
	switch {
	case c.closed, c.size >= maxEntrySize, c.steps >= sns.MaxSteps:
		return true
	case c.inFlight == 0:
		return len(c.waiting) > 0 && !c.commitDelay.holds(len(c.waiting))
	}
	return !c.alone && len(c.waiting) >= c.inFlight
}

// close rejects new commands, and returns once all queued commands have a result.
func (c *groupCommitter) close() {
	c.mu.Lock()
	c.closed = true
	c.ready.Broadcast()
	c.mu.Unlock()
	c.lanes.Wait()
}

func (c *groupCommitter) isClosed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.closed
}

// lane proposes entries, one at a time, until the group committer is closed and its queue is empty.
//
//nolint:forbidigo // occupied is sampled by a ticker, so it must come from the timers' clock
func (c *groupCommitter) lane() {
	var batch []*proposal
	for {
		c.packing <- struct{}{}
		batch = c.next(batch[:0])
		if len(batch) == 0 {
			<-c.packing
			return
		}
		began, share := time.Now(), fullness(batch)/maxEntriesInFlight // apply blocks while Raft writes the previous entry
		future := c.apply(c.pack(batch))
		<-c.packing
		c.respond(batch, future)
		c.occupied.Add(int64(share * float64(time.Since(began))))
		clear(batch)
	}
}

// next waits until an entry is due and appends its commands to batch. It appends none once the group committer is
// closed and its queue is empty.
//
// The publishes of an entry total at most sns.MaxSteps copies, unless a single publish has more. The state machine
// would defer any excess, which clients would see as delay and eventually as throttling.
func (c *groupCommitter) next(batch []*proposal) []*proposal {
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		for !c.isReady() {
			c.ready.Wait()
		}
		c.timeout.Stop()
		c.commitDelay.end(len(c.waiting))
		taken, size, steps := 0, 0, 0
		for _, p := range c.waiting {
			full := size > 0 && size+len(p.command) > maxEntrySize
			if full || steps > 0 && p.steps > 0 && steps+p.steps > sns.MaxSteps {
				break
			}
			taken++
			c.size -= len(p.command)
			c.steps -= p.steps
			if !p.state.CompareAndSwap(proposalWaiting, proposalTaken) {
				c.release(p.held)
				continue
			}
			size += len(p.command)
			steps += p.steps
			batch = append(batch, p)
		}
		c.waiting = dropFirst(c.waiting, taken)
		if len(batch) > 0 || c.closed && len(c.waiting) == 0 {
			c.inFlight += len(batch)
			return batch
		}
	}
}

func dropFirst(list []*proposal, n int) []*proposal {
	kept := copy(list, list[n:])
	clear(list[kept:])
	return list[:kept]
}

// pack encodes a batch as a log entry. The buffer is never reused, because Raft, the log and the body store keep
// references to it.
func (c *groupCommitter) pack(batch []*proposal) []byte {
	size := entryOverhead
	for _, p := range batch {
		size += operationOverhead + len(p.command)
	}
	entry := c.header(make([]byte, 0, size))
	for _, p := range batch {
		entry = raftfsm.AppendOperation(entry, p.origin, p.command)
	}
	c.commands.Add(uint64(len(batch)))
	c.entries.Add(1)
	c.bytes.Add(uint64(len(entry)))
	return entry
}

// respond waits for the entry of a batch to be applied, and passes each outcome to its caller.
//
//nolint:forbidigo // the commit latency sets a timer, so it must come from the timers' clock
func (c *groupCommitter) respond(batch []*proposal, future raft.ApplyFuture) {
	proposed := time.Now()
	err := future.Error()
	var outcomes []raftfsm.Outcome
	switch {
	case err == nil:
		outcomes = future.Response().(*raftfsm.Applied).Outcomes
	case notApplied(err):
		err = ErrNoLeader
	default:
		err = ErrOutcomeUnknown
	}
	c.landed(len(batch), time.Since(proposed))
	held := int64(0)
	for i, p := range batch {
		held += p.held
		if p.err = err; err == nil {
			p.outcome = outcomes[i]
		}
		p.done <- struct{}{} // the caller owns p from here on
	}
	c.release(held)
}

// fullness returns the size of a batch as a fraction of the number of such commands that fit in one entry.
func fullness(batch []*proposal) float64 {
	n, size, steps := len(batch), 0, 0
	for _, p := range batch {
		size, steps = size+len(p.command), steps+p.steps
	}
	fit := n * maxEntrySize / max(size, 1)
	if steps > 0 {
		fit = min(fit, n*sns.MaxSteps/steps)
	}
	return float64(n) / float64(max(fit, n))
}

// landed records that an entry with the given number of commands finished after the given commit latency. If nothing
// else is in flight, it may start a commit delay so that their callers can join the next entry.
func (c *groupCommitter) landed(commands int, commit time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.inFlight -= commands
	if c.inFlight == 0 {
		if d := c.commitDelay.begin(commands, len(c.waiting), commit); d > 0 {
			c.timeout.Reset(d)
		}
	}
	if c.isReady() {
		c.ready.Signal()
	}
}

// stopCommitDelay ends the commit delay when its timer fires. A late call shortens the next delay instead, which is
// harmless.
func (c *groupCommitter) stopCommitDelay() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.commitDelay.end(len(c.waiting))
	c.ready.Signal()
}
