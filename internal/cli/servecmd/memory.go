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

// limitMemory returns the memory limit for the broker's state: --memory, or else half of the available memory.
//
// It also sets Go's soft memory limit to 1.5 times that value. By default the garbage collector waits until the heap is
// twice the live size; at 1.5 times, a full node used the same CPU and a sixth less RAM. An explicit GOMEMLIMIT is
// never raised, and is left unchanged if --memory is also set.
func limitMemory(given cmdutil.ByteSize, log *slog.Logger) cmdutil.ByteSize {
	available, source := host.Memory()
	byHand, goLimit := os.Getenv("GOMEMLIMIT") != "", debug.SetMemoryLimit(-1)
	// GOMEMLIMIT is only a soft limit, so a tiny value must not make the node throttle every send.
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

// requestBudget returns how many bytes of large requests may be in progress, given the state's memory limit. Each
// request is in memory several times: raw, decoded, and as a log entry. The largest request always fits.
func requestBudget(memory cmdutil.ByteSize) int {
	const share, least, most = 8, 8 << 20, 256 << 20
	return int(min(max(memory/share, least), most))
}

// connectionBudget returns the API port's connection limit, given the state's memory limit.
func connectionBudget(memory cmdutil.ByteSize) int {
	const each, least = 64 << 10, 1024
	return int(max(memory/each, least))
}

// buffers sums the memory that the ports use for client buffers. Ports are added later, because the node starts reading
// the sum before they exist.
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

// recountPause is the pause after a forced garbage collection, as a multiple of the collection's duration.
const recountPause = 20

// recountHeap forces garbage collections until ctx is done: once at startup if the loaded state may exceed the limit,
// and then whenever the live heap does. Only a collection updates the live heap size, and a node that throttles sends
// allocates too little to trigger a collection.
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

// Names of runtime/metrics values.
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
	// maxGarbage is roughly how many bytes of garbage may accumulate on top of a large live heap. It keeps a node with
	// millions of in-flight messages (64 bytes each) below 1 GiB. The extra collections are cheap, because those
	// messages contain no pointers to mark.
	maxGarbage = 192 << 20

	// minGCPercent is the lowest GOGC value used. It bounds the CPU cost of the extra collections.
	minGCPercent = 20

	garbageLook = time.Second
)

// limitGarbage lowers the GC percentage as the live heap grows, until ctx is done. It does nothing if GOGC is set.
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

// gcPercent returns the GOGC value for a live heap of the given size in bytes. The value changes in steps of ten,
// because setting it stops the world.
func gcPercent(live uint64) int {
	if live <= maxGarbage {
		return 100
	}
	return max(int(10*maxGarbage/live)*10, minGCPercent)
}
