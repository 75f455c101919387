package cluster

import "runtime/metrics"

// stateMemory estimates the memory used by the replicated state: the live heap minus the request and response buffers.
// The buffers have their own limits, and must not cause backpressure.
//
// The live heap is measured at the last garbage collection, so the estimate subtracts the peak size of the buffers
// since the collection before that. It can therefore only be too low, by at most the buffer limits.
type stateMemory struct {
	buffers func() int64

	cycle uint64 // garbage collection cycle in which state was computed
	peak  int64  // largest result of buffers since that cycle
	state int64
}

func (m *stateMemory) read() int64 {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/cycles/total:gc-cycles"}}
	metrics.Read(samples)
	return m.update(int64(samples[0].Value.Uint64()), samples[1].Value.Uint64(), m.buffers())
}

func (m *stateMemory) update(liveHeap int64, cycle uint64, buffers int64) int64 {
	m.peak = max(m.peak, buffers)
	if cycle != m.cycle {
		m.state, m.cycle, m.peak = max(liveHeap-m.peak, 0), cycle, buffers
	}
	return m.state
}

// bufferedBytes returns the memory held for this node's clients and for requests forwarded by its peers.
func (n *Node) bufferedBytes() (bytes int64) {
	if n.config.Buffers != nil {
		bytes = n.config.Buffers()
	}
	if n.port != nil {
		bytes += n.port.BufferedBytes()
	}
	return bytes
}
