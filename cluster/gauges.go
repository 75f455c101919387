package cluster

import (
	"bytes"
	"context"
	"log/slog"
	"math"
	"os"
	"strconv"
	"sync"
	"time"

	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/raftfsm"
)

// gaugeEvery is how often disk space and memory are sampled. With a longer interval, the writes between two samples
// could use up the reserve of a small disk.
const gaugeEvery = 100 * time.Millisecond

// gauges samples disk space and memory, and reports shortages to admission. Its goroutine may block if the disk hangs.
type gauges struct {
	free      func() (int64, error)      // returns the free disk space in bytes; nil if the stores are in memory
	stored    func() (log, bodies int64) // returns the bytes on disk
	elapsed   func() time.Duration
	memory    int64 // memory limit for the state, in bytes
	reserve   int64 // disk reserve, in bytes
	admission *admission
	machine   *raftfsm.Machine
	log       *slog.Logger
	// majority reports whether isShort holds for the disks of a majority of the voters; own is this node's disk.
	majority func(own diskState, isShort func(diskState) bool) bool
	// room returns the reading.room that a majority of the voters have, given this node's.
	room func(own int64) int64
	// up returns the latest ping responses of the other members that are up.
	up func() []pong
	// scarce is called after each sample with whether this node's disk is below its reserve.
	scarce func(low bool)
	// limitMerges is called after each sample of the disk with the bytes that a snapshot may copy between segments.
	limitMerges func(bytes int64)

	looking                    sync.Mutex // serializes calls of look
	diskWarning, memoryWarning warning
	state                      stateMemory

	mu     sync.Mutex
	latest reading
	panics uint64 // the state machine's panic count when a panic was last logged
}

// reading is one sample of disk space and memory.
type reading struct {
	free    int64 // bytes of disk that the node may use
	stored  int64 // bytes of log and bodies on the disk
	bodies  int64 // part of stored that is bodies
	unsaved int64 // bytes of bodies in no snapshot
	// room is the free space above diskFloor, less the unsaved bodies, which a snapshot writes before it can trim the log.
	// It is negative if that snapshot would not fit above diskFloor.
	room     int64
	nearDisk bool
	lowDisk  bool
	broken   bool // the query for free space failed
	heap     int64
	fullHeap bool
	near     []string // the WarnedLimits whose warning is active
}

func (g *gauges) run(ctx context.Context) {
	for ticks := time.Tick(gaugeEvery); ctxtime.AwaitTick(ctx, ticks); {
		g.look()
	}
}

// look takes a sample, updates backpressure and logs any changes.
func (g *gauges) look() {
	g.looking.Lock()
	defer g.looking.Unlock()
	r := reading{heap: g.state.read(), unsaved: g.admission.pending(), room: math.MaxInt64}
	r.fullHeap = r.heap > g.memory
	if g.free != nil {
		free, err := g.free()
		r.free, r.broken = free, err != nil
		r.lowDisk = r.broken || free < g.reserve
		r.room = free - diskFloor(g.reserve) - r.unsaved
		g.limitMerges((free - r.unsaved) / 2) // the rest is for the state and new log
		log, bodies := g.stored()
		r.stored, r.bodies = log+bodies, bodies
		r.nearDisk = isDiskNear(r.stored, free, g.reserve)
	}
	g.scarce(r.lowDisk)
	g.admission.observe(g.shortage(r))
	r.near = g.warnOfLimits(r)

	g.mu.Lock()
	before := g.latest
	g.latest = r
	g.mu.Unlock()
	g.report(before, r)
}

const (
	// Even when memory is full, already accepted work waits only once messages or unsaved bodies take
	// 1/acceptedMemoryShare of the memory limit.
	acceptedMemoryShare = 8
	// maxAcceptedDisk caps the bytes of the disk reserve that already accepted work may use, which is otherwise half.
	maxAcceptedDisk = 1 << 30
)

// diskState is what a member reports of its disk. Its sizes are in bytes.
type diskState struct {
	low           bool // free space is below the reserve, or cannot be determined
	free, reserve int64
}

func (d diskState) isLow() bool { return d.low }

func (d diskState) isExhausted() bool {
	return d.low && (d.free == 0 || d.free < diskFloor(d.reserve))
}

// diskFloor returns the part of a disk's reserve that even already accepted work must leave free.
func diskFloor(reserve int64) int64 { return reserve - min(reserve/2, maxAcceptedDisk) }

// shortage decides which work must wait, given a reading.
//
// Already accepted work can itself be what fills the node: events hold memory and disk space until their fan-out ends,
// and schedules until they fire. It may therefore use half of the disk reserve, and waits for memory only while
// consumers or a snapshot can free a substantial amount. Once a snapshot is overdue, accepted work waits earlier than
// new work, so that one large fan-out cannot block all sends.
func (g *gauges) shortage(r reading) shortage {
	own := diskState{r.lowDisk, r.free, g.reserve}
	s := shortage{disk: g.majority(own, diskState.isLow), memory: r.fullHeap, room: g.room(r.room), unsaved: r.unsaved}
	s.bodyLimit = bodyLimit(g.memory, r.room, g.up())
	s.acceptedPending = acceptedBodyLimit(g.memory, s.bodyLimit)
	share := max(g.memory/acceptedMemoryShare, snapshotScarceBytes)
	switch {
	case g.majority(own, diskState.isExhausted), r.fullHeap && int64(g.machine.Usage()[usage.Messages].Memory) >= share:
		s.acceptedPending = 0
	case r.fullHeap:
		s.acceptedPending = min(s.acceptedPending, share)
	}
	return s
}

func (g *gauges) report(before, now reading) {
	switch {
	case now.lowDisk && !before.lowDisk:
		g.log.Warn("disk space is below the reserve", "free_bytes", now.free, "reserve_bytes", g.reserve)
	case before.lowDisk && !now.lowDisk:
		g.log.Info("disk space is above the reserve again", "free_bytes", now.free, "reserve_bytes", g.reserve)
	}
	switch {
	case now.fullHeap && !before.fullHeap:
		g.log.Warn("memory use is over the limit; sends are throttled", "heap_bytes", now.heap, "limit_bytes", g.memory,
			"advice", "consume or purge messages, or raise --memory")
	case before.fullHeap && !now.fullHeap:
		g.log.Info("memory use is below the limit again", "heap_bytes", now.heap, "limit_bytes", g.memory)
	}
	if panics := g.machine.Panics(); panics != g.panics {
		g.panics = panics
		if p, ok := g.machine.LastPanic(); ok {
			g.log.Error("command panicked; its queue, if any, is marked as damaged", "index", p.Index, "command", p.Command,
				"account", p.Queue.Account, "queue", p.Queue.Name, "panic", p.Value, "stack", p.Stack)
		}
	}
}

func (g *gauges) read() reading {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.latest
}

// freeSpaceOf returns a function that reports the free bytes on dir's file system, or nil if dir is empty.
func freeSpaceOf(dir string) func() (int64, error) {
	if dir == "" {
		return nil
	}
	return func() (int64, error) {
		_, free, err := store.DiskSpace(dir)
		return free, err
	}
}

// residentMemory returns the resident set size of this process in bytes, or 0 if it is unknown.
func residentMemory() int64 {
	data, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		return 0
	}
	fields := bytes.Fields(data)
	if len(fields) < 2 {
		return 0
	}
	pages, err := strconv.ParseInt(string(fields[1]), 10, 64)
	if err != nil {
		return 0
	}
	return pages * int64(os.Getpagesize())
}
