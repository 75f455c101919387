package cluster

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

const (
	// maxEntrySize is where packing stops. A single larger command (ten
	// messages of 1 MiB are the largest) gets an entry of its own.
	maxEntrySize = 256 << 10

	// maxEntriesInFlight overlaps the fsync of an entry with the apply of the
	// one before. More make entries smaller, which costs throughput.
	maxEntriesInFlight = 2

	// operationOverhead is what an entry holds per command beside its bytes:
	// origin, with an acknowledgement or two, and length. An underestimate costs
	// a copy of the entry.
	operationOverhead = 32
	entryOverhead     = 16

	// maxPooledCommand is the largest buffer kept for the next command.
	maxPooledCommand = 64 << 10
)

// proposal is one command on its way into the log. Its buffers are reused, so
// nobody may hold it after it was recycled.
type proposal struct {
	command []byte // from raftfsm.Registry.AppendCommand
	steps   int    // that it takes of an entry's (raftfsm.Machine.FanOut)
	origin  raftfsm.Origin
	acks    []raftfsm.NumberRange // room for those of origin
	held    int64                 // bytes that admission holds for it
	state   atomic.Int32
	done    chan struct{} // capacity 1: outcome and err are set
	expired *time.Timer

	outcome raftfsm.Outcome
	err     error // ErrNoLeader, ErrOutcomeUnknown
}

// The states of a proposal. Whoever moves it out of waiting decides.
const (
	proposalWaiting int32 = iota
	proposalTaken         // into an entry: only the answer tells the outcome
	proposalLeft          // by its caller: it must not get into an entry
)

// groupCommitter packs the commands that wait into few log entries: one fsync and one
// trip through raft serve them all. Two lanes take turns at packing; a lane
// whose entry is in flight waits for the outcomes and hands them out.
type groupCommitter struct {
	apply   func(entry []byte) raft.ApplyFuture
	header  func(dst []byte) []byte  // appends that of an entry, as of now
	fanOut  func(command []byte) int // steps of a command
	release func(held int64)         // tells admission that so many bytes were answered

	alone bool // the node has no peers; set before the first submit

	mu       sync.Mutex
	ready    sync.Cond // on mu; isReady
	waiting  []*proposal
	size     int // bytes of the commands that wait
	steps    int // of the commands that wait
	inFlight int // commands in entries that are not answered
	closed   bool

	commitDelay commitDelay // under mu
	timeout     *time.Timer // calls stopCommitDelay

	packing chan struct{} // held by the lane that packs
	lanes   sync.WaitGroup
	pool    sync.Pool // of *proposal

	commands, entries, bytes atomic.Uint64
}

// newGroupCommitter starts a coalescer; close ends it.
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

// take gives out an empty proposal, for recycle to get back.
func (c *groupCommitter) take() *proposal {
	return c.pool.Get().(*proposal)
}

// recycle takes back a proposal that was never submitted, or that is answered.
func (c *groupCommitter) recycle(p *proposal) {
	p.expired.Stop()
	p.outcome, p.err, p.held, p.origin = raftfsm.Outcome{}, nil, 0, raftfsm.Origin{}
	if cap(p.command) > maxPooledCommand {
		p.command = nil
	}
	p.state.Store(proposalWaiting)
	c.pool.Put(p)
}

// submit puts p into the log and waits until it is answered; then the error is
// nil, and p's outcome and err tell the rest. If ctx is done or p's timer fires
// before, the error is ErrNoLeader or ErrOutcomeUnknown, and p belongs to the
// coalescer.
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
		p.held = 0 // released with the answer; a second try goes without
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

// isReady reports whether it is time for an entry. While one is in flight, the
// next is worth its fsync only if it is full, or as large and hides a round trip to the
// peers; else it waits for the answer of the first, and grows meanwhile. The caller holds mu.
func (c *groupCommitter) isReady() bool {
	switch {
	case c.closed, c.size >= maxEntrySize, c.steps >= sns.MaxSteps:
		return true
	case c.inFlight == 0:
		return len(c.waiting) > 0 && !c.commitDelay.holds(len(c.waiting))
	}
	return !c.alone && len(c.waiting) >= c.inFlight
}

// close refuses new commands and returns when those that wait are answered.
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

// lane proposes entries, one at a time, until the coalescer is closed and empty.
func (c *groupCommitter) lane() {
	var batch []*proposal
	for {
		c.packing <- struct{}{}
		batch = c.next(batch[:0])
		if len(batch) == 0 {
			<-c.packing
			return
		}
		future := c.apply(c.pack(batch))
		<-c.packing
		c.respond(batch, future)
		clear(batch)
	}
}

// next appends to batch the commands of the next entry, as soon as there is one. An
// entry has publishes of as many steps as it may take (sns.MaxSteps), or one alone
// that has more: the state would put off the rest, which clients see as a delay,
// and in the end as throttling.
// It appends none when the coalescer is closed and empty.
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

// dropFirst removes the first n of list in place.
func dropFirst(list []*proposal, n int) []*proposal {
	kept := copy(list, list[n:])
	clear(list[kept:])
	return list[:kept]
}

// pack makes the entry of a batch. Raft, the log and the body store keep the
// entry, so its memory is never used again.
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

// respond waits for the entry of a batch and hands out its outcomes.
//
//nolint:forbidigo // the time of a commit sets a timer, so it is taken on the clock of timers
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
		p.done <- struct{}{} // p is its caller's from here on
	}
	c.release(held)
}

// landed takes so many commands out of flight, whose commit took so long. If they were
// the last, the next entry may wait for their callers.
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

// stopCommitDelay lets the next entry leave without the callers that have not come back.
// A call that comes too late for its own wait shortens the next one, which does no harm.
func (c *groupCommitter) stopCommitDelay() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.commitDelay.end(len(c.waiting))
	c.ready.Signal()
}
