package services_test

import (
	"runtime"
	"testing"
	"testing/synctest"

	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

const (
	// memoryFactor is the factor by which reported memory may differ from the measured heap, either way.
	memoryFactor = 3
	// heapNoise is the heap growth, in bytes, allowed for caches and the test itself.
	heapNoise = 256 << 10
)

// runMachine runs a test on a broker with no log and all bodies in memory. No tick is applied unless time passes.
func runMachine(t *testing.T, test func(c *tenant, reported func() int64)) {
	synctest.Test(t, func(t *testing.T) {
		b, err := testbroker.Start()
		testenv.Must(t, err)
		defer b.Close()
		c := newTenant(t, b, largeAccount)
		c.must(c.do(raftfsm.SetSetting{Name: "lambda", Value: "f=http://127.0.0.1/f,*=http://{name}.invalid"}))
		test(c, func() int64 { return int64(b.Machine.Usage().Sum().Memory) })
	})
}

func TestContractReportedMemoryOfDefinitionsIsTrue(t *testing.T) {
	testenv.RequireAll(t)
	forEachWorkload(t, func(t *testing.T, w workload) {
		for _, largest := range []bool{false, true} {
			runMachine(t, func(c *tenant, memory func() int64) {
				reported := func() int64 { return memory() + int64(c.broker.Machine.Usage().Sum().BodyBytes) }
				c.must(w.definitions.create(c, c.next(), largest)) // warm up the API's caches
				heapBefore, before := liveHeap(), reported()
				for n := 0; n < 900 && reported()-before < 8<<20; n++ {
					c.must(w.definitions.create(c, c.next(), largest))
				}
				compiled := leaderMemory(c)
				heap, got := liveHeap()-heapBefore, reported()-before
				runtime.KeepAlive(compiled)
				c.t.Logf("largest %t: %d bytes reported, %d in the heap", largest, got, heap)
				if heap > memoryFactor*got+heapNoise || got > memoryFactor*heap {
					c.t.Errorf("largest %t: %d bytes are reported, and the heap has grown by %d", largest, got, heap)
				}
			})
		}
	})
}

// leaderMemory returns what a leader's workers derive from the state: the compiled filters of mappings.
func leaderMemory(c *tenant) (patterns []*sns.EventPattern) {
	c.broker.Machine.View(func(v raftfsm.View) {
		for _, m := range lambda.Mappings(v) {
			for _, filter := range m.Filters {
				pattern, _ := sns.ParseEventPattern(filter)
				patterns = append(patterns, pattern)
			}
		}
	})
	return patterns
}

// This broker never frees message bodies, so the heap is compared with the peak of the reported memory.
func TestContractCostliestWorkIsReportedAndBoundedForEachEntry(t *testing.T) {
	const (
		maxAllocated    = 32 << 20 // bytes that applying one log entry may allocate
		heapSampleEvery = 10       // log entries between heap samples
	)
	forEachWorkload(t, func(t *testing.T, w workload) {
		if w.costliest == nil {
			return
		}
		runMachine(t, func(c *tenant, reported func() int64) {
			heapBefore, most := liveHeap(), int64(0)
			w.costliest(c)
			for entry := 0; c.broker.Machine.Usage()[usage.Unfinished].Count > 0; entry++ {
				if most = max(most, reported()); entry%heapSampleEvery == 0 {
					if heap := liveHeap() - heapBefore; heap > memoryFactor*most+heapNoise {
						c.t.Fatalf("after %d entries, at most %d bytes were reported, and the heap has grown by %d", entry, most, heap)
					}
				}
				var before, after runtime.MemStats
				runtime.ReadMemStats(&before)
				c.must(c.do(raftfsm.Tick{}))
				if runtime.ReadMemStats(&after); after.TotalAlloc-before.TotalAlloc > maxAllocated {
					c.t.Fatalf("one entry has allocated %d bytes", after.TotalAlloc-before.TotalAlloc)
				}
			}
			if most == 0 {
				c.t.Error("the workload left nothing for ticks to do")
			}
		})
	})
}

func TestContractBytesThatOneEntryReadsAreBounded(t *testing.T) {
	const bound = 16 << 20
	forEachWorkload(t, func(t *testing.T, w workload) {
		if w.slowestMatch == nil {
			return
		}
		runMachine(t, func(c *tenant, _ func() int64) {
			size, machine := w.slowestMatch(c), c.broker.Machine
			for before := 0; ; c.must(c.do(raftfsm.Tick{})) {
				delivered := machine.Usage()[usage.Messages].Count
				if read := (delivered - before) * size; read == 0 || read > bound {
					c.t.Fatalf("after %d deliveries, one entry has read %d bytes", before, read)
				}
				if before = delivered; machine.Usage()[usage.Unfinished].Count == 0 {
					return
				}
			}
		})
	})
}
