package servecmd

import (
	"cmp"
	"context"
	"log/slog"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"

	"holdfast.internal/cluster/host"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/lib/ctxtime"
)

// limitMemory returns the limit of the state: what --memory gave, or else half of
// what the process may use.
//
// It also has the garbage collector run earlier rather than let garbage fill the
// rest: left alone, it waits until the heap is twice what is alive. At 1.5 times, a
// node that was filled up to its limit took as much CPU and a sixth less RAM. A
// GOMEMLIMIT is never raised, and beside --memory it holds as it is.
func limitMemory(given cmdutil.ByteSize, log *slog.Logger) cmdutil.ByteSize {
	available, source := host.Memory()
	byHand, goLimit := os.Getenv("GOMEMLIMIT") != "", debug.SetMemoryLimit(-1)
	// Nobody is killed above GOMEMLIMIT, so a tiny one is no reason to refuse all sends.
	if soft := max(goLimit, 2*minMemory); byHand && soft < available {
		available, source = soft, "GOMEMLIMIT"
	}
	state := cmp.Or(int64(given), available/2)
	heap := state + state/2
	switch {
	case !byHand:
		debug.SetMemoryLimit(heap)
	case given == 0:
		debug.SetMemoryLimit(min(heap, goLimit))
	}

	log = log.With("limit_bytes", state, "available_bytes", available, "source", source)
	switch {
	case heap > available:
		log.Warn("the node may run out of memory before it throttles sends: lower --memory to half of the available memory")
	case given == 0 && source != "RAM":
		log.Info("state memory is limited to half of the available memory; use --memory to change the limit")
	}
	return cmdutil.ByteSize(state)
}

// requestBudget is how many bytes of large requests may be under way beside a state of
// that limit. Each is in memory several times: as it came, decoded, and as an entry of
// the log. The largest request always fits.
func requestBudget(memory cmdutil.ByteSize) int {
	const share, least, most = 8, 8 << 20, 256 << 20
	return int(min(max(memory/share, least), most))
}

// connectionBudget is how many connections the API port may have beside a state of that limit.
func connectionBudget(memory cmdutil.ByteSize) int {
	const each, least = 64 << 10, 1024
	return int(max(memory/each, least))
}

// buffers adds up the memory that the ports use for their clients. The node reads it from its
// start, before the ports exist.
type buffers struct {
	mu    sync.Mutex
	ports []func() int
}

func (b *buffers) add(port func() int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.ports = append(b.ports, port)
}

func (b *buffers) bytes() (sum int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, port := range b.ports {
		sum += int64(port())
	}
	return sum
}

// recountPause is kept after a forced collection, in multiples of its duration.
const recountPause = 20

// recountHeap forces collections until ctx is done: one at the start, if the state
// that was loaded may be over its limit, and more for as long as it is. Only a
// collection counts what is alive, and a node that holds sends back makes too little
// garbage to cause one.
func recountHeap(ctx context.Context, limit cmdutil.ByteSize) {
	for size := readMetric(allocatedHeap); ; size = readMetric(liveHeap) {
		began := time.Now()
		if size > uint64(limit) {
			runtime.GC()
		}
		if !ctxtime.Sleep(ctx, max(garbageLook, recountPause*time.Since(began))) {
			return
		}
	}
}

// Metrics of the runtime.
const (
	liveHeap      = "/gc/heap/live:bytes"
	allocatedHeap = "/memory/classes/heap/objects:bytes"
)

func readMetric(name string) uint64 {
	sample := []metrics.Sample{{Name: name}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

const (
	// maxGarbage is about how much garbage there may be beside a large live heap. It
	// is what keeps a node with millions of received messages, 64 bytes each, below
	// a GiB; to mark them costs little, for they have no pointers.
	maxGarbage = 192 << 20

	// minGCPercent bounds what that may cost.
	minGCPercent = 20

	garbageLook = time.Second
)

// limitGarbage has the garbage collector run the earlier, in proportion, the more
// is alive, until ctx is done. GOGC, if it is set, holds instead.
func limitGarbage(ctx context.Context) {
	if os.Getenv("GOGC") != "" {
		return
	}
	percent := 100
	for ticks := time.Tick(garbageLook); ctxtime.AwaitTick(ctx, ticks); {
		if p := gcPercent(readMetric(liveHeap)); p != percent {
			debug.SetGCPercent(p)
			percent = p
		}
	}
}

// gcPercent is the GOGC for a live heap of so many bytes, in steps of ten, since
// to set it stops the world.
func gcPercent(live uint64) int {
	if live <= maxGarbage {
		return 100
	}
	return max(int(10*maxGarbage/live)*10, minGCPercent)
}
