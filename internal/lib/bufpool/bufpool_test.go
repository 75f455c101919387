package bufpool

import (
	"runtime"
	"sync"
	"testing"
	"weak"
)

func TestSizeClasses(t *testing.T) {
	capacities := map[*sync.Pool]int{}
	for size := 1; size <= maxPooled; size++ {
		pool, capacity := classOf(size)
		most := size + size/8
		if size <= maxSmall {
			most = 2*size - 1
		}
		if capacity < size || capacity > most {
			t.Fatalf("%d bytes: got a capacity of %d, want at most %d", size, capacity, most)
		}
		if capacity == size {
			if other, shared := capacities[pool]; shared {
				t.Fatalf("the capacities %d and %d share a pool", other, capacity)
			}
			capacities[pool] = capacity
		}
	}
	if len(capacities) != len(pools) {
		t.Errorf("got %d classes for %d pools", len(capacities), len(pools))
	}
}

func TestGetReturnsTheAnnouncedCapacity(t *testing.T) {
	for _, size := range []int{0, 1, 1000, maxSmall, maxSmall + 1, 1<<20 + 1, maxPooled, maxPooled + 1} {
		Put(make([]byte, size)) // must be dropped unless it has the capacity of its class
		if buf := Get(size); len(buf) != 0 || cap(buf) != Capacity(size) || cap(buf) < size {
			t.Errorf("%d bytes: got length %d and capacity %d, want 0 and %d", size, len(buf), cap(buf), Capacity(size))
		}
	}
}

func TestBuffersAreReused(t *testing.T) {
	for _, size := range []int{1000, 300_000} {
		reused := false
		for try := 0; try < 100 && !reused; try++ { // a sync.Pool may drop any item
			buf := append(Get(size), 1)
			Put(buf)
			reused = &append(Get(size), 1)[0] == &buf[0]
		}
		if !reused {
			t.Errorf("buffers of %d bytes are not reused", size)
		}
	}
}

func TestIdleLargeBufferIsNotLiveHeap(t *testing.T) {
	runtime.GC() // so that no collection is in progress
	buf := append(Get(maxSmall+1), 1)
	first := weak.Make(&buf[0])
	Put(buf)
	runtime.GC()
	if first.Value() != nil {
		t.Error("an idle buffer survived a garbage collection")
	}
	if got := cap(Get(maxSmall + 1)); got != Capacity(maxSmall+1) {
		t.Errorf("got a capacity of %d after the collection", got)
	}
}
